package io.patchbay.bridge.mapping;

import io.patchbay.api.config.ConfigException;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * The settings of a link or converter with the latest valid values of their secrets. {@link
 * #reload} is confined to one thread; the other methods are thread-safe.
 */
final class ResolvedSettings {
    /** Rejected secrets are validated again, because the cause may be a file that is replaced. */
    private static final int MAX_SKIPPED_RELOADS = 5;

    private final Map<String, Object> configured;
    private final UnaryOperator<Map<String, Object>> resolver;
    private volatile @Nullable Map<String, Object> current;
    private volatile @Nullable String error;

    /** Remembered because a validation may take seconds. */
    private @Nullable Map<String, Object> rejected;

    private int skippedReloads;

    ResolvedSettings(Map<String, Object> configured, UnaryOperator<Map<String, Object>> resolver) {
        this.configured = configured;
        this.resolver = resolver;
    }

    /**
     * Returns the settings. Blocks on file I/O.
     *
     * @throws IllegalStateException if a secret has never been available
     */
    Map<String, Object> get() {
        Map<String, Object> resolved = current;
        if (resolved == null) {
            resolved = resolver.apply(configured);
            current = resolved;
        }
        return resolved;
    }

    /**
     * Reads the secrets again. Blocks.
     *
     * @param validation rejects changed settings with a {@link ConfigException} without secrets
     * @return whether {@link #get} now returns other settings
     */
    boolean reload(Consumer<Map<String, Object>> validation) {
        if (current == null) {
            return false;
        }
        Map<String, Object> next = null;
        try {
            next = resolver.apply(configured);
            if (next.equals(rejected) && skippedReloads++ < MAX_SKIPPED_RELOADS) {
                return false;
            }
            skippedReloads = 0;
            boolean hasChanged = !next.equals(current);
            if (hasChanged) {
                validation.accept(next);
                current = next;
            }
            rejected = null;
            error = null;
            return hasChanged;
        } catch (IllegalStateException | ConfigException e) {
            rejected = next;
            error = e.getMessage();
            return false;
        }
    }

    /** Returns why the latest secrets are not in use, if they are not. */
    Optional<String> error() {
        return Optional.ofNullable(error).map(cause -> cause + "; keeping the previous secret");
    }
}
