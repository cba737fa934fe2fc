package io.patchbay.cli.wamp;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.cli.command.CommandException;
import io.patchbay.cli.command.Values;
import io.patchbay.cli.connection.Connection;
import io.patchbay.json.JsonValues;
import io.patchbay.support.crypto.Ed25519;
import io.patchbay.support.crypto.Hashes;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/**
 * The client side of WAMP authentication.
 *
 * @param hello the authentication members of {@code HELLO.Details}
 * @param secret the password or ticket, or the private key in hexadecimal for cryptosign
 */
public record Credentials(Map<String, Object> hello, String secret) {
    public static final Credentials ANONYMOUS =
            new Credentials(Map.of("authmethods", List.of("anonymous")), "");

    private static final int KEY_BYTES = 32;
    private static final int MAX_ITERATIONS = 1_000_000;
    private static final int MAX_DERIVED_KEY_BYTES = 128;

    /** The methods that need only a password, with the safest first. */
    private static final List<String> PASSWORD_METHODS = List.of("wampcra", "password", "ticket");

    static Credentials of(Connection connection) throws IOException {
        Optional<String> user = connection.find(Connection.USER);
        Optional<String> method = connection.find(Connection.AUTH_METHOD);
        var hello = new HashMap<String, Object>();
        String secret = "";
        if (connection.find(Connection.KEY_FILE).isPresent()) {
            secret = connection.secret(Connection.KEY_FILE, "", "").strip();
            byte[] publicKey = Ed25519.publicKey(parseKey(secret));
            hello.put("authmethods", List.of("cryptosign"));
            hello.put("authextra", Map.of("pubkey", HexFormat.of().formatHex(publicKey)));
        } else if (method.map(name -> !name.matches("anonymous|tls|trust"))
                .orElse(user.isPresent())) {
            secret =
                    connection.secret(
                            Connection.PASSWORD_FILE,
                            "PATCHBAY_PASSWORD",
                            "Password of " + user.orElse("the user"));
            hello.put("authmethods", PASSWORD_METHODS);
        } else {
            hello.put(
                    "authmethods",
                    connection.find(Connection.TLS_CERT).isPresent()
                            ? List.of("tls", "anonymous")
                            : List.of("anonymous"));
        }
        user.ifPresent(name -> hello.put("authid", name));
        method.ifPresent(name -> hello.put("authmethods", List.of(name)));
        return new Credentials(hello, secret);
    }

    /**
     * Returns the signature for a CHALLENGE. Refuses a method that was not offered, which could
     * reveal the secret.
     */
    String sign(String method, Object extra) {
        if (!JsonValues.asArray(hello.get("authmethods")).contains(method)) {
            throw CommandException.failure(
                    "the router chose the authentication method "
                            + method
                            + ", which was not offered");
        }
        String challenge = Values.text(extra, "challenge");
        try {
            return switch (method) {
                case "wampcra" -> signCra(challenge, extra);
                case "cryptosign" -> signEd25519(challenge);
                case "password", "ticket", "oauth2", "jwt" -> secret;
                default -> {
                    // A challenge with data expects a computed response, not the secret itself.
                    if (!JsonValues.toMap(extra).isEmpty()) {
                        throw CommandException.usage(
                                "unsupported authentication method: " + method);
                    }
                    yield secret;
                }
            };
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw CommandException.failure(
                    "cannot respond to the " + method + " challenge: " + e.getMessage());
        }
    }

    private String signCra(String challenge, Object extra) throws GeneralSecurityException {
        byte[] key = secret.getBytes(UTF_8);
        if (JsonValues.get(extra, "salt") instanceof String salt) {
            ConfigReader parameters = ConfigReader.of("CHALLENGE", extra);
            var spec =
                    new PBEKeySpec(
                            secret.toCharArray(),
                            salt.getBytes(UTF_8),
                            parameters.getInt("iterations", 1000, 1, MAX_ITERATIONS),
                            Byte.SIZE
                                    * parameters.getInt(
                                            "keylen", KEY_BYTES, 1, MAX_DERIVED_KEY_BYTES));
            key =
                    Base64.getEncoder()
                            .encode(
                                    SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                                            .generateSecret(spec)
                                            .getEncoded());
        }
        return Base64.getEncoder().encodeToString(Hashes.hmacSha256(key, challenge));
    }

    private String signEd25519(String challenge) {
        if (challenge.length() != 2 * KEY_BYTES) {
            throw new IllegalArgumentException("it does not have " + KEY_BYTES + " bytes");
        }
        byte[] signature = Ed25519.sign(parseKey(secret), HexFormat.of().parseHex(challenge));
        return HexFormat.of().formatHex(signature) + challenge;
    }

    private static byte[] parseKey(String privateKey) {
        if (!privateKey.matches("\\p{XDigit}{64}")) {
            throw CommandException.usage("--key-file: expected 64 hexadecimal digits");
        }
        return HexFormat.of().parseHex(privateKey);
    }

    /** Omits the secret. */
    @Override
    public String toString() {
        return "Credentials" + hello;
    }
}
