package io.patchbay.gateway.rest;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.support.spec.Declaration;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The literal secrets in this node's API file, which the store does not have. Thread-safe. */
final class ApiFileSecrets {
    private final Map<String, Declaration> latest = new HashMap<>();

    /** Serves the stored revision while an edit that moves or removes its secrets has to wait. */
    private final Map<String, Declaration> previous = new HashMap<>();

    /**
     * Sets the declaration of an API.
     *
     * @param stored its current revision, if it has one
     * @return the specification to store
     */
    synchronized Map<String, Object> declare(
            String id, Map<String, Object> spec, @Nullable Object stored) {
        var declaration = new Declaration(spec, spec, () -> ApiRedactor.redact(spec));
        Declaration replaced = latest.put(id, declaration);
        if (replaced != null && stored != null && resolve(replaced, stored).isPresent()) {
            previous.put(id, replaced);
        }
        return ConfigReader.of("", declaration.storedForm()).asMap();
    }

    /**
     * Puts the secrets into a stored specification.
     *
     * @throws io.patchbay.api.config.ConfigException if this node lacks one
     */
    synchronized Map<String, Object> resolve(Map<String, Object> stored) {
        if (!Declaration.isUnresolved(stored)) {
            return stored;
        }
        String id = String.valueOf(stored.get("id"));
        return resolve(latest.get(id), stored)
                .or(() -> resolve(previous.get(id), stored))
                .orElseThrow(() -> Declaration.missingSecret(ConfigReader.of("API " + id, stored)));
    }

    private static Optional<Map<String, Object>> resolve(
            @Nullable Declaration declaration, Object stored) {
        return Optional.ofNullable(declaration)
                .map(it -> ConfigReader.of("", it.resolve(stored)).asMap())
                .filter(resolved -> !Declaration.isUnresolved(resolved));
    }
}
