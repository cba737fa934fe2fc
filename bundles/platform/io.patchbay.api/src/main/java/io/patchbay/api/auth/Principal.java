package io.patchbay.api.auth;

import io.patchbay.api.session.Identity;

import org.osgi.annotation.versioning.ProviderType;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The credentials of the user that a client claims to be. Thread-safe.
 *
 * <p>If the user or a credential does not exist, the methods return deterministic dummy values that
 * cannot authenticate. To prevent user enumeration, an authentication method must process them
 * exactly like real values.
 */
@ProviderType
public interface Principal {
    /** Returns the canonical username, even if the client sent an alias. */
    String username();

    /** Returns whether the user has a real credential of the given type. */
    boolean has(CredentialType credential);

    /**
     * Verifies a password asynchronously, without hashing on the calling thread. The stage fails
     * with {@link io.patchbay.api.session.WampException} if password hashing is overloaded.
     */
    CompletionStage<Boolean> verifyPassword(String password);

    /** Returns the user's WAMP-CRA key, or a dummy if there is none. */
    CraKey cra();

    /**
     * Returns the HMAC keys that are valid for {@link #cra}. There are two if a dynamic
     * authenticator returned a secret that may be either the password or the derived key.
     */
    default List<byte[]> craSecrets() {
        return List.of(cra().secret());
    }

    /** Returns the user's WAMP-SCRAM keys, or dummies if there are none. */
    ScramKey scram();

    /**
     * Returns whether a dynamic authenticator, which is a WAMP procedure, decides on this client.
     * For {@code anonymous} and {@code tls}, it has already accepted the client as {@link
     * #identity}.
     */
    default boolean isDynamic() {
        return false;
    }

    /** Returns the user's Ed25519 public keys, 32 bytes each. */
    List<byte[]> authorizedKeys();

    /**
     * Verifies a token issued by the realm.
     *
     * @param method the authentication method through which the token was presented
     * @return the identity of this principal or, if the client sent no {@code authid}, of the
     *     token's subject; empty if the token is malformed, no longer valid or belongs to another
     *     user
     */
    CompletionStage<Optional<Identity>> verifyToken(TokenKind kind, String token, String method);

    /**
     * Returns the identity of a client that authenticated as this principal with the given method.
     */
    default Identity identity(String method) {
        return Identity.ofUser(username(), method);
    }
}
