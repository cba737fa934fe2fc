package io.patchbay.api.auth;

import io.patchbay.api.session.Identity;
import io.patchbay.wamp.Dict;

import java.util.Optional;

/** The result of one step of an {@link AuthMethod}. */
public sealed interface AuthOutcome {
    /**
     * Returns the outcome of verifying a client's proof.
     *
     * @param isValid whether the proof was correct
     * @param principal the claimed user, which may be a dummy
     * @param credentialType the credential that the user must have; a proof against a dummy
     *     credential is always rejected
     * @param identity the identity to accept on success
     */
    static AuthOutcome of(
            boolean isValid,
            Principal principal,
            CredentialType credentialType,
            Identity identity) {
        return isValid && principal.has(credentialType) ? new Accepted(identity) : new Rejected();
    }

    /** Accepts the identity if it is present, and rejects the client otherwise. */
    static AuthOutcome of(Optional<Identity> identity) {
        return identity.<AuthOutcome>map(Accepted::new).orElseGet(Rejected::new);
    }

    /**
     * Authentication succeeded. For a user of the realm, pass {@link Principal#identity}; the
     * router still rejects a user that does not exist or is disabled. An identity with another
     * {@code authprovider} and a non-empty {@code authrole} needs no user record.
     */
    record Accepted(Identity identity) implements AuthOutcome {}

    /** The client must respond to a CHALLENGE with this {@code Extra} dictionary. */
    record Challenge(Dict extra) implements AuthOutcome {}

    /**
     * Authentication failed.
     *
     * @param reason the cause for the log and {@code patchbay failures}, which shorten and sanitize
     *     it; empty to let the router infer one. It is not sent to the client, and must not contain
     *     secrets
     */
    record Rejected(String reason) implements AuthOutcome {
        /** Creates a rejection whose cause the router infers. */
        public Rejected() {
            this("");
        }
    }
}
