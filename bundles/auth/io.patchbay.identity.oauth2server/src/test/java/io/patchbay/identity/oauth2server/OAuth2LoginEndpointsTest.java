package io.patchbay.identity.oauth2server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.http.HttpHandler;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.session.WampException;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.json.Json;
import io.patchbay.spi.token.AccessTokens.TokenOptions;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.net.InetSocketAddress;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

class OAuth2LoginEndpointsTest {
    private static final ConnectionInfo CONNECTION =
            new ConnectionInfo(
                    "http", "test", new InetSocketAddress("127.0.0.1", 1), false, List.of());
    private static final String TOKEN = "/login/token";
    private static final String CLIENT_GRANT = "grant_type=client_credentials";
    private static final String CODE_GRANT =
            "grant_type=authorization_code&code=abc&redirect_uri=x&code_verifier=v";
    private static final String AUTHORIZATION =
            "client_id=spa&response_type=code&code_challenge_method=S256&code_challenge=c&state=s"
                    + "&username=jane&redirect_uri="
                    + FakeRealm.REDIRECT;

    private final FakeRealm realm = new FakeRealm();
    private Map<String, HttpHandler> endpoints = endpoints(Map.of("token_path", TOKEN));

    private Map<String, HttpHandler> endpoints(Map<String, ?> security) {
        return new OAuth2LoginEndpoints(realm, realm.sessions())
                .endpoints(Uri.of("shop"), security);
    }

    private HttpResponse send(String endpoint, HttpRequest request) {
        return endpoints.get(endpoint).handle(request).toCompletableFuture().join();
    }

    private HttpResponse post(String endpoint, String basic, String form) {
        var headers = new HashMap<String, List<String>>();
        headers.put("content-type", List.of("application/x-www-form-urlencoded"));
        if (!basic.isEmpty()) {
            headers.put(
                    "authorization",
                    List.of("Basic " + Base64.getEncoder().encodeToString(basic.getBytes(UTF_8))));
        }
        return send(
                endpoint,
                new HttpRequest(
                        "POST",
                        "/api" + endpoint,
                        Map.of(),
                        headers,
                        form.getBytes(UTF_8),
                        CONNECTION));
    }

    private static String body(HttpResponse response) {
        return new String(response.body(), UTF_8);
    }

    @ParameterizedTest
    @CsvSource({
        "/api/v1%s, http://localhost/api/v1",
        "%s/api/v1, http://localhost/api/v1",
        "/api//v1%s/, http://localhost/api/v1",
        "%s, http://localhost"
    })
    void metadataNamesBasePathAsIssuer(String path, String issuer) throws Exception {
        for (String endpoint : List.of(EndpointPaths.METADATA, EndpointPaths.OPENID_METADATA)) {
            var request =
                    new HttpRequest(
                            "GET",
                            path.formatted(endpoint),
                            Map.of(),
                            Map.of(),
                            new byte[0],
                            CONNECTION);

            var metadata = (Map<?, ?>) Json.read(send(endpoint, request).body());

            assertThat(metadata.get("issuer")).isEqualTo(issuer);
            assertThat(metadata.get("token_endpoint")).isEqualTo(issuer + TOKEN);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "app:a b, '', 200",
        "app:a%20b, '', 200",
        "app:a+b, '', 200",
        "plus:a+b, '', 200",
        "plus:a%2Bb, '', 200",
        "'', &client_id=app&client_secret=a+b, 200",
        "app:a%2Bb, '', 401",
        "app:, '', 401",
        "app, '', 401",
        "jane:secret, '', 401",
        "app:wrong, &client_id=app&client_secret=a+b, 401",
        "'', &client_id=app&client_secret=wrong, 401",
        "'', &client_id=app, 401",
        "'', &client_id=jane, 401",
        "'', '', 401"
    })
    void authenticatesClient(String basic, String form, int status) {
        assertThat(post(TOKEN, basic, CLIENT_GRANT + form).status()).isEqualTo(status);
    }

    @Test
    void formEncodedSecretCountsAsFailureOnlyOnce() {
        for (int i = 0; i < 3; i++) {
            assertThat(post(TOKEN, "app:a+b", CLIENT_GRANT).status()).isEqualTo(200);
        }

        assertThat(realm.failedLogins).isEqualTo(1);
    }

    @Test
    void rejectsLargeFormWithoutAuthorizationHeader() {
        String form = CLIENT_GRANT + "&client_id=app&client_secret=a+b&x=" + "x".repeat(40_000);

        assertThat(post(TOKEN, "", form).status()).isEqualTo(401);
    }

    @ParameterizedTest
    @CsvSource({
        TOKEN + ", " + CODE_GRANT + ", 200, access_token",
        TOKEN + ", grant_type=refresh_token&refresh_token=r, 200, access_token",
        TOKEN + ", " + CLIENT_GRANT + ", 400, unauthorized_client",
        TOKEN + ", grant_type=password&username=jane&password=secret, 400, unauthorized_client",
        "/oauth/revoke, token=t, 200, ''",
        "/oauth/introspect, token=t, 401, invalid_client"
    })
    void limitsPublicClientToCodeFlow(String endpoint, String form, int status, String expected) {
        HttpResponse response = post(endpoint, "", form + "&client_id=spa");

        assertThat(response.status()).isEqualTo(status);
        assertThat(body(response)).contains(expected);
    }

