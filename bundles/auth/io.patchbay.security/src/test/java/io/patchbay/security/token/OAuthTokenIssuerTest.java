package io.patchbay.security.token;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.auth.oauth2.OAuthTokenIssuer;
import io.patchbay.security.RealmFixture;
import io.patchbay.security.TokenFixture;
import io.patchbay.security.key.Jws;
import io.patchbay.security.operation.GroupOperations;
import io.patchbay.security.operation.OperationExecutor;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordJsonCodec;
import io.patchbay.security.repository.SecurityRepository;
import io.patchbay.spi.token.AccessTokens.Grant;
import io.patchbay.spi.token.AccessTokens.InvalidScopeException;
import io.patchbay.spi.token.AccessTokens.TokenOptions;
import io.patchbay.spi.token.AccessTokens.TokenResponse;
import io.patchbay.spi.token.TokenSubject;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

class OAuthTokenIssuerTest {
    private static final Uri REALM = Uri.of("com.realm");
    private static final Uri OTHER = Uri.of("com.other");
    private static final String REALMS =
            """
            [{"uri": "com.realm", "groups": [{"name": "ops"}, {"name": "staff"}],
              "users": [{"username": "joe", "password": "secret", "groups": ["ops", "staff"],
                  "meta": {"floor": 3}},
                {"username": "tom", "password": "secret", "enabled": false}]},
             {"uri": "com.other", "users": [{"username": "joe", "password": "secret"}]}]
            """;

    private final RealmFixture fixture = new RealmFixture(REALMS);
    private final OperationExecutor executor = new OperationExecutor(fixture.repository());
    private Instant now = Instant.ofEpochSecond(1_700_000_000);
    private final TokenFixture issuers =
            new TokenFixture(
                    fixture,
                    executor,
                    () -> now,
                    3,
                    Map.of(
                            "oauth2.refresh.lifetime",
                            "10000s",
                            "oauth2.grants.per.user.max",
                            "3",
                            "oauth2.tokens.per.client.max",
                            "5"));
    private final OAuthTokenIssuer tokens = issuers.tokens;

    @AfterEach
    void close() {
        issuers.close();
        executor.close();
    }

    private TokenResponse grant(String client, String device) {
        return tokens.grant(
                        REALM, new Grant(fixture.authenticated(REALM, "joe"), client, device, true))
                .toCompletableFuture()
                .join()
                .orElseThrow();
    }

    private Optional<TokenResponse> refresh(String client, String token) {
        return tokens.refresh(REALM, client, token).toCompletableFuture().join();
    }

    private static String refreshToken(TokenResponse response) {
        return response.refreshToken().orElseThrow();
    }

    @Test
    void accessTokenIsValidInItsRealmUntilExpiry() {
        TokenResponse response = grant("app", "d1");

        assertThat(issuers.tokenHolder(REALM, response.accessToken()))
                .map(TokenSubject::authid)
                .contains("joe");
        assertThat(issuers.tokenHolder(OTHER, response.accessToken())).isEmpty();
        assertThat(response.lifetimeS()).isEqualTo(900);
        assertThat(response.scope()).isEqualTo("ops staff");
        now = now.plusSeconds(900);
        assertThat(issuers.tokenHolder(REALM, response.accessToken())).isEmpty();
    }

    @Test
    void accessTokenContainsExpectedClaims() throws Exception {
        var claims = Jws.parse(grant("app", "d1").accessToken()).orElseThrow().claims();

        assertThat(claims.get("exp").asLong()).isEqualTo(now.getEpochSecond() + 900);
        assertThat(claims.get("iat").asLong()).isEqualTo(now.getEpochSecond());
        assertThat(claims.get("aud").asString()).isEqualTo("com.realm");
        assertThat(claims.get("sub").asString()).isEqualTo("joe");
        assertThat(claims.get("iss").asString()).isEqualTo("com.realm");
        assertThat(claims.get("client_id").asString()).isEqualTo("app");
        assertThat(claims.get("groups").value()).isEqualTo(List.of("ops", "staff"));
        assertThat(claims.get("meta").get("floor").value()).isEqualTo(3);
    }

