package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpServer;

import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.RawSocketClientConnection;
import io.patchbay.itests.client.Wamp;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;

/** Tests JWT authentication, including issuers configured at runtime. */
class JwtIT {
    private static final String ISSUER = "https://id.example.com";
    private static final String REALMS =
            """
            [{"uri": "com.acme", "authmethods": ["jwt"], "groups": [{"name": "ops"}],
              "sources": [{"usernames": "all", "authmethod": "jwt", "cidr": "127.0.0.0/8"}]}]
            """;

    private static final RouterProcess router = new RouterProcess();

    /** The issuer that is configured at startup, without the URL of its keys. */
    private static HttpServer discovered;

    private static ECKey discoveredKey;

    @BeforeAll
    static void start() throws Exception {
        discoveredKey = key("k1");
        discovered = startIssuer(discoveredKey);
        String settings =
                """
                issuer = %s
                audience = router
                realms = com.acme
                roles.claim = roles
                """
                        .formatted(baseUrl(discovered));
        router.withConfig("realms.json", REALMS)
                .withConfig("io.patchbay.auth.jwt-discovered.cfg", settings)
                .start();
    }

    @AfterAll
    static void stop() {
        router.close();
        discovered.stop(0);
    }

    private static ECKey key(String kid) throws Exception {
        return new ECKeyGenerator(Curve.P_256).keyID(kid).generate();
    }

    /** Starts an issuer that serves a JWKS and an OpenID discovery document. */
    private static HttpServer startIssuer(ECKey key) throws IOException {
        var server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        serve(server, "/keys", new JWKSet(key.toPublicJWK()).toString());
        serve(
                server,
                "/.well-known/openid-configuration",
                "{\"issuer\":\"%1$s\",\"jwks_uri\":\"%1$s/keys\"}".formatted(baseUrl(server)));
        server.start();
        return server;
    }

    private static void serve(HttpServer server, String path, String text) {
        byte[] body = text.getBytes(StandardCharsets.UTF_8);
        server.createContext(
                path,
                exchange -> {
                    exchange.sendResponseHeaders(200, body.length);
                    exchange.getResponseBody().write(body);
                    exchange.close();
                });
    }

    private static String baseUrl(HttpServer server) {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    private static String token(ECKey key) throws Exception {
        return token(key, ISSUER);
    }

    private static String token(ECKey key, String issuer) throws Exception {
        return token(key, issuer, "app");
    }

    private static String token(ECKey key, String issuer, String client) throws Exception {
        var token =
                new SignedJWT(
                        new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(key.getKeyID()).build(),
                        new JWTClaimsSet.Builder()
                                .issuer(issuer)
                                .audience("router")
                                .subject("joe")
                                .claim("azp", client)
                                .claim("roles", List.of("ops"))
                                .expirationTime(Date.from(Instant.now().plusSeconds(600)))
                                .build());
        token.sign(new ECDSASigner(key));
        return token.serialize();
    }

    private static List<Object> authenticate(int port, String token) throws IOException {
        try (Client client =
                Client.wrap(RawSocketClientConnection.connect(port, Format.JSON), Format.JSON)) {
            client.send(
                    Wamp.HELLO,
                    "com.acme",
                    Map.of(
                            "roles", Map.of("caller", Map.of()),
                            "authmethods", List.of("jwt")));
            List<Object> challenge = client.receive();
            if ((long) challenge.get(0) != Wamp.CHALLENGE) {
                return challenge;
            }
            client.send(Wamp.AUTHENTICATE, token, Map.of());
            return client.receive();
        }
    }

    /** The router closes the connection without a response if it cannot fetch the keys in time. */
    private static boolean isAccepted(int port, String token) throws IOException {
        List<Object> response = authenticate(port, token);
        return response != null && response.getFirst().equals(Wamp.WELCOME);
    }

    @Test
    void acceptsTokenOfTrustedIssuerWithItsRoles() throws Exception {
        ECKey key = key("k1");
        HttpServer server = startIssuer(key);
        try {
            int port = router.port("rawsocket-default");
            Files.writeString(
                    router.etc("io.patchbay.auth.jwt-test.cfg"),
                    """
                    issuer = %s
                    jwks.url = %s/keys
                    audience = router
                    realms = com.acme
                    roles.claim = roles
                    """
                            .formatted(ISSUER, baseUrl(server)));

            eventually().until(() -> isAccepted(port, token(key)));

            Map<?, ?> welcome = (Map<?, ?>) authenticate(port, token(key)).get(2);
            assertThat(welcome.get("authid")).isEqualTo(ISSUER + "#joe");
            assertThat(welcome.get("authrole")).isEqualTo("ops");
            assertThat(welcome.get("authmethod")).isEqualTo("jwt");
            assertThat(authenticate(port, token(key("k1"))).get(2))
                    .isEqualTo(Wamp.AUTHENTICATION_FAILED);
        } finally {
            server.stop(0);
        }
    }

    @Test
    void tellsOnlyOperatorsWhichClaimWasRefused() throws Exception {
        String token = token(discoveredKey, "https://untrusted\n");

        assertThat(authenticate(router.port("rawsocket-default"), token).toString())
                .contains("authentication failed")
                .doesNotContain("untrusted");

        router.awaitLog("Login failed", "'iss'", "https://untrusted?");
        assertThat(Cli.of(router.base()).run("failures -r com.acme"))
                .contains("https://untrusted?");
    }

    @Test
    void discoversJwksUrl() throws Exception {
        int port = router.port("rawsocket-default");
        String token = token(discoveredKey, baseUrl(discovered));

        eventually().until(() -> isAccepted(port, token));

        assertThat(authenticate(port, token(discoveredKey)).get(2))
                .isEqualTo(Wamp.AUTHENTICATION_FAILED);
    }

    @Test
    void renewsSessionOnlyWithTokenOfSameClient() throws Exception {
        int port = router.port("rawsocket-default");
        String issuer = baseUrl(discovered);
        eventually().until(() -> isAccepted(port, token(discoveredKey, issuer)));
        try (Client client =
                Client.wrap(RawSocketClientConnection.connect(port, Format.JSON), Format.JSON)) {
            client.send(
                    Wamp.HELLO,
                    "com.acme",
                    Map.of("roles", Map.of("caller", Map.of()), "authmethods", List.of("jwt")));
            client.expect(Wamp.CHALLENGE);
            client.send(Wamp.AUTHENTICATE, token(discoveredKey, issuer), Map.of());
            client.expect(Wamp.WELCOME);

            String renew = "wamp.session.renew";
            client.request(
                    Wamp.CALL, Map.of(), renew, List.of(token(discoveredKey, issuer, "other")));
            assertThat(client.expect(Wamp.ERROR).get(4)).isEqualTo(Wamp.AUTHENTICATION_FAILED);
            client.request(Wamp.CALL, Map.of(), renew, List.of(token(discoveredKey, issuer)));
            client.expect(Wamp.RESULT);
        }
    }
}