    @Test
    void refusesPublicClientWhileNodeIsNotServing() {
        realm.isServing = false;

        HttpResponse response =
                post(TOKEN, "", "grant_type=refresh_token&refresh_token=x&client_id=spa");

        assertThat(response.status()).isEqualTo(503);
    }

    /** A client discards its refresh token after status 400 or 401. */
    @Test
    void doesNotBlameCredentialsForTemporaryFailure() {
        for (RuntimeException failure :
                List.of(
                        new WampException(WampError.UNAVAILABLE, Payload.EMPTY),
                        new WampException(WampException.QUOTA_EXCEEDED, Payload.EMPTY),
                        new IllegalStateException("internal error"))) {
            realm.loginFailure = Optional.of(failure);

            HttpResponse response =
                    post(TOKEN, "app:a b", "grant_type=refresh_token&refresh_token=r");

            assertThat(response.status()).as("%s", failure).isEqualTo(503);
        }
    }

    @Test
    void waitsForTokenBeforeItRejectsUnknownClient() {
        String refresh = "grant_type=refresh_token&refresh_token=";

        assertThat(post(TOKEN, "new:secret", refresh + "in-transit").status()).isEqualTo(503);
        assertThat(post(TOKEN, "new:secret", refresh + "forged").status()).isEqualTo(401);
    }

    @Test
    void passesIssuerAndScopesToGrant() {
        post(TOKEN, "app:a b", CLIENT_GRANT + "&scope=ops+staff,x");
        post("/oauth/authorize", "", AUTHORIZATION + "&password=secret&scope=ops+staff,x");

        var expected = new TokenOptions("http://localhost/api", List.of("ops", "staff", "x"));
        assertThat(realm.grants).map(grant -> grant.options()).containsExactly(expected, expected);
    }

    @Test
    void configuredIssuerReplacesRequestedUrl() {
        String issuer = "https://id.test/shop";
        endpoints = endpoints(Map.of("issuer", issuer));
        String path = EndpointPaths.METADATA;
        var discovery = new HttpRequest("GET", path, Map.of(), Map.of(), new byte[0], CONNECTION);

        post("/oauth/token", "app:a b", CLIENT_GRANT);
        post("/oauth/authorize", "", AUTHORIZATION + "&password=secret");

        assertThat(realm.grants)
                .map(grant -> grant.options().issuer())
                .containsExactly(issuer, issuer);
        assertThat(body(send(path, discovery)))
                .contains(issuer + "/oauth/token")
                .doesNotContain("localhost");
    }

    @ParameterizedTest
    @CsvSource({"id.test", "https://id.test/", "https://id.test/a?b", "https://a@id.test"})
    void rejectsInvalidIssuer(String issuer) {
        assertThatThrownBy(() -> endpoints(Map.of("issuer", issuer)))
                .hasMessageContaining("'issuer'");
    }

    @ParameterizedTest
    @CsvSource({
        "http://localhost, true",
        "http://localhost/mcp, true",
        "https://listed.test/mcp, true",
        "https://listed.test/other, false",
        "http://localhost.evil.test/mcp, false",
        "http://localhost@evil.test/, false",
        "http://localhost:81/mcp, false"
    })
    void issuesNothingForForeignResource(String resource, boolean isOwn) {
        endpoints = endpoints(Map.of("resources", List.of("https://listed.test/mcp")));
        String field = "&resource=" + resource;

        HttpResponse token = post("/oauth/token", "app:a b", CLIENT_GRANT + field);
        HttpResponse redirect =
                post("/oauth/authorize", "", AUTHORIZATION + "&password=secret" + field);

        assertThat(body(token)).contains(isOwn ? "access_token" : "invalid_target");
        assertThat(redirect.headers().get("location").getFirst())
                .contains(isOwn ? "?code=" : "?error=invalid_target");
    }

    @ParameterizedTest
    @CsvSource({
        "http://127.0.0.1:49152/back, true",
        "http://127.0.0.1:49152/other, false",
        "http://127.0.0.1:1@evil.test/back, false",
        "https://app.test:8443/back, false"
    })
    void allowsAnyPortOnlyInLoopbackRedirect(String uri, boolean isAllowed) {
        String form = AUTHORIZATION.replace(FakeRealm.REDIRECT, uri) + "&password=secret";

        assertThat(post("/oauth/authorize", "", form).headers().containsKey("location"))
                .isEqualTo(isAllowed);
    }

    @Test
    void reportsInvalidScope() {
        HttpResponse redirect =
                post("/oauth/authorize", "", AUTHORIZATION + "&password=secret&scope=unknown");

        assertThat(redirect.headers().get("location").getFirst())
                .startsWith(FakeRealm.REDIRECT + "?error=invalid_scope")
                .endsWith("&iss=http%3A%2F%2Flocalhost%2Fapi&state=s");
        assertThat(body(post(TOKEN, "app:a b", CLIENT_GRANT + "&scope=unknown")))
                .contains("invalid_scope");
    }

    @Test
    void loginFormKeepsEscapedScope() {
        HttpResponse page =
                post("/oauth/authorize", "", AUTHORIZATION + "&password=no&scope=%22ops");

        assertThat(page.status()).isEqualTo(401);
        assertThat(body(page)).contains("name=scope value=\"&quot;ops\"");
    }
}
