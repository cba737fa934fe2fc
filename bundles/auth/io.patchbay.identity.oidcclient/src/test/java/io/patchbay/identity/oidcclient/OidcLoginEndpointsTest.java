package io.patchbay.identity.oidcclient;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.oauth2.sdk.util.URLUtils;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import io.patchbay.api.http.HttpHandler;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.outbound.Outbound;
import io.patchbay.json.Json;
import io.patchbay.net.outbound.OutboundService;
import io.patchbay.spi.token.FederatedLogins;
import io.patchbay.support.log.ClientFailure;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

class OidcLoginEndpointsTest {
    private static final Outbound OUTBOUND = OutboundService.standalone();
    private static final String CALLBACK = "/oidc/:provider/callback";
    private static final String DISCOVERY = "/.well-known/openid-configuration";

    private final Map<String, Object> documents = new ConcurrentHashMap<>();
    private final Map<String, Object> metadata = new ConcurrentHashMap<>();
    private final Map<String, Object> claims = new HashMap<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final List<FederatedLogins.Login> logins = new CopyOnWriteArrayList<>();
    private final Map<String, String> roleMapping = new ConcurrentHashMap<>();
    private final PendingLogin pending = PendingLogin.begin("work", "/");
    private final Map<String, String> cookies = new LinkedHashMap<>();
    private final Map<String, Object> settings = new ConcurrentHashMap<>();
    private volatile boolean isServing = true;
    private final OidcLoginEndpoints login =
            new OidcLoginEndpoints(new TestLogins(), OUTBOUND, realm -> isServing);
    private final Map<String, HttpHandler> endpoints = login.endpoints(Uri.of("realm1"), Map.of());
    private HttpServer server;
    private String issuer;
    private ECKey key;
    private String accessToken = "a";
    private boolean hasSecondProvider;

    @BeforeEach
    void start() throws Exception {
        server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/", this::serve);
        server.start();
        issuer = "http://127.0.0.1:" + server.getAddress().getPort();
        metadata.put("issuer", issuer);
        metadata.put("authorization_endpoint", issuer + "/authorize");
        metadata.put("token_endpoint", issuer + "/token");
        metadata.put("jwks_uri", issuer + "/keys");
        documents.put(DISCOVERY, metadata);
        claims.putAll(
                Map.of(
                        "iss",
                        issuer,
                        "aud",
                        "app",
                        "sub",
                        "joe",
                        "nonce",
                        pending.nonce().getValue()));
        claims.put("iat", Instant.now().getEpochSecond());
        claims.put("exp", Instant.now().getEpochSecond() + 3600);
        publishKey("first");
    }

