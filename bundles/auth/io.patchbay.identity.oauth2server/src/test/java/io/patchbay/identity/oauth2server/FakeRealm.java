package io.patchbay.identity.oauth2server;

import static java.util.concurrent.CompletableFuture.completedStage;
import static java.util.concurrent.CompletableFuture.failedStage;

import io.patchbay.api.session.Identity;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.api.session.WampException;
import io.patchbay.spi.token.AccessTokens;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The accounts and tokens of one realm, which other bundles provide in a router. */
final class FakeRealm implements AccessTokens {
    static final String REDIRECT = "https://app.test/back";

    private static final Map<String, String> PASSWORDS =
            Map.of("app", "a b", "plus", "a+b", "jane", "secret");
    private static final Optional<TokenResponse> TOKENS =
            Optional.of(new TokenResponse("access", 900, Optional.empty(), "ops"));

    final List<Grant> grants = new ArrayList<>();
    int failedLogins;
    boolean isServing = true;
    Optional<RuntimeException> loginFailure = Optional.empty();

    LocalSessions sessions() {
        return proxy(
                LocalSessions.class,
                (self, method, args) ->
                        switch (method.getName()) {
                            case "isServing" -> isServing;
                            case "reportFailedLogin" -> null;
                            default -> join(((Dict) args[1]).string("authid", ""), args[2]);
                        });
    }

    private CompletionStage<LocalSession> join(String name, Object password) {
        if (loginFailure.isPresent()) {
            return failedStage(loginFailure.get());
        }
        if (!password.equals(PASSWORDS.get(name))) {
            failedLogins++;
            return failedStage(new WampException(WampError.AUTHENTICATION_FAILED, Payload.EMPTY));
        }
        Identity identity = Identity.ofUser(name, "password");
        return completedStage(proxy(LocalSession.class, (self, method, args) -> identity));
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    @Override
    public CompletionStage<Optional<TokenResponse>> grant(Uri realm, Grant grant) {
        if (grant.options().scopes().contains("unknown")) {
            return failedStage(new InvalidScopeException());
        }
        grants.add(grant);
        return completedStage(TOKENS);
    }

    @Override
    public CompletionStage<Optional<TokenResponse>> refresh(
            Uri realm, String client, String token, TokenOptions options) {
        return completedStage(TOKENS);
    }

    @Override
    public CompletionStage<Void> revoke(Uri realm, String client, String token) {
        return completedStage(null);
    }

    @Override
    public CompletionStage<Optional<String>> issueCode(
            Uri realm, Grant grant, CodeBinding binding) {
        return grant(realm, grant).thenApply(tokens -> Optional.of("abc"));
    }

    @Override
    public CompletionStage<Optional<TokenResponse>> redeemCode(
            Uri realm, String client, String code, String redirectUri, String verifier) {
        return completedStage(TOKENS);
    }

    @Override
    public CompletionStage<Optional<Map<String, Object>>> introspect(Uri realm, String token) {
        if (token.equals("in-transit")) {
            return failedStage(new WampException(WampError.UNAVAILABLE, Payload.EMPTY));
        }
        return CompletableFuture.completedStage(Optional.empty());
    }

    @Override
    public List<Map<String, Object>> jwks(Uri realm) {
        return List.of();
    }

    /**
     * The client {@code spa} is public. The owner {@code jane} has the same flag, without effect.
     */
    @Override
    public Optional<AccountInfo> accountInfo(Uri realm, String name) {
        boolean isOwner = name.equals("jane");
        boolean isPublic = name.equals("spa") || isOwner;
        return isPublic || PASSWORDS.containsKey(name)
                ? Optional.of(
                        new AccountInfo(
                                name,
                                !isOwner,
                                isPublic,
                                isOwner,
                                List.of(REDIRECT, "http://127.0.0.1/back")))
                : Optional.empty();
    }

    @Override
    public Optional<AccountInfo> accountInfo(Uri realm, Identity user) {
        return accountInfo(realm, user.authid());
    }
}
