package io.patchbay.cli.wamp;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.cli.command.CommandException;
import io.patchbay.cli.command.Values;
import io.patchbay.cli.connection.Connection;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.spec.NamedParameterSpec;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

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
            byte[] encoded = keyPair(secret).getPublic().getEncoded();
            hello.put("authmethods", List.of("cryptosign"));
            hello.put(
                    "authextra",
                    Map.of(
                            "pubkey",
                            HexFormat.of()
                                    .formatHex(
                                            encoded, encoded.length - KEY_BYTES, encoded.length)));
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
        if (!Values.array(hello.get("authmethods")).contains(method)) {
            throw CommandException.failure(
                    "the router chose the authentication method "
                            + method
                            + ", which was not offered");
        }
        String challenge = Values.text(Values.get(extra, "challenge"));
        try {
            return switch (method) {
                case "wampcra" -> signCra(challenge, extra);
                case "cryptosign" -> signEd25519(challenge);
                case "password", "ticket", "oauth2", "jwt" -> secret;
                default -> {
                    // A challenge with data expects a computed response, not the secret itself.
                    if (!Values.object(extra).isEmpty()) {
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
        if (Values.get(extra, "salt") instanceof String salt) {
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
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(key, "HmacSHA256"));
        return Base64.getEncoder().encodeToString(mac.doFinal(challenge.getBytes(UTF_8)));
    }

    private String signEd25519(String challenge) throws GeneralSecurityException {
        if (challenge.length() != 2 * KEY_BYTES) {
            throw new IllegalArgumentException("it does not have " + KEY_BYTES + " bytes");
        }
        Signature signature = Signature.getInstance("Ed25519");
        signature.initSign(keyPair(secret).getPrivate());
        signature.update(HexFormat.of().parseHex(challenge));
        return HexFormat.of().formatHex(signature.sign()) + challenge;
    }

    /**
     * The JDK derives a public key only while it generates a pair, so the private key is supplied
     * as its random input.
     */
    private static KeyPair keyPair(String privateKey) {
        if (!privateKey.matches("\\p{XDigit}{64}")) {
            throw CommandException.usage("--key-file: expected 64 hexadecimal digits");
        }
        var seed =
                new SecureRandom() {
                    private static final long serialVersionUID = 1;

                    @Override
                    public void nextBytes(byte[] bytes) {
                        ByteBuffer.wrap(HexFormat.of().parseHex(privateKey)).get(bytes);
                    }
                };
        try {
            var generator = KeyPairGenerator.getInstance("Ed25519");
            generator.initialize(NamedParameterSpec.ED25519, seed);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw CommandException.failure("Ed25519 is unavailable: " + e.getMessage());
        }
    }

    /** Omits the secret. */
    @Override
    public String toString() {
        return "Credentials" + hello;
    }
}
