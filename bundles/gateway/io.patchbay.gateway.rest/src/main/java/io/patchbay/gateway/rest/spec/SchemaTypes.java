package io.patchbay.gateway.rest.spec;

import org.jspecify.annotations.Nullable;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Converts the text of parameters and form fields to the types that a JSON Schema allows. Text that
 * cannot be converted is left for validation to reject. Immutable.
 */
public final class SchemaTypes {

    private static final Pattern INTEGER = Pattern.compile("-?[0-9]{1,19}");
    private static final Pattern NUMBER =
            Pattern.compile("-?[0-9]{1,40}(\\.[0-9]{1,40})?([eE][-+]?[0-9]{1,2})?");

    private final Map<?, ?> definitions;

    /** The schema and those that it references or combines. */
    private final List<Map<?, ?>> parts = new ArrayList<>();

    private SchemaTypes(Map<?, ?> definitions, Stream<?> schemas) {
        this.definitions = definitions;
        schemas.forEach(this::collect);
    }

    static SchemaTypes of(Object schema, Map<?, ?> definitions) {
        return new SchemaTypes(definitions, Stream.of(schema));
    }

    @SuppressWarnings("ReferenceEquality") // detects reference cycles
    private void collect(@Nullable Object schema) {
        if (schema instanceof List<?> schemas) {
            schemas.forEach(this::collect);
        } else if (schema instanceof Map<?, ?> part
                && parts.stream().noneMatch(seen -> seen == part)) {
            parts.add(part);
            if (part.get("$ref") instanceof String reference) {
                collect(definitions.get(reference.replace(NamedSchemas.PREFIX, "")));
            }
            Stream.of("allOf", "anyOf", "oneOf").forEach(keyword -> collect(part.get(keyword)));
        }
    }

    private Stream<?> values(String keyword) {
        return parts.stream().map(part -> part.get(keyword)).filter(Objects::nonNull);
    }

    /** Returns whether the schema names a JSON type. */
    public boolean allows(String type) {
        return values("type")
                .anyMatch(
                        value ->
                                value.equals(type)
                                        || (value instanceof List<?> types
                                                && types.contains(type)));
    }

    public Optional<?> defaultValue() {
        return values("default").findFirst();
    }

    public boolean hasProperty(String name) {
        return values("properties")
                .anyMatch(
                        properties -> properties instanceof Map<?, ?> map && map.containsKey(name));
    }

    private SchemaTypes property(String name) {
        return new SchemaTypes(
                definitions,
                hasProperty(name)
                        ? values("properties")
                                .map(
                                        properties ->
                                                properties instanceof Map<?, ?> map
                                                        ? map.get(name)
                                                        : null)
                        : values("additionalProperties"));
    }

    /**
     * Converts text, or the text in a list or map. A single value becomes a list where one is
     * needed.
     */
    public @Nullable Object convert(@Nullable Object value) {
        if (value instanceof Map<?, ?> fields) {
            var converted = new LinkedHashMap<Object, @Nullable Object>();
            fields.forEach(
                    (name, field) ->
                            converted.put(name, property(String.valueOf(name)).convert(field)));
            return converted;
        }
        if (value instanceof List<?> || (allows("array") && !allows("string"))) {
            var items = new SchemaTypes(definitions, values("items"));
            return (value instanceof List<?> list ? list.stream() : Stream.ofNullable(value))
                    .map(items::convertScalar)
                    .toList();
        }
        return convertScalar(value);
    }

    private @Nullable Object convertScalar(@Nullable Object value) {
        if (!(value instanceof String text)) {
            return value;
        }
        if ((allows("integer") || allows("number"))
                && INTEGER.matcher(text).matches()
                && new BigInteger(text).bitLength() < Long.SIZE) {
            return Long.valueOf(text);
        }
        if (allows("number") && NUMBER.matcher(text).matches()) {
            return Double.valueOf(text);
        }
        return allows("boolean") && (text.equals("true") || text.equals("false"))
                ? Boolean.valueOf(text)
                : text;
    }
}
