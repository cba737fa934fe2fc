package io.patchbay.bridge.config;

import io.patchbay.json.JsonValues;
import io.patchbay.support.spec.SecretReferences;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Resolves secret references in link and converter settings, so that specifications need not
 * contain secrets.
 */
public record LinkSecretResolver(Function<String, Optional<String>> secrets)
        implements UnaryOperator<Map<String, Object>> {
    /**
     * Returns a copy of the settings with all references resolved.
     *
     * @throws IllegalStateException if a secret is not found; the message names the setting
     */
    @Override
    public Map<String, Object> apply(Map<String, Object> settings) {
        return resolveAll(settings, true);
    }

    /** Like {@link #apply}, but leaves a string unchanged if one of its secrets is not found. */
    public Map<String, Object> resolveAvailable(Map<String, Object> settings) {
        return resolveAll(settings, false);
    }

    private Map<String, Object> resolveAll(Map<String, Object> settings, boolean isRequired) {
        var resolved = new LinkedHashMap<String, Object>();
        settings.forEach((key, value) -> resolved.put(key, resolve(key, value, isRequired)));
        return resolved;
    }

    private Object resolve(String key, Object value, boolean isRequired) {
        return switch (value) {
            case String text when isRequired ->
                    secrets.apply(text).orElseThrow(() -> notFound(key, text));
            case String text -> secrets.apply(text).orElse(text);
            case List<?> list -> list.stream().map(item -> resolve(key, item, isRequired)).toList();
            case Map<?, ?> map -> resolveAll(JsonValues.toMap(map), isRequired);
            case null, default -> value;
        };
    }

    private static IllegalStateException notFound(String key, String text) {
        return new IllegalStateException(
                "the secret referenced by '%s' was not found: %s"
                        .formatted(key, String.join(", ", SecretReferences.find(text))));
    }
}
