package io.patchbay.bridge.avro;

import io.patchbay.api.bridge.Converter;
import io.patchbay.api.bridge.ConverterFactory;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.outbound.Outbound;
import io.patchbay.bridge.schema.ScalarMapping;
import io.patchbay.bridge.schema.SchemaConverters;

import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/** Provides the {@code avro} encoding: Avro's binary encoding of one datum per key or value. */
@Component(property = ConverterFactory.NAME + "=avro")
public final class AvroConverterFactory implements ConverterFactory {
    private static final String READER_FILE = "reader_schema_file";

    private final Outbound outbound;

    @Activate
    public AvroConverterFactory(@Reference Outbound outbound) {
        this.outbound = outbound;
    }

    @Override
    public Converter create(ConfigReader settings, Usage usage) {
        var format = new AvroFormat(ScalarMapping.of(settings), readerSchema(settings, usage));
        return SchemaConverters.create(format, settings, usage, outbound);
    }

    private static @Nullable Schema readerSchema(ConfigReader settings, Usage usage) {
        // An outbound mapping leaves the setting unread, so that it is rejected as unknown.
        Optional<Path> file = usage.isOutbound() ? Optional.empty() : settings.getPath(READER_FILE);
        if (file.isEmpty()) {
            return null;
        }
        try {
            return new Schema.Parser()
                    .parse(Files.readString(usage.baseDirectory().resolve(file.get())));
        } catch (IOException e) {
            throw settings.invalid(READER_FILE, "a readable schema file (" + e + ")");
        } catch (RuntimeException e) {
            throw settings.invalid(READER_FILE, "a valid Avro schema (" + e.getMessage() + ")");
        }
    }

    @Override
    public Set<String> secretSettings() {
        return SchemaConverters.SECRET_SETTINGS;
    }
}
