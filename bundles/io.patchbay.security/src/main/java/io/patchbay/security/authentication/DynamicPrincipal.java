package io.patchbay.security.authentication;

import io.patchbay.api.auth.CraKey;
import io.patchbay.api.auth.CredentialType;
import io.patchbay.api.auth.Principal;
import io.patchbay.api.auth.ScramKey;
import io.patchbay.api.auth.TokenKind;
import io.patchbay.api.session.Identity;
import io.patchbay.security.dynamic.DynamicAuthResult;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A principal resolved by a dynamic authenticator, with dummy values for credentials that it does
 * not return. For passwords and tickets, the authenticator is called with the client's secret. For
 * other methods it is called first, to obtain the keys for the challenge.
 */
final class DynamicPrincipal implements Principal {
    private static final String TICKET = "ticket";
    private static final String PASSWORD = "password";

    private final AuthenticatorCall authenticator;
    private final String method;
    private final Map<String, Object> details;
    private final UnknownUserPrincipal dummy;
    private volatile Optional<DynamicAuthResult> authResult = Optional.empty();

    /** A call to the method's dynamic authenticator with the client's details. */
    @FunctionalInterface
    interface AuthenticatorCall {
        CompletionStage<Optional<DynamicAuthResult>> authenticate(Map<String, Object> details);
    }

    DynamicPrincipal(
            AuthenticatorCall authenticator,
            String method,
            Map<String, Object> details,
            UnknownUserPrincipal dummy) {
        this.authenticator = authenticator;
        this.method = method;
        this.details = details;
        this.dummy = dummy;
    }

    /**
     * Completes with this principal once the credentials needed for the challenge are available.
     */
    CompletionStage<Principal> resolve() {
        return method.equals(TICKET) || method.equals(PASSWORD)
                ? CompletableFuture.completedStage(this)
                : authenticate(details).thenApply(result -> this);
    }

    private CompletionStage<Optional<DynamicAuthResult>> authenticate(Map<String, Object> request) {
        return authenticator
                .authenticate(request)
                .thenApply(
                        response -> {
                            authResult = response;
                            return response;
                        });
    }

    private CompletionStage<Optional<DynamicAuthResult>> verifySecret(String secret) {
        var request = new LinkedHashMap<>(details);
        request.put(method, secret);
        return authenticate(request);
    }

    @Override
    public String username() {
        return dummy.username();
    }

    @Override
    public Identity identity(String authmethod) {
        return authResult
                .map(result -> result.identity(authmethod))
                .orElseGet(() -> dummy.identity(authmethod));
    }

    @Override
    public boolean has(CredentialType credential) {
        return switch (credential) {
            case PASSWORD -> method.equals(PASSWORD) && authResult.isPresent();
            case CRA -> authResult.map(DynamicAuthResult::cra).isPresent();
            case KEY -> authResult.map(DynamicAuthResult::publicKey).isPresent();
            case SCRAM -> false;
        };
    }

    @Override
    public CompletionStage<Boolean> verifyPassword(String password) {
        return verifySecret(password).thenApply(Optional::isPresent);
    }

    @Override
    public CompletionStage<Optional<Identity>> verifyToken(
            TokenKind kind, String token, String authmethod) {
        return verifySecret(token)
                .thenApply(response -> response.map(result -> result.identity(authmethod)));
    }

    @Override
    public CraKey cra() {
        return authResult.map(DynamicAuthResult::cra).orElseGet(dummy::cra);
    }

    @Override
    public ScramKey scram() {
        return dummy.scram();
    }

    @Override
    public List<byte[]> authorizedKeys() {
        return authResult
                .map(DynamicAuthResult::publicKey)
                .map(List::of)
                .orElseGet(dummy::authorizedKeys);
    }
}
