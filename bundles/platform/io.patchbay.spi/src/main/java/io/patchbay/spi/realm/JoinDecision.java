package io.patchbay.spi.realm;

import io.patchbay.api.session.Identity;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import java.time.Duration;

/** A realm's decision on a join request. */
public sealed interface JoinDecision {
    /**
     * The rejection for all authentication failures. It is deliberately generic, so that it reveals
     * nothing to an attacker.
     */
    Rejected AUTHENTICATION_FAILED =
            new Rejected(WampError.AUTHENTICATION_FAILED, "authentication failed");

    /** The rejection of a client whose credentials are not checked because of earlier failures. */
    Rejected THROTTLED =
            new Rejected(
                    WampError.AUTHENTICATION_FAILED, "too many attempts failed, try again later");

    /** The longest time for which a failed login throttles a client. */
    Duration MAX_THROTTLE_DELAY = Duration.ofMinutes(1);

    /** The client is admitted with the given identity. */
    record Admitted(Identity identity) implements JoinDecision {}

    /**
     * A dynamic authenticator assigned the client to another realm, which has yet to admit it.
     *
     * @param login the attempt whose {@link LoginAttempt#authorizeJoin} decides for that realm
     */
    record Redirected(RealmSecurity realm, LoginAttempt login) implements JoinDecision {}

    /**
     * The client is rejected with ABORT.
     *
     * @param reason the reason URI
     * @param message the message in the ABORT details
     */
    record Rejected(Uri reason, String message) implements JoinDecision {}
}
