package io.patchbay.gateway.rest.spec;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.json.JsonPointer;
import io.patchbay.jsonschema.CompiledSchema;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * A declared request parameter, as in OpenAPI's Parameter Object. Immutable.
 *
 * @param location {@code path}, {@code query}, {@code header} or {@code cookie}
 * @param isJson whether the value is JSON text, in which case the style does not apply
 */
public record Parameter(
        String name,
        String location,
        boolean isRequired,
        String style,
        boolean explode,
        boolean isJson,
        SchemaTypes types,
        CompiledSchema schema) {
    /** The styles of each location; the first is the default. */
    private static final Map<String, List<String>> STYLES =
            Map.of(
                    "path",
                    List.of("simple", "label", "matrix"),
                    "query",
                    List.of("form", "spaceDelimited", "pipeDelimited", "deepObject"),
                    "header",
                    List.of("simple"),
                    "cookie",
                    List.of("form"));

    static List<Parameter> listOf(ConfigReader node, NamedSchemas schemas) {
        if (node.value() == null) {
            return List.of();
        }
        if (!(node.value() instanceof List<?> items)) {
            throw node.invalid("a list of parameters");
        }
        var parameters = new ArrayList<Parameter>();
        var keywords = new HashSet<String>();
        for (Object item : items) {
            var reader =
                    ConfigReader.at("", JsonPointer.item(node.path(), parameters.size()), item);
            Parameter parameter = of(reader, schemas);
            if (!parameter.location.equals("path") && !keywords.add(parameter.name)) {
                throw reader.invalid(
                        "name", "a name that no other query, header or cookie parameter has");
            }
            parameters.add(parameter);
        }
        return parameters;
    }

    private static Parameter of(ConfigReader node, NamedSchemas schemas) {
        node.rejectUnknownKeys(
                List.of("name", "in", "required", "style", "explode", "json", "schema"));
        String location = node.get("in").asString();
        List<String> styles = STYLES.get(location);
        if (styles == null) {
            throw node.invalid("in", "path, query, header or cookie");
        }
        String style = node.get("style").asString(styles.getFirst());
        if (!styles.contains(style)) {
            throw node.invalid("style", "one of " + styles);
        }
        Map<String, Object> schema = node.getSection("schema").asMap();
        try {
            return new Parameter(
                    node.get("name").asString(),
                    location,
                    node.get("required").asBoolean(false),
                    style,
                    node.get("explode").asBoolean(style.equals("form")),
                    node.get("json").asBoolean(false),
                    schemas.types(schemas.normalize(schema)),
                    schemas.compile(schema));
        } catch (IllegalArgumentException e) {
            throw node.invalid("schema", String.valueOf(e.getMessage()));
        }
    }

    /** Returns the lower-case name of the header that carries the parameter, if any. */
    public Optional<String> header() {
        return switch (location) {
            case "header" -> Optional.of(name.toLowerCase(Locale.ROOT));
            case "cookie" -> Optional.of("cookie");
            default -> Optional.empty();
        };
    }
}
