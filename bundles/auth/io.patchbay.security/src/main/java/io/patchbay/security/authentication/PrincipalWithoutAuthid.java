package io.patchbay.security.authentication;

import io.patchbay.api.auth.CraKey;
import io.patchbay.api.auth.CredentialType;
import io.patchbay.api.auth.Principal;
import io.patchbay.api.auth.ScramKey;
import io.patchbay.api.auth.TokenKind;
import io.patchbay.api.session.Identity;
import io.patchbay.security.password.PasswordOptions;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The principal of a client whose HELLO has no authid. It has no credentials, but accepts a valid
 * token for any subject.
 */
record PrincipalWithoutAuthid(TokenAuthenticator tokenAuthenticator) implements Principal {
    @Override
    public String username() {
        return "";
    }

    @Override
    public boolean has(CredentialType credential) {
        return false;
    }

    @Override
    public CompletionStage<Boolean> verifyPassword(String password) {
        return CompletableFuture.completedStage(false);
    }

    @Override
    public CraKey cra() {
        return new CraKey("", PasswordOptions.DEFAULT_CRA_ITERATIONS, 32, new byte[32]);
    }

    @Override
    public ScramKey scram() {
        return new ScramKey("pbkdf2", new byte[16], 4096, 0, new byte[32], new byte[32]);
    }

    @Override
    public List<byte[]> authorizedKeys() {
        return List.of();
    }

    @Override
    public CompletionStage<Optional<Identity>> verifyToken(
            TokenKind kind, String token, String method) {
        return tokenAuthenticator.authenticate(kind, token, method, authid -> true);
    }
}
