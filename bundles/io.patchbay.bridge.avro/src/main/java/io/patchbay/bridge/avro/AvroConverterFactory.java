package io.patchbay.bridge.avro;

import io.patchbay.api.bridge.Converter;
import io.patchbay.api.bridge.ConverterFactory;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.bridge.schema.ScalarMapping;
import io.patchbay.bridge.schema.SchemaConverters;

import org.osgi.service.component.annotations.Component;

import java.util.Set;

/** Provides the {@code avro} encoding: Avro's binary encoding of one datum per key or value. */
@Component(property = ConverterFactory.NAME + "=avro")
public final class AvroConverterFactory implements ConverterFactory {
    @Override
    public Converter create(ConfigReader settings, Usage usage) {
        return SchemaConverters.create(new AvroFormat(ScalarMapping.of(settings)), settings, usage);
    }

    @Override
    public Set<String> secretSettings() {
        return SchemaConverters.SECRET_SETTINGS;
    }
}
