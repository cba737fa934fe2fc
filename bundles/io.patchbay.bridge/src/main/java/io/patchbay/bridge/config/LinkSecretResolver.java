package io.patchbay.bridge.config;

import io.patchbay.bridge.support.JsonValues;
import io.patchbay.support.secret.SecretReferences;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Resolves secret references in link settings, so that specifications need not contain secrets. */
public record LinkSecretResolver(SecretReferences secrets)
        implements UnaryOperator<Map<String, Object>> {
    /**
     * Returns a copy of the settings with all references resolved.
     *
     * @throws IllegalStateException if a secret is not found; the message names the setting
     */
    @Override
    public Map<String, Object> apply(Map<String, Object> settings) {
        var resolved = new LinkedHashMap<String, Object>();
        settings.forEach((key, value) -> resolved.put(key, resolve(key, value)));
        return resolved;
    }

    private Object resolve(String key, Object value) {
        return switch (value) {
            case String text -> secrets.resolve(text).orElseThrow(() -> notFound(key));
            case List<?> list -> list.stream().map(item -> resolve(key, item)).toList();
            case Map<?, ?> map -> apply(JsonValues.toMap(map));
            case null, default -> value;
        };
    }

    private static IllegalStateException notFound(String key) {
        return new IllegalStateException("the secret referenced by '" + key + "' was not found");
    }
}