    @Test
    void accessAndRefreshTokensAreNotInterchangeable() {
        TokenResponse response = grant("app", "d1");

        assertThat(issuers.tokenHolder(REALM, refreshToken(response))).isEmpty();
        assertThat(refresh("app", response.accessToken())).isEmpty();
    }

    @Test
    void keepsFieldOfNewerReleaseWhenRefreshing() {
        TokenResponse response = grant("app", "d1");
        SecurityRepository records = fixture.repository();
        RecordId id = records.ids(RecordId.TOKENS, "").getFirst();
        Map<String, Object> json = records.find(id, ConfigReader::asMap).orElseThrow();
        json.put("newer", "kept");
        records.commit(List.of(id.put(RecordJsonCodec.write(json)))).toCompletableFuture().join();

        assertThat(refresh("app", refreshToken(response))).isPresent();

        assertThat(records.find(id, ConfigReader::asMap).orElseThrow())
                .containsEntry("generation", 1)
                .containsEntry("newer", "kept");
    }

    @Test
    void rotatesRefreshTokenOnlyForItsClient() {
        TokenResponse response = grant("app", "d1");
        assertThat(refresh("other", refreshToken(response))).isEmpty();

        TokenResponse next = refresh("app", refreshToken(response)).orElseThrow();

        assertThat(issuers.tokenHolder(REALM, next.accessToken()))
                .map(TokenSubject::authid)
                .contains("joe");
        assertThat(refresh("app", refreshToken(next))).isPresent();
    }

    @Test
    void repeatsRefreshUntilSuccessorIsUsed() {
        String token = refreshToken(grant("app", "d1"));
        TokenResponse first = refresh("app", token).orElseThrow();
        TokenResponse second = refresh("app", token).orElseThrow();
        TokenResponse third = refresh("app", token).orElseThrow();
        TokenResponse next = refresh("app", refreshToken(second)).orElseThrow();
        assertThat(List.of(first, second, third, next)).allMatch(this::isValid);

        assertThat(refresh("app", token)).isEmpty();

        assertThat(List.of(first, second, third, next)).noneMatch(this::isValid);
    }

    @Test
    void refreshTokenReuseRevokesGrant() {
        TokenResponse response = grant("app", "d1");
        TokenResponse next = refresh("app", refreshToken(response)).orElseThrow();
        now = now.plusSeconds(60);
        assertThat(refresh("app", refreshToken(response))).isPresent();
        now = now.plusSeconds(1);

        assertThat(refresh("app", refreshToken(response))).isEmpty();

        assertThat(refresh("app", refreshToken(next))).isEmpty();
        assertThat(issuers.tokenHolder(REALM, next.accessToken())).isEmpty();
    }

    @Test
    void refreshTokenExpires() {
        TokenResponse response = grant("app", "d1");

        now = now.plusSeconds(10_000);

        assertThat(refresh("app", refreshToken(response))).isEmpty();
    }

    @Test
    void omitsRefreshTokenForNonRefreshableGrant() {
        TokenResponse response =
                tokens.grant(
                                REALM,
                                new Grant(fixture.authenticated(REALM, "joe"), "joe", "", false))
                        .toCompletableFuture()
                        .join()
                        .orElseThrow();

        assertThat(response.refreshToken()).isEmpty();
        assertThat(issuers.tokenHolder(REALM, response.accessToken()))
                .map(TokenSubject::authid)
                .contains("joe");
    }

    @Test
    void replacesGrantOfSameClientAndDevice() {
        TokenResponse before = grant("app", "d1");
        TokenResponse other = grant("app", "d2");

        grant("app", "d1");

        assertThat(issuers.tokenHolder(REALM, before.accessToken())).isEmpty();
        assertThat(issuers.tokenHolder(REALM, other.accessToken()))
                .map(TokenSubject::authid)
                .contains("joe");
    }

