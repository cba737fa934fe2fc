package io.patchbay.gateway.rest;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.support.spec.Declaration;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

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
        Declaration declaration = declarationOf(spec);
        Declaration replaced = latest.put(id, declaration);
        if (replaced != null && stored != null && resolve(replaced, stored).isPresent()) {
            previous.put(id, replaced);
        }
        return ConfigReader.of("", declaration.storedForm()).asMap();
    }

    /** Returns whether a specification is that of the last declaration, or else the stored one. */
    synchronized boolean isUnchanged(
            String id, Map<String, Object> spec, Supplier<@Nullable Object> stored) {
        Declaration last = latest.get(id);
        return last != null
                ? last.written().equals(spec)
                : declarationOf(spec).storedForm().equals(stored.get());
    }

    private static Declaration declarationOf(Map<String, Object> spec) {
        return new Declaration(spec, spec, () -> ApiRedactor.redact(spec));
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
