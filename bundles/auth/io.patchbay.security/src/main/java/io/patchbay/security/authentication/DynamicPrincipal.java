package io.patchbay.security.authentication;

import io.patchbay.api.auth.CraKey;
import io.patchbay.api.auth.CredentialType;
import io.patchbay.api.auth.Principal;
import io.patchbay.api.auth.ScramKey;
import io.patchbay.api.auth.TokenKind;
import io.patchbay.api.session.Identity;
import io.patchbay.security.dynamic.DynamicAuthResult;

import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * A principal resolved by a dynamic authenticator, with dummy values for credentials that it does
 * not return.
 *
 * @param derivedCraSecrets the WAMP-CRA key derived from the returned secret, if any
 */
record DynamicPrincipal(
        DynamicLogin login, UnknownUserPrincipal dummy, List<byte[]> derivedCraSecrets)
        implements Principal {
    /** Bounds the work that one realm's authenticator can cause on the shared hashing threads. */
    private static final int MAX_DERIVED_ITERATIONS = 100_000;

    /**
     * Returns a principal that also accepts the key derived from a salted secret. Crossbar takes
     * that secret for the derived key in versions before 2025, and for the password in later ones.
     */
    CompletionStage<Principal> withDerivedCraSecret() {
        CraKey key = login.result().map(DynamicAuthResult::cra).orElse(null);
        if (key == null
                || !key.isSalted()
                || key.iterations() > MAX_DERIVED_ITERATIONS
                || isDerived(key)) {
            return CompletableFuture.completedStage(this);
        }
        return dummy.hashExecutor()
                .deriveCraSecret(dummy.realm(), key)
                .thenApply(secret -> new DynamicPrincipal(login, dummy, List.of(secret)));
    }

    private static boolean isDerived(CraKey key) {
        try {
            return Base64.getDecoder().decode(key.secret()).length == key.keyLength();
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    @Override
    public List<byte[]> craSecrets() {
        return Stream.concat(Stream.of(cra().secret()), derivedCraSecrets.stream()).toList();
    }

    @Override
    public boolean isDynamic() {
        return true;
    }

    @Override
    public String username() {
        return dummy.username();
    }

    @Override
    public Identity identity(String method) {
        return login.result()
                .map(result -> result.identity(method))
                .orElseGet(() -> dummy.identity(method));
    }

    @Override
    public boolean has(CredentialType credential) {
        Optional<DynamicAuthResult> result = login.result();
        return switch (credential) {
            case PASSWORD -> result.isPresent();
            case CRA -> result.map(DynamicAuthResult::cra).isPresent();
            case SCRAM -> result.map(DynamicAuthResult::scram).isPresent();
            case KEY -> result.map(DynamicAuthResult::publicKey).isPresent();
        };
    }

    @Override
    public CompletionStage<Boolean> verifyPassword(String password) {
        return login.verify(password).thenApply(Optional::isPresent);
    }

    @Override
    public CompletionStage<Optional<Identity>> verifyToken(
            TokenKind kind, String token, String method) {
        return login.verify(token);
    }

    @Override
    public CraKey cra() {
        return login.result().map(DynamicAuthResult::cra).orElseGet(dummy::cra);
    }

    @Override
    public ScramKey scram() {
        return login.result().map(DynamicAuthResult::scram).orElseGet(dummy::scram);
    }

    @Override
    public List<byte[]> authorizedKeys() {
        return login.result()
                .map(DynamicAuthResult::publicKey)
                .map(List::of)
                .orElseGet(dummy::authorizedKeys);
    }
}
