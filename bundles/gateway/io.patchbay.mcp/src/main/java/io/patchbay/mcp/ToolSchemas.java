package io.patchbay.mcp;

import static io.patchbay.mcp.McpJson.object;

import io.patchbay.api.contract.PayloadSchema;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.DecodeLimitException;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Describes the objects of {@link Arguments} with portable schemas that have all their properties
 * at the root. A schema that is too large loses its inner levels.
 *
 * @param maxLength the limit of a schema, in characters of JSON
 */
record ToolSchemas(String argsKey, long maxLength) {
    private static final int MAX_DEPTH = 24;
    private static final List<Integer> DEPTHS = List.of(MAX_DEPTH, 8, 4, 2, 1, 0);

    /** The approximate ratio of a schema's heap size to its text. */
    private static final int EXPANSION = 32;

    Map<String, Object> input(PayloadSchema payload) {
        return fit(payload, true);
    }

    Map<String, Object> output(PayloadSchema payload) {
        return fit(payload, false);
    }

    private Map<String, Object> fit(PayloadSchema payload, boolean isInput) {
        for (int depth : DEPTHS) {
            try {
                Map<String, Object> schema = convert(payload, isInput, depth);
                if (McpJson.text(schema).length() <= maxLength) {
                    return schema;
                }
            } catch (DecodeLimitException e) {
                // Fewer levels may fit.
            }
        }
        return Map.of("type", "object", "properties", Map.of());
    }

    private Map<String, Object> convert(PayloadSchema payload, boolean isInput, int depth) {
        var budget = new DecodeBudget(EXPANSION * maxLength);
        var definitions = new LinkedHashMap<String, Object>();
        Map<String, Object> kwargs =
                Objects.requireNonNullElse(
                        payload.kwargs(), Map.of("additionalProperties", !payload.isDescribed()));
        Members members =
                new PortableSchema(kwargs, isInput, definitions, budget)
                        .flatten(kwargs, MAX_DEPTH, depth);
        Map<String, Object> args = payload.isDescribed() ? payload.args() : Map.of("items", true);
        if (args != null) {
            var converter = new PortableSchema(args, isInput, definitions, budget);
            var array = new LinkedHashMap<>(converter.convert(args, depth));
            array.put("type", "array");
            Map<?, ?> target =
                    args.get("$ref") instanceof String reference
                            ? object(converter.resolve(reference))
                            : args;
            members =
                    members.with(
                            argsKey,
                            array,
                            target.get("minItems") instanceof Number count
                                    && count.doubleValue() > 0);
        }
        var schema = new LinkedHashMap<String, Object>();
        schema.put("type", "object");
        if (depth > 0 && kwargs.get("description") instanceof String text) {
            schema.put("description", McpJson.description(text));
        }
        schema.put("properties", Map.of());
        members.addTo(schema);
        if (!definitions.isEmpty()) {
            schema.put("$defs", definitions);
            if (isInput) {
                // MCP's conformance suite expects this. Some validators of draft 7 refuse it.
                schema.put("$schema", "https://json-schema.org/draft/2020-12/schema");
            }
        }
        return schema;
    }
}
