package io.patchbay.security.authentication;

import io.patchbay.api.auth.CraKey;
import io.patchbay.api.auth.CredentialType;
import io.patchbay.api.auth.ExternalIds;
import io.patchbay.api.auth.Principal;
import io.patchbay.api.auth.ScramKey;
import io.patchbay.api.auth.TokenKind;
import io.patchbay.api.session.Identity;
import io.patchbay.security.password.PasswordHashExecutor;
import io.patchbay.security.password.PasswordRecord;
import io.patchbay.wamp.Uri;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * A principal for an unknown user that prevents user enumeration. It appears to have every
 * credential type, but authentication always fails.
 *
 * @param password a dummy record that includes a WAMP-CRA key
 */
record UnknownUserPrincipal(
        PasswordHashExecutor hashExecutor,
        Uri realm,
        String username,
        PasswordRecord password,
        TokenAuthenticator tokenAuthenticator)
        implements Principal {
    @Override
    public boolean has(CredentialType credential) {
        return true;
    }

    /** Hashes the password as for a real user, so that timing reveals nothing. */
    @Override
    public CompletionStage<Boolean> verifyPassword(String candidate) {
        return hashExecutor.verify(realm, password, candidate).thenApply(valid -> false);
    }

    @Override
    public CraKey cra() {
        return Objects.requireNonNull(password.cra());
    }

    @Override
    public ScramKey scram() {
        return password.scram();
    }

    @Override
    public List<byte[]> authorizedKeys() {
        return List.of();
    }

    /**
     * Accepts only the ticket of an external identity, but verifies any so that timing reveals
     * nothing.
     */
    @Override
    public CompletionStage<Optional<Identity>> verifyToken(
            TokenKind kind, String token, String method) {
        return tokenAuthenticator.authenticate(
                kind,
                token,
                method,
                authid -> ExternalIds.isExternal(authid) && authid.equals(username));
    }
}