    @Test
    void evictsOldestGrantAbovePerUserLimit() {
        TokenResponse first = grant("app", "d1");
        for (String device : new String[] {"d2", "d3", "d4"}) {
            now = now.plusSeconds(1);
            grant("app", device);
        }

        assertThat(issuers.tokenHolder(REALM, first.accessToken())).isEmpty();
        assertThat(fixture.store().map(RecordId.TOKENS).size()).isEqualTo(3);
    }

    private TokenResponse clientToken() {
        var grant = new Grant(fixture.authenticated(REALM, "joe"), "joe", "", false);
        return tokens.grant(REALM, grant).toCompletableFuture().join().orElseThrow();
    }

    private boolean isValid(TokenResponse response) {
        return issuers.tokenHolder(REALM, response.accessToken()).isPresent();
    }

    @Test
    void grantsWithoutDeviceAreIndependent() {
        TokenResponse first = clientToken();
        TokenResponse second = clientToken();
        TokenResponse login = grant("app", "");
        grant("app", "");
        assertThat(List.of(first, second, login)).allMatch(this::isValid);

        tokens.revoke(REALM, "joe", second.accessToken()).toCompletableFuture().join();

        assertThat(isValid(first)).isTrue();
        assertThat(isValid(second)).isFalse();
    }

    @Test
    void boundsClientTokensSeparatelyAndRemovesExpiredOnes() {
        TokenResponse login = grant("app", "d1");
        var issued = new ArrayList<TokenResponse>();
        for (int i = 0; i < 7; i++) {
            now = now.plusSeconds(1);
            issued.add(clientToken());
        }

        assertThat(issued.subList(0, 2)).noneMatch(this::isValid);
        assertThat(issued.subList(2, 7)).allMatch(this::isValid);
        assertThat(isValid(login)).isTrue();
        assertThat(fixture.store().map(RecordId.TOKENS).size()).isEqualTo(6);

        now = now.plusSeconds(960);
        clientToken();
        assertThat(fixture.store().map(RecordId.TOKENS).size()).isEqualTo(2);
    }

    @Test
    void repeatedLoginsDoNotEvictGrantOfOtherClient() {
        TokenResponse other = grant("web", "");
        for (int i = 0; i < 5; i++) {
            now = now.plusSeconds(1);
            grant("app", "");
        }

        assertThat(isValid(other)).isTrue();
        assertThat(fixture.store().map(RecordId.TOKENS).size()).isEqualTo(3);
    }

    private static TokenOptions scopes(String... scopes) {
        return new TokenOptions("https://id.test", List.of(scopes));
    }

    private TokenResponse grant(TokenOptions options) {
        var grant = new Grant(fixture.authenticated(REALM, "joe"), "app", "", true, options);
        return tokens.grant(REALM, grant).toCompletableFuture().join().orElseThrow();
    }

    private TokenResponse refresh(TokenResponse previous, TokenOptions options) {
        return tokens.refresh(REALM, "app", refreshToken(previous), options)
                .toCompletableFuture()
                .join()
                .orElseThrow();
    }

    private List<String> roleLimit(TokenResponse response) {
        return issuers.tokenHolder(REALM, response.accessToken())
                .orElseThrow()
                .authentication()
                .roleLimit();
    }

    @Test
    void scopesLimitRolesOfGrant() {
        TokenResponse narrow = grant(scopes("Staff", "admins"));

        assertThat(narrow.scope()).isEqualTo("staff");
        assertThat(roleLimit(narrow)).containsExactly("staff");
        assertThatThrownBy(() -> refresh(narrow, scopes("ops")))
                .hasCauseInstanceOf(InvalidScopeException.class);
        TokenResponse refreshed = refresh(narrow, TokenOptions.DEFAULT);
        assertThat(roleLimit(refreshed)).containsExactly("staff");
        assertThat(
                        tokens.introspect(REALM, refreshed.accessToken())
                                .toCompletableFuture()
                                .join()
                                .orElseThrow())
                .containsEntry("iss", "https://id.test")
                .containsEntry("client_id", "app");
    }

