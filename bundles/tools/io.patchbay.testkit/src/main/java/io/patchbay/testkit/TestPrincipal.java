package io.patchbay.testkit;

import io.patchbay.api.auth.CraKey;
import io.patchbay.api.auth.CredentialType;
import io.patchbay.api.auth.Principal;
import io.patchbay.api.auth.ScramKey;
import io.patchbay.api.auth.TokenKind;
import io.patchbay.api.session.Identity;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A principal for authentication tests.
 *
 * @param credentials the credential types that the user has; the other credentials are dummies
 * @param tokens the tokens issued to the user
 */
public record TestPrincipal(
        String username,
        Set<CredentialType> credentials,
        String password,
        CraKey cra,
        ScramKey scram,
        List<byte[]> authorizedKeys,
        Map<TokenKind, String> tokens)
        implements Principal {

    /** Returns a user without credentials. */
    public static TestPrincipal named(String username) {
        return new TestPrincipal(
                username,
                Set.of(),
                "",
                new CraKey("salt", 1, 32, new byte[32]),
                new ScramKey("pbkdf2", new byte[16], 4096, 0, new byte[32], new byte[32]),
                List.of(),
                Map.of());
    }

    /** Returns a copy that has exactly the given credential types. */
    public TestPrincipal withCredentials(CredentialType... credentials) {
        return withCredentials(List.of(credentials));
    }

    /** Returns a copy that has exactly the given credential types. */
    public TestPrincipal withCredentials(Collection<CredentialType> credentials) {
        return new TestPrincipal(
                username, Set.copyOf(credentials), password, cra, scram, authorizedKeys, tokens);
    }

    /** Returns a copy whose only credential is the password. */
    public TestPrincipal withPassword(String password) {
        return new TestPrincipal(
                username,
                Set.of(CredentialType.PASSWORD),
                password,
                cra,
                scram,
                authorizedKeys,
                tokens);
    }

    /** Returns a copy whose only credential is the WAMP-CRA key. */
    public TestPrincipal with(CraKey cra) {
        return new TestPrincipal(
                username, Set.of(CredentialType.CRA), password, cra, scram, authorizedKeys, tokens);
    }

    /** Returns a copy whose only credential is the WAMP-SCRAM key. */
    public TestPrincipal with(ScramKey scram) {
        return new TestPrincipal(
                username,
                Set.of(CredentialType.SCRAM),
                password,
                cra,
                scram,
                authorizedKeys,
                tokens);
    }

    /** Returns a copy whose only credentials are the Ed25519 public keys. */
    public TestPrincipal withKeys(byte[]... keys) {
        return new TestPrincipal(
                username, Set.of(CredentialType.KEY), password, cra, scram, List.of(keys), tokens);
    }

    /** Returns a copy that has the given token as its only token. */
    public TestPrincipal withToken(TokenKind kind, String token) {
        return new TestPrincipal(
                username, credentials, password, cra, scram, authorizedKeys, Map.of(kind, token));
    }

    @Override
    public CompletionStage<Optional<Identity>> verifyToken(
            TokenKind kind, String token, String method) {
        return CompletableFuture.completedStage(
                Optional.of(identity(method)).filter(found -> token.equals(tokens.get(kind))));
    }

    @Override
    public boolean has(CredentialType credential) {
        return credentials.contains(credential);
    }

    @Override
    public CompletionStage<Boolean> verifyPassword(String candidate) {
        return CompletableFuture.completedStage(
                has(CredentialType.PASSWORD) && password.equals(candidate));
    }
}
