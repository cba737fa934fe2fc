package io.patchbay.security;

import io.patchbay.api.auth.AccessTokens;
import io.patchbay.api.session.Identity;
import io.patchbay.wamp.Uri;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The OSGi service through which other bundles issue and manage OAuth 2 tokens. Thread-safe. */
@Component
public final class AccessTokenService implements AccessTokens {
    private final AccessTokens tokens;

    @Activate
    public AccessTokenService(@Reference SecurityComponent security) {
        this.tokens = security.tokens();
    }

    @Override
    public CompletionStage<Optional<TokenResponse>> grant(Uri realm, Grant grant) {
        return tokens.grant(realm, grant);
    }

    @Override
    public CompletionStage<Optional<TokenResponse>> refresh(
            Uri realm, String client, String refreshToken, TokenOptions options) {
        return tokens.refresh(realm, client, refreshToken, options);
    }

    @Override
    public CompletionStage<Void> revoke(Uri realm, String client, String token) {
        return tokens.revoke(realm, client, token);
    }

    @Override
    public CompletionStage<Optional<String>> issueCode(
            Uri realm, Grant grant, CodeBinding binding) {
        return tokens.issueCode(realm, grant, binding);
    }

    @Override
    public CompletionStage<Optional<TokenResponse>> redeemCode(
            Uri realm, String client, String code, String redirectUri, String verifier) {
        return tokens.redeemCode(realm, client, code, redirectUri, verifier);
    }

    @Override
    public Optional<Map<String, Object>> introspect(Uri realm, String token) {
        return tokens.introspect(realm, token);
    }

    @Override
    public List<Map<String, Object>> jwks(Uri realm) {
        return tokens.jwks(realm);
    }

    @Override
    public Optional<AccountInfo> accountInfo(Uri realm, String username) {
        return tokens.accountInfo(realm, username);
    }

    @Override
    public Optional<AccountInfo> accountInfo(Uri realm, Identity user) {
        return tokens.accountInfo(realm, user);
    }
}