    @Test
    void scopesOfRefreshLimitOnlyItsAccessToken() {
        TokenResponse narrow = refresh(grant(scopes("openid")), scopes("ops"));

        assertThat(roleLimit(narrow)).containsExactly("ops");
        assertThat(roleLimit(refresh(narrow, scopes()))).containsExactly("ops", "staff");
    }

    @Test
    void conventionalScopeThatNamesGroupIsRestriction() {
        new GroupOperations(executor)
                .add(REALM, Map.of("name", "email"))
                .toCompletableFuture()
                .join();

        assertThatThrownBy(() -> grant(scopes("email")))
                .hasCauseInstanceOf(InvalidScopeException.class);
    }

    @Test
    void scopeCannotChooseTheParentOfAnotherGroup() {
        fixture.loadRealms(REALMS.replace("\"ops\"}", "\"ops\", \"groups\": [\"staff\"]}"));

        assertThat(grant(scopes("ops", "staff")).scope()).isEqualTo("ops");
        assertThatThrownBy(() -> grant(scopes("staff")))
                .hasCauseInstanceOf(InvalidScopeException.class);
    }

    @Test
    void rejectsGrantWithoutAnyRequestedScope() {
        assertThatThrownBy(() -> grant(scopes("openid", "admins")))
                .hasCauseInstanceOf(InvalidScopeException.class);
        assertThat(fixture.store().map(RecordId.TOKENS).size()).isZero();
    }

    @Test
    void revocationInvalidatesBothTokens() {
        TokenResponse response = grant("app", "d1");
        tokens.revoke(REALM, "other", refreshToken(response)).toCompletableFuture().join();
        assertThat(issuers.tokenHolder(REALM, response.accessToken()))
                .map(TokenSubject::authid)
                .contains("joe");

        tokens.revoke(REALM, "app", refreshToken(response)).toCompletableFuture().join();

        assertThat(issuers.tokenHolder(REALM, response.accessToken())).isEmpty();
        assertThat(refresh("app", refreshToken(response))).isEmpty();
    }

    @Test
    void revokesAllGrantsOfUserForClient() {
        TokenResponse first = grant("app", "d1");
        TokenResponse second = grant("app", "d2");
        TokenResponse other = grant("web", "");

        tokens.revokeAll(REALM, "app", "joe", REALM).toCompletableFuture().join();

        assertThat(issuers.tokenHolder(REALM, first.accessToken())).isEmpty();
        assertThat(issuers.tokenHolder(REALM, second.accessToken())).isEmpty();
        assertThat(issuers.tokenHolder(REALM, other.accessToken()))
                .map(TokenSubject::authid)
                .contains("joe");
    }

    @Test
    void passwordChangeInvalidatesTokens() {
        TokenResponse response = grant("app", "d1");

        fixture.loadRealms(REALMS.replace("\"secret\"", "\"another\""));

        assertThat(issuers.tokenHolder(REALM, response.accessToken())).isEmpty();
        assertThat(refresh("app", refreshToken(response))).isEmpty();
    }

    @Test
    void issuesNoTokensToUnknownOrDisabledUser() {
        for (String username : new String[] {"tom", "nobody"}) {
            assertThat(
                            tokens.grant(
                                            REALM,
                                            new Grant(
                                                    fixture.authenticated(REALM, username),
                                                    "app",
                                                    "",
                                                    true))
                                    .toCompletableFuture()
                                    .join())
                    .isEmpty();
        }
    }

    @Test
    void grantViewContainsNoSecrets() {
        TokenResponse response = grant("app", "d1");

        assertThat(
                        tokens.lookUp(REALM, "app", refreshToken(response))
                                .toCompletableFuture()
                                .join()
                                .orElseThrow())
                .containsEntry("username", "joe")
                .containsEntry("client", "app")
                .doesNotContainKeys("credentials", "generation");
        assertThat(
                        tokens.lookUp(REALM, "other", refreshToken(response))
                                .toCompletableFuture()
                                .join())
                .isEmpty();
        assertThat(response.toString()).doesNotContain(response.accessToken());
    }
}
