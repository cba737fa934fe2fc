package io.patchbay.api.bridge;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;

import org.osgi.annotation.versioning.ConsumerType;

import java.nio.file.Path;
import java.util.Set;

/**
 * Creates the {@link Converter}s of one data format. It is registered as an OSGi service with the
 * {@link #NAME} property, and can be registered and unregistered at any time: mappings that use it
 * wait while it is absent. Must be thread-safe.
 *
 * <p>A mapping selects it with {@code "encoding": {"type": "acme", ...}}, where the other keys are
 * the converter's settings. {@code key_encoding} does the same for record keys.
 *
 * <p>{@code patchbay config check} constructs the factory as it does a {@link BridgeConnector}, so
 * the constructor must have no side effects.
 */
@ConsumerType
@FunctionalInterface
public interface ConverterFactory {
    /**
     * The service property that holds the format name, in lower case, such as {@code avro}. The
     * names of the built-in encodings cannot be replaced.
     */
    String NAME = "patchbay.bridge.converter";

    /**
     * Describes how a mapping uses a converter.
     *
     * @param isKey whether it converts record keys instead of values
     * @param isOutbound whether the mapping sends to the broker, and therefore encodes
     * @param hasConstantTopic whether all records of an outbound mapping go to the same topic. If
     *     not, publishers choose the topic, so a problem with one topic must not stop the mapping
     * @param baseDirectory the directory against which relative paths are resolved
     */
    record Usage(boolean isKey, boolean isOutbound, boolean hasConstantTopic, Path baseDirectory) {}

    /**
     * Creates a converter. May read local files, but must not use the network: the bridge also
     * calls this method to validate a mapping, and then closes the converter without using it.
     *
     * @param settings the settings with secret references resolved; keys that have not been read
     *     when this method returns are unknown
     * @throws ConfigException if a setting is invalid
     */
    Converter create(ConfigReader settings, Usage usage);

    /**
     * Returns the names of the secret settings, which the router redacts at any depth. Must be
     * constant.
     */
    default Set<String> secretSettings() {
        return Set.of();
    }
}
