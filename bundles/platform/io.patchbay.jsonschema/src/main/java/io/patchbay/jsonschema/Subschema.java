package io.patchbay.jsonschema;

import io.patchbay.json.JsonPointer;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A schema at one location of the source. Equality is by identity. Not thread-safe. */
final class Subschema {
    static final Set<String> DEFINITIONS = Set.of("$defs", "definitions");

    /** Keywords whose value is a subschema or a list of them. */
    private static final Set<String> APPLICATORS =
            Set.of(
                    "additionalItems",
                    "additionalProperties",
                    "allOf",
                    "anyOf",
                    "contains",
                    "else",
                    "if",
                    "items",
                    "not",
                    "oneOf",
                    "prefixItems",
                    "propertyNames",
                    "then",
                    "unevaluatedItems",
                    "unevaluatedProperties");

    /** Keywords whose value is an object of subschemas. */
    private static final Set<String> MEMBER_APPLICATORS =
            Set.of("dependencies", "dependentSchemas", "patternProperties", "properties");

    private static final Set<String> ASSERTIONS =
            Set.of(
                    "const",
                    "enum",
                    "exclusiveMaximum",
                    "exclusiveMinimum",
                    "maxItems",
                    "maxLength",
                    "maxProperties",
                    "maximum",
                    "minItems",
                    "minLength",
                    "minProperties",
                    "minimum",
                    "multipleOf",
                    "pattern",
                    "required",
                    "type",
                    "uniqueItems");

    /** The validator drops these if they exceed an {@code int}. */
    private static final Set<String> MINIMUM_COUNTS =
            Set.of("minContains", "minItems", "minLength", "minProperties");

    /** A keyword of another schema that contains or refers to this one. */
    record Use(Subschema schema, String keyword) {}

    /** Replaces the source of a subschema. */
    @FunctionalInterface
    interface Mapper {
        Object apply(String keyword, String location, Object source);
    }

    final String location;

    /** An object or a boolean. */
    final Object source;

    final Map<?, ?> keywords;
    final Dialect dialect;
    final @Nullable Subschema parent;
    final List<Use> uses = new ArrayList<>();

    /** The schema from which JSON Pointers start. */
    Subschema resource;

    URI base;

    /** What the reference of this schema points to. */
    @Nullable Subschema target;

    Subschema(String location, Object source, @Nullable Subschema parent, URI base) {
        this.location = location;
        this.source = source;
        this.parent = parent;
        this.base = base;
        keywords = source instanceof Map<?, ?> map ? map : Map.of();
        resource = parent == null ? this : parent.resource;
        Dialect inherited = parent == null ? Dialect.UNDECLARED : parent.dialect;
        dialect =
                has("$schema")
                        ? Dialect.of(keywords.get("$schema"), location + "/$schema")
                        : inherited;
    }

    static boolean isSchema(@Nullable Object value) {
        return value instanceof Map || value instanceof Boolean;
    }

    boolean has(String keyword) {
        return keywords.containsKey(keyword);
    }

    InvalidSchemaException invalid(String keyword, String problem) {
        return new InvalidSchemaException(JsonPointer.member(location, keyword), problem);
    }

    /** Refuses the keywords that look like assertions, but would have no effect. */
    void rejectIgnoredAssertions() {
        for (Map.Entry<?, ?> entry : keywords.entrySet()) {
            String keyword = String.valueOf(entry.getKey());
            if (dialect.lacks(keyword)) {
                throw invalid(keyword, "the dialect ignores this keyword; change it or $schema");
            }
            if (dialect.ignoresSiblingsOfReference() && has("$ref") && constrains(keyword)) {
                throw invalid(keyword, "the dialect ignores this keyword next to $ref; use allOf");
            }
            if (MINIMUM_COUNTS.contains(keyword)
                    && entry.getValue() instanceof Number count
                    && count.doubleValue() > Integer.MAX_VALUE) {
                throw invalid(keyword, "the count is too large");
            }
        }
        if (has("prefixItems") && has("additionalItems")) {
            throw invalid("additionalItems", "it is ignored next to prefixItems; use items");
        }
    }

    private static boolean constrains(String keyword) {
        return ASSERTIONS.contains(keyword)
                || APPLICATORS.contains(keyword)
                || MEMBER_APPLICATORS.contains(keyword);
    }

    /** Returns a copy of the keywords in which the direct subschemas are replaced. */
    Map<String, Object> mapSubschemas(Mapper mapper) {
        var result = new LinkedHashMap<String, Object>();
        for (Map.Entry<?, ?> entry : keywords.entrySet()) {
            String keyword = String.valueOf(entry.getKey());
            result.put(keyword, mapKeyword(keyword, entry.getValue(), mapper));
        }
        return result;
    }

    private Object mapKeyword(String keyword, Object value, Mapper mapper) {
        String at = JsonPointer.member(location, keyword);
        if ((MEMBER_APPLICATORS.contains(keyword) || DEFINITIONS.contains(keyword))
                && value instanceof Map<?, ?> members) {
            var mapped = new LinkedHashMap<String, Object>();
            for (Map.Entry<?, ?> member : members.entrySet()) {
                String name = String.valueOf(member.getKey());
                mapped.put(
                        name,
                        map(keyword, JsonPointer.member(at, name), member.getValue(), mapper));
            }
            return mapped;
        }
        if (!APPLICATORS.contains(keyword) && !keyword.equals("contentSchema")) {
            return value;
        }
        if (value instanceof List<?> items) {
            var mapped = new ArrayList<Object>();
            for (Object item : items) {
                mapped.add(map(keyword, JsonPointer.item(at, mapped.size()), item, mapper));
            }
            return mapped;
        }
        return map(keyword, at, value, mapper);
    }

    private static Object map(String keyword, String location, Object value, Mapper mapper) {
        return isSchema(value) ? mapper.apply(keyword, location, value) : value;
    }
}
