package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.RawSocketClientConnection;
import io.patchbay.itests.client.Wamp;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.net.URI;
import java.net.URLDecoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/** Tests the HTTP endpoints of the OAuth 2 authorization server. */
class OAuthIT {
    private static final String REALMS =
            """
            [{"uri": "com.shop", "authmethods": ["password", "oauth2"],
              "groups": [{"name": "api_clients"}, {"name": "resource_owners"}, {"name": "ops"}],
              "users": [
                {"username": "app", "password": "app secret", "groups": ["api_clients", "ops"],
                  "meta": {"redirect_uris": ["http://localhost:1/back"]}},
                {"username": "other", "password": "app secret", "groups": ["api_clients"]},
                {"username": "jane", "password": "correct horse",
                  "groups": ["resource_owners", "ops"]},
                {"username": "joe", "password": "correct horse"}],
              "sources": [
                {"usernames": "all", "authmethod": "password", "cidr": "127.0.0.0/8"},
                {"usernames": "all", "authmethod": "oauth2", "cidr": "127.0.0.0/8"}]}]
            """;
    private static final String API =
            """
            [{"id": "com.shop.api", "realm_uri": "com.shop", "versions": {"1": {
              "base_path": "/api/[v1]", "paths": {"/me": {
                "cors": {"origins": ["https://*.test"]},
                "security": {"type": "oauth2", "flow": "resource_owner_password_credentials"},
                "get": {"action": {"type": "static"},
                  "response": {"on_result": {"body": "{{security.authid}} of {{security.client_id}}"}}}}}}}}]
            """;
    private static final String JANE = "grant_type=password&username=jane&password=correct+horse";
    private static final String VERIFIER = "a-verifier-that-nobody-else-knows-0123456789";

    @TempDir private static Path folder;

    private static final HttpClient http = HttpClient.newHttpClient();
    private static RouterProcess router;

    @BeforeAll
    static void start() throws IOException {
        router = RouterProcess.in(folder);
        Files.writeString(router.etc("realms.json"), REALMS);
        Files.writeString(
                router.etc("io.patchbay.security.cfg"),
                "login.failures.per.address.max = 0\nlogin.failures.per.authid.max = 0\n");
        Files.writeString(
                router.etc("io.patchbay.identity.endpoints-shop.cfg"),
                "realm = com.shop\nbase.path = /shop\ncors.origins = https://app.test\n");
        Files.writeString(router.etc("apis.json"), API);
        router.start();
        eventually().until(() -> post("token", "app:app secret", JANE).statusCode() == 200);
    }

    @AfterAll
    static void stop() {
        http.shutdownNow();
        if (router != null) {
            router.close();
        }
    }

    private static URI uri(String endpoint) {
        return URI.create(
                "http://127.0.0.1:" + router.port("http-public") + "/shop/oauth/" + endpoint);
    }

    private static HttpResponse<String> post(String endpoint, String client, String form)
            throws IOException, InterruptedException {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(uri(endpoint))
                        .header("content-type", "application/x-www-form-urlencoded")
                        .POST(BodyPublishers.ofString(form));
        if (!client.isEmpty()) {
            byte[] pair = client.getBytes(StandardCharsets.UTF_8);
            request.header("authorization", "Basic " + Base64.getEncoder().encodeToString(pair));
        }
        return http.send(request.build(), BodyHandlers.ofString());
    }

    private static Map<?, ?> json(HttpResponse<String> response) throws InvalidJsonException {
        return (Map<?, ?>) Json.read(response.body().getBytes(StandardCharsets.UTF_8));
    }

    private static Map<?, ?> tokens(String form) throws Exception {
        HttpResponse<String> response = post("token", "app:app secret", form);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        assertThat(response.headers().firstValue("cache-control")).contains("no-store");
        return json(response);
    }

    private static boolean isActive(Object token) throws Exception {
        return json(post("introspect", "other:app secret", "token=" + token))
                .get("active")
                .equals(true);
    }

    private static String error(String form) throws Exception {
        HttpResponse<String> response = post("token", "app:app secret", form);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(400);
        return (String) json(response).get("error");
    }

    @Test
    void passwordGrantTokenAuthenticatesWampSession() throws Exception {
        Map<?, ?> granted = tokens(JANE);

        assertThat(granted.get("token_type")).isEqualTo("bearer");
        assertThat(granted.get("scope")).isEqualTo("resource_owners ops");
        try (Client client =
                Client.wrap(
                        RawSocketClientConnection.connect(
                                router.port("rawsocket-default"), Format.JSON),
                        Format.JSON)) {
            client.send(
                    Wamp.HELLO,
                    "com.shop",
                    Map.of(
                            "roles", Map.of("caller", Map.of()),
                            "authmethods", List.of("oauth2"),
                            "authid", "jane"));
            client.expect(Wamp.CHALLENGE);
            client.send(Wamp.AUTHENTICATE, granted.get("access_token"), Map.of());
            client.expect(Wamp.WELCOME);
        }
    }

