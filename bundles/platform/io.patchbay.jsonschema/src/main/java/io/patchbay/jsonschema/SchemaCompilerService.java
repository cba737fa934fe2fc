package io.patchbay.jsonschema;

import io.patchbay.api.schema.JsonSchema;
import io.patchbay.api.schema.SchemaCompiler;

import org.osgi.service.component.annotations.Component;

import java.util.Map;
import java.util.Set;

/** Offers {@link CompiledSchema} to plug-ins. */
@Component
public final class SchemaCompilerService implements SchemaCompiler {
    @Override
    public JsonSchema compile(Map<String, ?> schema) {
        return CompiledSchema.of(schema);
    }

    @Override
    public Parser newParser(Map<String, ?> definitions, Set<String> uncheckedPatterns) {
        return new SchemaParser(definitions, uncheckedPatterns);
    }
}
