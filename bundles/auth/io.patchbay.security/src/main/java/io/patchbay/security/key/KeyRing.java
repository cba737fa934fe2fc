package io.patchbay.security.key;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.security.InvalidKeyException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The signing keys of a realm. Thread-safe. */
public record KeyRing(List<SigningKey> keys) {
    private static final Logger LOG = LoggerFactory.getLogger(KeyRing.class);

    /**
     * Parses PEM keys, logging and skipping invalid ones.
     *
     * @param realm identifies the realm in log messages
     */
    public static KeyRing of(Object realm, List<String> pems) {
        var keys = new ArrayList<SigningKey>();
        for (String pem : pems) {
            try {
                keys.add(SigningKey.of(pem));
            } catch (InvalidKeyException e) {
                LOG.error("Ignoring an invalid signing key of realm {}: {}", realm, e.getMessage());
            }
        }
        return new KeyRing(List.copyOf(keys));
    }

    /** Returns the active signing key, if any. */
    public Optional<SigningKey> first() {
        return keys.stream().findFirst();
    }

    /** Returns the key with the given key ID, if any. */
    public Optional<SigningKey> find(String kid) {
        return keys.stream().filter(key -> key.kid().equals(kid)).findFirst();
    }

    /** Returns the public JSON Web Key of each key. */
    public List<Map<String, Object>> publicKeys() {
        return keys.stream().map(SigningKey::publicJwk).toList();
    }
}
