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
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import io.patchbay.api.auth.FederatedLogins;
import io.patchbay.api.http.HttpHandler;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.json.Json;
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
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

class OidcLoginEndpointsTest {
    private static final String DISCOVERY = "/.well-known/openid-configuration";

    private final Map<String, Object> documents = new ConcurrentHashMap<>();
    private final Map<String, Object> metadata = new ConcurrentHashMap<>();
    private final Map<String, Object> claims = new HashMap<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final List<String> logins = new CopyOnWriteArrayList<>();
    private final Map<String, String> roleMapping = new ConcurrentHashMap<>();
    private final PendingLogin pending = PendingLogin.begin("work", "/");
    private final OidcLoginEndpoints login = new OidcLoginEndpoints(new TestLogins());
    private final Map<String, HttpHandler> endpoints = login.endpoints(Uri.of("realm1"), Map.of());
    private HttpServer server;
    private String issuer;
    private ECKey key;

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
        claims.putAll(Map.of("iss", issuer, "aud", "app", "sub", "joe", "nonce", pending.nonce()));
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
            exchange.sendResponseHeaders(documents.containsKey(path) ? 200 : 400, 0);
            exchange.getResponseBody().write(Json.write(documents.getOrDefault(path, Map.of())));
        }
    }

    private void publishKey(String kid) throws JOSEException {
        key = new ECKeyGenerator(Curve.P_256).keyID(kid).generate();
        documents.put("/keys", new JWKSet(key).toJSONObject());
    }

    private int get(String route) {
        var request =
                new HttpRequest(
                        "GET",
                        route.replace(":provider", "work"),
                        Map.of("state", List.of(pending.state()), "code", List.of("code")),
                        Map.of("cookie", List.of("bondy_oidc_realm1=" + pending.encode())),
                        new byte[0],
                        TestClient.local());
        return endpoints.get(route).handle(request).toCompletableFuture().join().status();
    }

    private int callback() throws JOSEException {
        var header = new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(key.getKeyID()).build();
        var token = new JWSObject(header, new Payload(Json.write(claims)));
        token.sign(new ECDSASigner(key));
        documents.put("/token", Map.of("id_token", token.serialize()));
        return get("/oidc/:provider/callback");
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
        assertThat(logins).containsExactly(issuer + " joe []");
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
                OidcLoginException.withErrorHandling(
                        request -> {
                            throw new OidcLoginException(
                                    502, "Test failure", new IllegalStateException("cause"));
                        });
        try {
            for (int i = 0; i < 100; i++) {
                failing.handle(
                        new HttpRequest(
                                "GET", "/", Map.of(), Map.of(), new byte[0], TestClient.local()));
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
            return Map.of(
                    "work",
                    Map.of(
                            "issuer",
                            issuer,
                            "client_id",
                            "app",
                            "allow_unsafe_http",
                            true,
                            "role_mapping",
                            roleMapping));
        }

        @Override
        public CompletionStage<Optional<String>> issueTicket(
                Uri realm, String provider, String subject, List<String> roles, long lifetimeS) {
            logins.add(provider + " " + subject + " " + roles);
            return CompletableFuture.completedStage(Optional.of("ticket"));
        }

        @Override
        public CompletionStage<Void> revoke(Uri realm, String ticket) {
            return CompletableFuture.completedStage(null);
        }
    }
}