    @AfterEach
    void stop() {
        login.close();
        server.stop(0);
    }

    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().getPath();
            requests.add(path);
            exchange.getResponseHeaders().add("content-type", "application/json");
            exchange.sendResponseHeaders(documents.containsKey(path) ? 200 : 400, 0);
            exchange.getResponseBody().write(Json.write(documents.getOrDefault(path, Map.of())));
        }
    }

    private void publishKey(String kid) throws JOSEException {
        key = new ECKeyGenerator(Curve.P_256).keyID(kid).generate();
        documents.put("/keys", new JWKSet(key).toJSONObject());
    }

    /** Sends a request with the browser's cookies, and stores those of the response. */
    private HttpResponse send(String route, String query) {
        String cookie =
                cookies.entrySet().stream().map(Object::toString).collect(Collectors.joining("; "));
        var request =
                new HttpRequest(
                        "GET",
                        route.replace(":provider", "work"),
                        URLUtils.parseParameters(query),
                        Map.of("cookie", List.of(cookie)),
                        new byte[0],
                        TestClient.local());
        HttpResponse response = endpoints.get(route).handle(request).toCompletableFuture().join();
        for (String line : response.headers().getOrDefault("set-cookie", List.of())) {
            String[] parts = line.split("[=;]", 3);
            cookies.compute(parts[0], (name, old) -> line.contains("Max-Age=0") ? null : parts[1]);
        }
        return response;
    }

    private static String location(HttpResponse response) {
        return response.headers().get("location").getFirst();
    }

    private static Map<String, List<String>> query(HttpResponse response) {
        return URLUtils.parseParameters(URI.create(location(response)).getRawQuery());
    }

    private int get(String route) {
        return get(route, "");
    }

    private int get(String route, String moreQuery) {
        cookies.put("bondy_oidc_realm1_" + pending.state(), pending.encode());
        return send(route, "code=code&state=" + pending.state() + moreQuery).status();
    }

    private String issueIdToken() throws JOSEException {
        var header = new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(key.getKeyID()).build();
        var token = new JWSObject(header, new Payload(Json.write(claims)));
        token.sign(new ECDSASigner(key));
        documents.put(
                "/token",
                Map.of(
                        "id_token",
                        token.serialize(),
                        "access_token",
                        accessToken,
                        "token_type",
                        "Bearer"));
        return token.serialize();
    }

    private int callback() throws JOSEException {
        issueIdToken();
        return get(CALLBACK);
    }

    private HttpResponse completeLogin(HttpResponse started) throws JOSEException {
        claims.put("nonce", query(started).get("nonce").getFirst());
        issueIdToken();
        return send(CALLBACK, "code=code&state=" + query(started).get("state").getFirst());
    }

    @Test
    void issuesNoTicketWhileNodeIsNotServing() throws Exception {
        isServing = false;

        assertThat(callback()).isEqualTo(503);
        assertThat(logins).isEmpty();
    }

    @Test
    void completesLoginsOfSeveralTabsAfterManyAbandonedOnes() throws Exception {
        for (int i = 0; i < 50; i++) {
            send("/oidc/login", "");
        }
        assertThat(cookies.toString()).hasSizeLessThan(4500);
        HttpResponse first = send("/oidc/login", "redirect_uri=/first");
        HttpResponse second = send("/oidc/login", "redirect_uri=/second");

        assertThat(location(completeLogin(first))).isEqualTo("/first");
        assertThat(location(completeLogin(second))).isEqualTo("/second");
        assertThat(completeLogin(first).status()).isEqualTo(403);
    }

    @ParameterizedTest
    @CsvSource({
        "/page?a, /page?a",
        "http://localhost/page, /page",
        "https://evil.test/,",
        "http://localhost.evil.test/,",
        "//evil.test/,",
        "/%5Cevil.test/,"
    })
    void redirectsOnlyToPagesOfTheSameSite(String requested, String path) throws Exception {
        metadata.put("end_session_endpoint", issuer + "/end");

        assertThat(location(completeLogin(send("/oidc/login", "redirect_uri=" + requested))))
                .isEqualTo(path == null ? "/" : path);
        assertThat(
                        query(send("/oidc/logout", "redirect_uri=" + requested))
                                .get("post_logout_redirect_uri"))
                .isEqualTo(path == null ? null : List.of("http://localhost" + path));
    }

    @ParameterizedTest
    @CsvSource({"0, true", "10000, false"})
    void sendsIdTokenAtLogoutOfExpiredLoginIfItFits(int padding, boolean fits) throws Exception {
        metadata.put("end_session_endpoint", issuer + "/end?tenant=a");
        claims.put("padding", "x".repeat(padding));
        String idToken = issueIdToken();
        assertThat(get(CALLBACK)).isEqualTo(303);
        cookies.remove("bondy_ticket_realm1");

        Map<String, List<String>> query = query(send("/oidc/logout", "provider=other"));

        assertThat(query.get("id_token_hint")).isEqualTo(fits ? List.of(idToken) : null);
        assertThat(query).containsEntry("client_id", List.of("app")).containsKey("tenant");
        assertThat(cookies).isEmpty();
    }

    @Test
    void logsOutAmongSeveralProvidersWithoutStoredTicket() throws Exception {
        metadata.put("end_session_endpoint", issuer + "/end");
        hasSecondProvider = true;
        assertThat(callback()).isEqualTo(303);
        cookies.remove("bondy_ticket_realm1");
        cookies.compute("bondy_oidc_realm1", (name, value) -> value + "-removed");

        assertThat(location(send("/oidc/logout", ""))).startsWith(issuer + "/end");
        assertThat(cookies).isEmpty();
        assertThat(location(send("/oidc/logout", "redirect_uri=/bye"))).isEqualTo("/bye");
    }

    @Test
    void limitsLoginToOneHourByDefault() throws Exception {
        callback();
        settings.put("ticket_expiry_secs", 60L);
        callback();

        assertThat(logins).extracting(FederatedLogins.Login::lifetimeS).containsExactly(3600L, 60L);
    }

    @ParameterizedTest
    @CsvSource({"joe, 303", "kim, 502"})
    void readsNestedRolesFromUserInfoOfSameSubject(String subject, int status) throws Exception {
        settings.put("role_claim", "realm_access.roles");
        metadata.put("userinfo_endpoint", issuer + "/me");
        documents.put("/me", Map.of("sub", subject, "realm_access", Map.of("roles", List.of("a"))));

        assertThat(callback()).isEqualTo(status);
        assertThat(logins).allMatch(user -> user.roles().equals(List.of("a")));
    }

    @ParameterizedTest
    @CsvSource({"&iss=https://evil.test", "&error=access_denied"})
    void doesNotRedeemCodeOfForeignOrFailedResponse(String moreQuery) throws Exception {
        issueIdToken();

        assertThat(get(CALLBACK, moreQuery)).isEqualTo(403);
        assertThat(requests).doesNotContain("/token");
    }

    @ParameterizedTest
    @CsvSource({
        "none, 303",
        "azp, 403",
        "sub, 403",
        "iss, 403",
        "signature, 403",
        "role_claim, 403"
    })
    void readsNamedRoleClaimFromAccessTokenOfSameLogin(String fault, int status) throws Exception {
        roleMapping.put("clerk", "clerks");
        settings.put("role_claim", "roles");
        settings.remove(fault);
        var access = new HashMap<>(claims);
        access.putAll(Map.of("aud", "account", "azp", "app", "roles", List.of("clerk")));
        access.replace(fault, "other");
        var token =
                new JWSObject(new JWSHeader(JWSAlgorithm.ES256), new Payload(Json.write(access)));
        token.sign(
                new ECDSASigner(
                        fault.equals("signature")
                                ? new ECKeyGenerator(Curve.P_256).generate()
                                : key));
        accessToken = token.serialize();

        assertThat(callback()).isEqualTo(status);
    }

    @ParameterizedTest
    @CsvSource({"name, is missing", "roles, unmapped values: [other]", "azp, azp claim"})
    void reportsClaimThatCausedRejection(String claim, String reason) throws Exception {
        roleMapping.put("clerk", "clerks");
        settings.put("role_claim", "roles");
        claims.put(claim, "other");
        var reasons = new CopyOnWriteArrayList<String>();
        var listener = ClientFailure.listen(failure -> reasons.add(failure.fields().get("reason")));
        try (listener) {
            callback();
        }

        assertThat(reasons).singleElement().asString().contains(reason);
    }

    @Test
    void respondsWith503WhileProviderIsDown() {
        server.stop(0);

        assertThat(get("/oidc/login")).isEqualTo(503);
    }

    @Test
    void cachesMetadataAndKeys() throws Exception {
        for (int i = 0; i < 2; i++) {
            assertThat(get("/oidc/login")).isEqualTo(303);
            assertThat(callback()).isEqualTo(303);
        }

        assertThat(requests).containsExactly(DISCOVERY, "/token", "/keys", "/token");
    }

    @Test
    void refetchesKeysAfterRotation() throws Exception {
        assertThat(callback()).isEqualTo(303);
        publishKey("second");

        assertThat(callback()).isEqualTo(303);
    }

    @Test
    void rejectsOversizedResponseAndRecovers() {
        metadata.put("padding", "x".repeat(300_000));
        assertThat(get("/oidc/login")).isEqualTo(502);

        metadata.remove("padding");
        assertThat(get("/oidc/login")).isEqualTo(303);
    }

    @ParameterizedTest
    @CsvSource({"authorization_endpoint, /oidc/login", "end_session_endpoint, /oidc/logout"})
    void doesNotRedirectToInsecureEndpoint(String name, String route) {
        metadata.put(name, "ftp://id.example.com/");

        assertThat(get(route)).isEqualTo(502);
    }

    @Test
    void respondsWith403WhenProviderRejectsCode() {
        assertThat(get("/oidc/:provider/callback")).isEqualTo(403);
    }

    @ParameterizedTest
    @CsvSource({"iss, x", "aud, x", "azp, x", "nonce, x", "nonce,", "sub,", "aud,", "exp,"})
    void rejectsWrongOrNullClaim(String name, String value) throws Exception {
        claims.put(name, value);

        assertThat(callback()).isEqualTo(502);
    }

    @ParameterizedTest
    @CsvSource({"exp, -3600", "nbf, 3000"})
    void rejectsTokenOutsideItsLifetime(String name, long offsetS) throws Exception {
        claims.put(name, Instant.now().getEpochSecond() + offsetS);

        assertThat(callback()).isEqualTo(502);
    }

    @Test
    void rejectsForeignSignature() throws Exception {
        key = new ECKeyGenerator(Curve.P_256).keyID(key.getKeyID()).generate();

        assertThat(callback()).isEqualTo(502);
    }

    @Test
    void identifiesUserByIssuerAndSubject() throws Exception {
        claims.put("preferred_username", "admin");

        assertThat(callback()).isEqualTo(303);
        assertThat(logins)
                .extracting(user -> user.authid() + user.roles())
                .containsExactly(issuer + "#joe[]");
    }

    @Test
    void rejectsMissingRoleClaimIfRolesAreMapped() throws Exception {
        roleMapping.put("employees", "staff");

        assertThat(callback()).isEqualTo(403);
        assertThat(logins).isEmpty();
    }

    @Test
    void logsFailuresWithRateLimitAndWithoutStackTraces() {
        var logged = new ListAppender<ILoggingEvent>();
        var logger = (Logger) LoggerFactory.getLogger(OidcLoginException.class);
        logged.start();
        logger.addAppender(logged);
        HttpHandler failing =
                OidcLoginEndpoints.handler(
                        request -> {
                            throw new OidcLoginException(502, "Test failure", "cause");
                        });
        try {
            for (int i = 0; i < 100; i++) {
                failing.handle(
                                new HttpRequest(
                                        "GET",
                                        "/",
                                        Map.of(),
                                        Map.of(),
                                        new byte[0],
                                        TestClient.local()))
                        .toCompletableFuture()
                        .join();
            }
        } finally {
            logger.detachAppender(logged);
        }

        assertThat(logged.list)
                .hasSizeBetween(1, 20)
                .allMatch(event -> event.getThrowableProxy() == null);
    }

    private final class TestLogins implements FederatedLogins {
        @Override
        public Map<String, Object> providers(Uri realm, String field) {
            settings.putAll(
                    Map.of(
                            "issuer",
                            issuer,
                            "client_id",
                            "app",
                            "allow_unsafe_http",
                            true,
                            "role_mapping",
                            roleMapping));
            return hasSecondProvider
                    ? Map.of("work", settings, "home", Map.of())
                    : Map.of("work", settings);
        }

        @Override
        public CompletionStage<String> login(Uri realm, Login user, String previous) {
            logins.add(user);
            return CompletableFuture.completedStage("ticket");
        }

        @Override
        public CompletionStage<Optional<ProviderSession>> logout(Uri realm, String ticket) {
            return CompletableFuture.completedStage(
                    Optional.of(ticket)
                            .filter("ticket"::equals)
                            .map(known -> logins.getLast().session()));
        }
    }
}
