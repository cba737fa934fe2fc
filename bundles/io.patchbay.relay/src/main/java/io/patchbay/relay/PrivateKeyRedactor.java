package io.patchbay.relay;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Redacts private keys in relay specifications and restores them when a client submits a redacted
 * specification.
 */
final class PrivateKeyRedactor {
    private static final String PRIVATE_KEY = "privkey";
    private static final String REDACTED = "***";
    private static final String REALMS = "realms";
    private static final String CRYPTOSIGN = "cryptosign";

    private PrivateKeyRedactor() {}

    static Map<String, Object> redact(Map<?, ?> json) {
        var redacted = new LinkedHashMap<String, Object>();
        json.forEach((key, value) -> redacted.put(String.valueOf(key), redact(key, value)));
        return redacted;
    }

    private static Object redact(Object key, Object value) {
        return switch (value) {
            case Map<?, ?> map -> redact(map);
            case List<?> list -> list.stream().map(item -> redact("", item)).toList();
            case null, default -> PRIVATE_KEY.equals(key) ? REDACTED : value;
        };
    }

    /** Replaces each redacted private key with the previous key of the same realm. */
    static void restore(Map<String, Object> json, Map<String, Object> previous) {
        if (!(json.get(REALMS) instanceof List<?> realms)
                || !(previous.get(REALMS) instanceof List<?> previousRealms)) {
            return;
        }
        json.put(
                REALMS, realms.stream().map(realm -> restoreRealm(realm, previousRealms)).toList());
    }

    private static Object restoreRealm(Object realm, List<?> previousRealms) {
        if (!(realm instanceof Map<?, ?> map)
                || !(map.get(CRYPTOSIGN) instanceof Map<?, ?> cryptosign)
                || !REDACTED.equals(cryptosign.get(PRIVATE_KEY))) {
            return realm;
        }
        var restored = copy(map);
        for (Object candidate : previousRealms) {
            if (candidate instanceof Map<?, ?> previousRealm
                    && String.valueOf(previousRealm.get("uri")).equals(map.get("uri"))
                    && previousRealm.get(CRYPTOSIGN) instanceof Map<?, ?> previousCryptosign
                    && previousCryptosign.get(PRIVATE_KEY) instanceof String key) {
                var restoredCryptosign = copy(cryptosign);
                restoredCryptosign.put(PRIVATE_KEY, key);
                restored.put(CRYPTOSIGN, restoredCryptosign);
            }
        }
        return restored;
    }

    private static Map<String, Object> copy(Map<?, ?> map) {
        var copy = new LinkedHashMap<String, Object>();
        map.forEach((key, value) -> copy.put(String.valueOf(key), value));
        return copy;
    }
}
