package io.patchbay.bridge.protobuf;

import io.patchbay.api.bridge.Converter;
import io.patchbay.api.bridge.ConverterFactory;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.outbound.Outbound;
import io.patchbay.bridge.schema.ScalarMapping;
import io.patchbay.bridge.schema.SchemaConverters;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/** Provides the {@code protobuf} encoding: one binary message per key or value. */
@Component(property = ConverterFactory.NAME + "=protobuf")
public final class ProtobufConverterFactory implements ConverterFactory {

    private final Outbound outbound;

    @Activate
    public ProtobufConverterFactory(@Reference Outbound outbound) {
        this.outbound = outbound;
    }

    @Override
    public Converter create(ConfigReader settings, Usage usage) {
        Optional<String> message = settings.findString("message");
        if (message.isPresent() && settings.has("registry") && !usage.isOutbound()) {
            throw settings.invalid("message", "no value, because each record names its type");
        }
        Optional<Path> importPath =
                settings.getPath("import_path").map(usage.baseDirectory()::resolve);
        var format = new ProtobufFormat(message, importPath, ScalarMapping.of(settings));
        return SchemaConverters.create(format, settings, usage, outbound);
    }

    @Override
    public Set<String> secretSettings() {
        return SchemaConverters.SECRET_SETTINGS;
    }
}
