package io.patchbay.itests.brokers;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.util.Arrays;
import java.util.Base64;

/** An OAuth 2 server that issues signed JWTs to a single client. */
public final class TokenServer implements AutoCloseable {
    public static final String CLIENT = "patchbay";
    public static final String SECRET = "patchbay-secret";
    static final String ISSUER = "tests";
    static final String AUDIENCE = "kafka";

    private static final int TOKEN_TTL_S = 3600;
    private static final int KEY_BITS = 2048;

    private final KeyPair keys;
    private final HttpServer server;

    TokenServer() throws IOException, GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(KEY_BITS);
        keys = generator.generateKeyPair();
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/keys", exchange -> respond(exchange, 200, jwks()));
        server.createContext("/token", this::issueToken);
        server.start();
    }

    /** Returns the URL of the token endpoint. */
    public String tokenUrl() {
        return url("/token");
    }

    /** Returns the URL of the key set with which brokers verify tokens. */
    String jwksUrl() {
        return url("/keys");
    }

    private String url(String path) {
        return "http://127.0.0.1:" + server.getAddress().getPort() + path;
    }

    private void issueToken(HttpExchange exchange) throws IOException {
        String expected =
                "Basic " + Base64.getEncoder().encodeToString(bytes(CLIENT + ":" + SECRET));
        if (expected.equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
            respond(exchange, 200, "{\"access_token\": \"" + token() + "\"}");
        } else {
            respond(exchange, 401, "{\"error\": \"invalid_client\"}");
        }
    }

    private static void respond(HttpExchange exchange, int status, String json) throws IOException {
        try (exchange) {
            exchange.getResponseHeaders().set("Content-Type", "application/json");
            exchange.sendResponseHeaders(status, bytes(json).length);
            exchange.getResponseBody().write(bytes(json));
        }
    }

    private String token() {
        long now = System.currentTimeMillis() / 1000;
        String claims =
                "{\"iss\": \"%s\", \"aud\": \"%s\", \"sub\": \"%s\", \"iat\": %d, \"exp\": %d}"
                        .formatted(ISSUER, AUDIENCE, CLIENT, now, now + TOKEN_TTL_S);
        String signingInput =
                base64Url(bytes("{\"alg\": \"RS256\", \"kid\": \"1\"}"))
                        + "."
                        + base64Url(bytes(claims));
        try {
            Signature signature = Signature.getInstance("SHA256withRSA");
            signature.initSign(keys.getPrivate());
            signature.update(bytes(signingInput));
            return signingInput + "." + base64Url(signature.sign());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private String jwks() {
        var key = (RSAPublicKey) keys.getPublic();
        return """
        {"keys": [{"kty": "RSA", "use": "sig", "alg": "RS256", "kid": "1", "n": "%s", "e": "%s"}]}
        """
                .formatted(base64Url(key.getModulus()), base64Url(key.getPublicExponent()));
    }

    /** Encodes the number as unsigned, without a leading sign byte. */
    private static String base64Url(BigInteger number) {
        byte[] bytes = number.toByteArray();
        return base64Url(bytes[0] == 0 ? Arrays.copyOfRange(bytes, 1, bytes.length) : bytes);
    }

    private static String base64Url(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