    @Test
    void gatewayApiAcceptsTokensItIssues() throws Exception {
        String api = "http://127.0.0.1:" + router.port("http-public") + "/api/v1";
        eventually().until(() -> me(api, "").statusCode() == 401);
        byte[] client = "app:app secret".getBytes(StandardCharsets.UTF_8);
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(api + "/oauth/token"))
                        .header("content-type", "application/x-www-form-urlencoded")
                        .header(
                                "authorization",
                                "Basic " + Base64.getEncoder().encodeToString(client))
                        .POST(BodyPublishers.ofString(JANE + "&client_device_id=api"))
                        .build();
        HttpResponse<String> granted = http.send(request, BodyHandlers.ofString());
        assertThat(granted.statusCode()).as(granted.body()).isEqualTo(200);

        HttpResponse<String> response = me(api, "Bearer " + json(granted).get("access_token"));

        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        assertThat(response.body()).contains("jane of app");
        assertThat(me(api, "Bearer a.b.c").statusCode()).isEqualTo(401);
    }

    private static HttpResponse<String> me(String api, String authorization)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(api + "/me"));
        if (!authorization.isEmpty()) {
            request.header("authorization", authorization);
        }
        return http.send(request.build(), BodyHandlers.ofString());
    }

    @ParameterizedTest
    @CsvSource({"/shop", "/api", "/api/v1"})
    void discoveredTokenEndpointServesAllowedOrigins(String base) throws Exception {
        String origin = "http://127.0.0.1:" + router.port("http-public");
        eventually().until(() -> me(origin + "/api", "").statusCode() == 401);
        URI discovery = URI.create(origin + "/.well-known/oauth-authorization-server" + base);
        Map<?, ?> metadata =
                json(http.send(HttpRequest.newBuilder(discovery).build(), BodyHandlers.ofString()));
        URI endpoint = URI.create((String) metadata.get("token_endpoint"));
        String allowOrigin = "access-control-allow-origin";

        assertThat(metadata.get("issuer")).isEqualTo(origin + base);
        assertThat(
                        fromOrigin("https://app.test", "OPTIONS", endpoint, "")
                                .headers()
                                .firstValue(allowOrigin))
                .contains("https://app.test");
        assertThat(
                        fromOrigin("https://app.example", "OPTIONS", endpoint, "")
                                .headers()
                                .firstValue(allowOrigin))
                .isEmpty();
        String form = JANE + "&scope=ops&client_id=app&client_secret=app+secret";
        HttpResponse<String> granted = fromOrigin("https://app.test", "POST", endpoint, form);
        assertThat(granted.headers().firstValue(allowOrigin)).contains("https://app.test");
        Map<?, ?> claims =
                json(
                        post(
                                "introspect",
                                "other:app secret",
                                "token=" + json(granted).get("access_token")));
        assertThat(claims.get("iss")).isEqualTo(origin + base);
        assertThat(claims.get("scope")).isEqualTo("ops");
    }

    private static HttpResponse<String> fromOrigin(
            String origin, String method, URI uri, String form) throws Exception {
        HttpRequest request =
                HttpRequest.newBuilder(uri)
                        .header("origin", origin)
                        .header("content-type", "application/x-www-form-urlencoded")
                        .method(method, BodyPublishers.ofString(form))
                        .build();
        return http.send(request, BodyHandlers.ofString());
    }

    @Test
    void introspectsAndRevokesToken() throws Exception {
        Map<?, ?> granted = tokens(JANE + "&client_device_id=phone");
        Object token = granted.get("access_token");

        Map<?, ?> introspection = json(post("introspect", "other:app secret", "token=" + token));
        assertThat(introspection.get("username")).isEqualTo("jane");
        assertThat(introspection.get("client_id")).isEqualTo("app");
        assertThat(
                        ((Number) introspection.get("exp")).longValue()
                                - ((Number) introspection.get("iat")).longValue())
                .isEqualTo(((Number) granted.get("expires_in")).longValue());
        post("revoke", "other:app secret", "token=" + token);
        assertThat(isActive(token)).as("after a revocation request from another client").isTrue();
        assertThat(post("revoke", "app:app secret", "token=" + token).statusCode()).isEqualTo(200);
        assertThat(isActive(token)).isFalse();
        assertThat(isActive("nonsense")).isFalse();
    }

    @Test
    void clientCredentialsGrantOmitsRefreshToken() throws Exception {
        Map<?, ?> granted = tokens("grant_type=client_credentials");

        assertThat(granted.containsKey("refresh_token")).isFalse();
        assertThat(isActive(granted.get("access_token"))).isTrue();
    }

    @Test
    void refreshTokenReuseRevokesGrant() throws Exception {
        Map<?, ?> first = tokens(JANE + "&client_device_id=tablet");
        String refresh = "grant_type=refresh_token&refresh_token=" + first.get("refresh_token");

        tokens(refresh);
        Map<?, ?> second = tokens(refresh);
        tokens("grant_type=refresh_token&refresh_token=" + second.get("refresh_token"));
        assertThat(isActive(second.get("access_token"))).isTrue();

        assertThat(error(refresh)).isEqualTo("invalid_grant");
        assertThat(isActive(second.get("access_token"))).isFalse();
    }

    private static String authorizeQuery(String verifier) throws Exception {
        byte[] hash =
                MessageDigest.getInstance("SHA-256")
                        .digest(verifier.getBytes(StandardCharsets.US_ASCII));
        return "client_id=app&response_type=code&state=a%26b&code_challenge_method=S256"
                + "&redirect_uri=http%3A%2F%2Flocalhost%3A1%2Fback&code_challenge="
                + Base64.getUrlEncoder().withoutPadding().encodeToString(hash);
    }

    @Test
    void completesAuthorizationCodeFlowWithPkce() throws Exception {
        String query = authorizeQuery(VERIFIER);
        HttpResponse<String> page =
                http.send(
                        HttpRequest.newBuilder(uri("authorize?" + query)).build(),
                        BodyHandlers.ofString());
        assertThat(page.statusCode()).isEqualTo(200);
        assertThat(page.body()).contains("type=password", "name=state value=\"a&amp;b\"");
        assertThat(page.headers().firstValue("x-frame-options")).contains("DENY");

        assertThat(post("authorize", "", query + "&username=jane&password=no").statusCode())
                .isEqualTo(401);
        HttpResponse<String> redirect =
                post("authorize", "", query + "&username=jane&password=correct+horse");

        assertThat(redirect.statusCode()).isEqualTo(303);
        String location = redirect.headers().firstValue("location").orElseThrow();
        assertThat(location).startsWith("http://localhost:1/back?code=").endsWith("&state=a%26b");
        String code = location.replaceAll(".*code=([^&]*)&.*", "$1");
        String redeem =
                "grant_type=authorization_code&redirect_uri=http%3A%2F%2Flocalhost%3A1%2Fback&code="
                        + code
                        + "&code_verifier=";
        assertThat(error(redeem + "wrong")).isEqualTo("invalid_grant");
        assertThat(isActive(URLDecoder.decode(code, StandardCharsets.UTF_8))).isFalse();
        Map<?, ?> granted = tokens(redeem + VERIFIER);
        assertThat(isActive(granted.get("access_token"))).isTrue();
        assertThat(error(redeem + VERIFIER))
                .as("reused authorization code")
                .isEqualTo("invalid_grant");
        assertThat(isActive(granted.get("access_token"))).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "response_type=code, response_type=token, 303, error=unsupported_response_type",
        "S256, plain, 303, error=invalid_request",
        "Fback, Felsewhere, 400, not registered",
        "client_id=app, client_id=joe, 400, not registered",
        "client_id=app, x=y, 400, 'client_id' is missing",
    })
    void rejectsInvalidAuthorizationRequest(
            String part, String replacement, int status, String expected) throws Exception {
        String query = authorizeQuery(VERIFIER).replace(part, replacement);

        HttpResponse<String> page =
                http.send(
                        HttpRequest.newBuilder(uri("authorize?" + query)).build(),
                        BodyHandlers.ofString());

        assertThat(page.statusCode()).isEqualTo(status);
        assertThat(page.headers().firstValue("location").orElse("") + page.body())
                .contains(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "grant_type=password&username=jane&password=no, invalid_grant",
        "grant_type=password&username=joe&password=correct+horse, invalid_grant",
        "grant_type=password&username=jane, invalid_request",
        "grant_type=refresh_token&refresh_token=x, invalid_grant",
        "grant_type=magic, unsupported_grant_type",
        "grant_type=password&grant_type=password, invalid_request",
        "a=b, invalid_request",
    })
    void rejectsInvalidTokenRequest(String form, String error) throws Exception {
        assertThat(error(form)).isEqualTo(error);
    }

    @ParameterizedTest
    @CsvSource({"app:wrong", "jane:correct horse", "nobody:x", "''"})
    void rejectsInvalidClient(String client) throws Exception {
        HttpResponse<String> response = post("token", client, JANE);

        assertThat(response.statusCode()).isEqualTo(401);
        assertThat(response.headers().firstValue("www-authenticate")).isPresent();
        assertThat(json(response).get("error")).isEqualTo("invalid_client");
    }

    @Test
    void tellsOperatorWhichGroupALoginLacks() throws Exception {
        assertThat(error("grant_type=password&username=app&password=app+secret"))
                .isEqualTo("invalid_grant");

        assertThat(Cli.of(router.base()).run("failures -r com.shop"))
                .contains("does not have the group resource_owners");
    }

    @Test
    void publishesPublicSigningKeys() throws Exception {
        HttpResponse<String> keys =
                http.send(HttpRequest.newBuilder(uri("jwks")).build(), BodyHandlers.ofString());
        String token = (String) tokens(JANE).get("access_token");
        byte[] decoded = Base64.getUrlDecoder().decode(token.split("\\.")[0]);
        String header = new String(decoded, StandardCharsets.UTF_8);

        assertThat(keys.statusCode()).isEqualTo(200);
        Map<?, ?> key = (Map<?, ?>) ((List<?>) json(keys).get("keys")).get(0);
        assertThat(header).contains("\"kid\":\"" + key.get("kid") + "\"");
        assertThat(key.containsKey("d")).isFalse();
    }
}
