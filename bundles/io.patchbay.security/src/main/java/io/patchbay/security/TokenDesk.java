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

/** Where other bundles get tokens for users, as a service. Any thread. */
@Component
public final class TokenDesk implements AccessTokens {
    private final AccessTokens tokens;

    @Activate
    public TokenDesk(@Reference Security security) {
        this.tokens = security.tokens();
    }

    @Override
    public CompletionStage<Optional<Granted>> grant(Uri realm, Grant grant) {
        return tokens.grant(realm, grant);
    }

    @Override
    public CompletionStage<Optional<Granted>> refresh(
            Uri realm, String client, String refreshToken) {
        return tokens.refresh(realm, client, refreshToken);
    }

    @Override
    public CompletionStage<Void> revoke(Uri realm, String client, String token) {
        return tokens.revoke(realm, client, token);
    }

    @Override
    public CompletionStage<Optional<String>> code(Uri realm, Grant grant, CodeTerms terms) {
        return tokens.code(realm, grant, terms);
    }

    @Override
    public CompletionStage<Optional<Granted>> redeem(
            Uri realm, String client, String code, String redirectUri, String verifier) {
        return tokens.redeem(realm, client, code, redirectUri, verifier);
    }

    @Override
    public Optional<Map<String, Object>> describe(Uri realm, String token) {
        return tokens.describe(realm, token);
    }

    @Override
    public List<Map<String, Object>> keys(Uri realm) {
        return tokens.keys(realm);
    }

    @Override
    public Optional<Party> party(Uri realm, String username) {
        return tokens.party(realm, username);
    }

    @Override
    public Optional<Party> party(Uri realm, Identity user) {
        return tokens.party(realm, user);
    }
}
