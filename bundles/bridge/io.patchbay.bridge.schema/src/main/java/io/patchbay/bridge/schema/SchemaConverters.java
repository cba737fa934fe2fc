package io.patchbay.bridge.schema;

import io.patchbay.api.bridge.Converter;
import io.patchbay.api.bridge.ConverterFactory.Usage;
import io.patchbay.api.bridge.InvalidDataException;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.outbound.ConnectionSettings;
import io.patchbay.api.outbound.Outbound;
import io.patchbay.wamp.format.DecodeBudget;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/** Creates converters from the settings that all schema-based formats share. */
public final class SchemaConverters {
    /** The names of the registry settings that hold secrets. */
    public static final Set<String> SECRET_SETTINGS =
            Set.of("password", "token", ConnectionSettings.HEADERS, "client_secret");

    private static final String FILE = "schema_file";
    private static final String REGISTRY = "registry";

    private SchemaConverters() {}

    /**
     * Creates a converter for the registry's wire format if {@code registry} is set, and otherwise
     * for bare data that conforms to {@code schema_file}. Does not use the network.
     *
     * @throws ConfigException if a setting or the schema file is invalid
     */
    public static Converter create(
            SchemaFormat format, ConfigReader settings, Usage usage, Outbound outbound) {
        boolean isFramed = settings.has(REGISTRY);
        Optional<Path> file = settings.getPath(FILE).map(usage.baseDirectory()::resolve);
        if (file.isEmpty()) {
            if (!isFramed) {
                settings.rejectUnknownKeys();
                throw settings.invalid(FILE, "the path of a schema file, or a 'registry' instead");
            }
            return new RegistryConverter(format, settings, usage, null, outbound);
        }
        if (isFramed && !usage.isOutbound()) {
            throw settings.invalid(FILE, "no value, because each record names its registry schema");
        }
        try {
            SchemaSource schema = format.read(file.get());
            SchemaFormat.Codec codec = format.compile(schema, isFramed);
            return isFramed
                    ? new RegistryConverter(format, settings, usage, schema, outbound)
                    : new FileConverter(format.contentType(), codec);
        } catch (NoSuchFileException e) {
            throw settings.invalid(FILE, "a readable file (" + e.getFile() + " does not exist)");
        } catch (IOException e) {
            throw settings.invalid(FILE, "a readable schema file (" + e + ")");
        } catch (InvalidSchemaException e) {
            throw settings.invalid(FILE, "a usable schema (" + e.getMessage() + ")");
        }
    }

    private record FileConverter(String contentType, SchemaFormat.Codec codec)
            implements Converter {
        @Override
        public byte[] encode(String topic, Object value) throws InvalidDataException {
            return codec.encode(value);
        }

        @Override
        public @Nullable Object decode(String topic, byte[] data, DecodeBudget budget)
                throws InvalidDataException {
            return codec.decode(data, 0, budget);
        }
    }
}
