package io.patchbay.auth.oauth2;

import io.patchbay.api.session.Authentication;
import io.patchbay.spi.token.PresentedToken;
import io.patchbay.spi.token.TokenAccount;
import io.patchbay.spi.token.TokenAuthority;
import io.patchbay.spi.token.TokenRecords;
import io.patchbay.spi.token.TokenSubject;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Verifies OAuth 2 tokens. One without a stored grant is invalid. Thread-safe and non-blocking. */
record OAuthTokenVerifier(TokenAuthority authority) {

    /** Returns a token's claims if the realm signed it and it has not expired. */
    Optional<TokenClaims> claims(Uri realm, String token) {
        return authority
                .verify(token, "aud", TokenClaims::read)
                .filter(claims -> applies(realm, claims));
    }

    private boolean applies(Uri realm, TokenClaims claims) {
        return claims.realm().equals(realm) && authority.now() < claims.expiresAt();
    }

    /** Applies a lookup to the {@link #claims} of a token; see {@link TokenAuthority#await}. */
    <T> CompletionStage<Optional<T>> await(
            Uri realm, String token, Function<TokenClaims, Optional<T>> lookup) {
        return authority.await(
                token,
                json ->
                        Optional.of(TokenClaims.read(json))
                                .filter(claims -> applies(realm, claims))
                                .map(TokenClaims::key),
                () -> claims(realm, token).flatMap(lookup));
    }

    /** Returns the grant of a token, even if the token has been rotated. */
    static Optional<StoredOAuthGrant> grant(TokenRecords records, TokenClaims claims) {
        return records.find(claims.key(), StoredOAuthGrant::read)
                .filter(stored -> stored.id().equals(claims.id()));
    }

    /** Returns the grant of a token, unless the token has been rotated. */
    Optional<StoredOAuthGrant> currentGrant(TokenClaims claims) {
        Optional<Long> generation = claims.generation();
        return grant(authority.records(), claims)
                .filter(stored -> generation.isEmpty() || generation.get() == stored.generation());
    }

    /** Returns the account of a grant; empty if it is disabled or no longer holds the grant. */
    Optional<TokenAccount> account(Uri realm, StoredOAuthGrant stored) {
        return authority
                .holder(realm, stored.username(), stored.binding())
                .filter(TokenAccount::isEnabled);
    }

    /** Returns the subject of an access token, or empty if it is invalid, expired or revoked. */
    CompletionStage<Optional<TokenSubject>> subject(Uri realm, String token) {
        return await(
                realm,
                token,
                claims -> claims.isAccessToken() ? subject(claims) : Optional.empty());
    }

    private Optional<TokenSubject> subject(TokenClaims claims) {
        StoredOAuthGrant stored = currentGrant(claims).orElse(null);
        TokenAccount account = stored == null ? null : account(claims.realm(), stored).orElse(null);
        if (stored == null || account == null) {
            return Optional.empty();
        }
        var verified =
                new Authentication(
                        claims.realm(),
                        account.id(),
                        stored.binding().credentials(),
                        claims.roles(),
                        claims.expiresAt(),
                        new PresentedToken(authority.reference(claims.key(), stored.id()), false));
        Dict extra = Dict.of(TokenClaims.CLIENT, stored.client());
        return Optional.of(
                new TokenSubject(
                        stored.username(), List.of(), verified.withClient(stored.client()), extra));
    }
}
