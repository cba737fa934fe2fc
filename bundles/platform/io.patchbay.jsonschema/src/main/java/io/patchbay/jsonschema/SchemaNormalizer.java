package io.patchbay.jsonschema;

import io.patchbay.api.schema.ParsedSchema;
import io.patchbay.jsonschema.Subschema.Use;

import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * Writes a valid schema as {@link ParsedSchema#normalized}. That form is both enforced and
 * exported, so no other code needs to know about dialects or IDs. Not thread-safe.
 */
final class SchemaNormalizer {
    private static final Pattern UNSAFE_IN_NAME = Pattern.compile("[^A-Za-z0-9._-]|^$");
    private static final int MAX_ID_LENGTH_FOR_NAME = 200;
    private static final Set<String> REMOVED =
            Set.of(
                    "$anchor",
                    "$defs",
                    "$dynamicAnchor",
                    "$dynamicRef",
                    "$id",
                    "$recursiveAnchor",
                    "$recursiveRef",
                    "$schema",
                    "$vocabulary",
                    "definitions",
                    "id");

    private final SchemaGraph graph;
    private final Set<String> uncheckedPatterns;

    /** The subschemas that become definitions. */
    private final Map<Subschema, String> names = new LinkedHashMap<>();

    private final Set<String> usedNames = new HashSet<>();

    /** The schemas whose {@code oneOf} may tell its variants apart by an unchecked pattern. */
    private final Set<Subschema> overlappingUnions = new HashSet<>();

    private final boolean hasUnevaluatedItems;

    SchemaNormalizer(SchemaGraph graph, Set<String> uncheckedPatterns) {
        this.graph = graph;
        this.uncheckedPatterns = uncheckedPatterns;
        hasUnevaluatedItems = graph.has("unevaluatedItems");
    }

    /**
     * @param interner may replace a definition with an equal one
     */
    Map<String, Object> normalize(UnaryOperator<Object> interner) {
        Subschema root = graph.root();
        if (root.source.equals(false)) {
            return Map.of("allOf", List.of(false));
        }
        // The root's definitions come first, so that they keep their names.
        var definition = new Use(root, "$defs");
        graph.subschemas().stream()
                .filter(each -> each.uses.contains(definition))
                .forEach(this::name);
        for (Subschema schema : graph.subschemas()) {
            if (schema.target != null && !schema.target.equals(root)) {
                name(schema.target);
            }
        }
        traceUncheckedPatterns();
        Map<String, Object> result = convertKeywords(root);
        var definitions = new LinkedHashMap<String, Object>();
        names.forEach((schema, name) -> definitions.put(name, interner.apply(convert(schema))));
        if (!definitions.isEmpty()) {
            result.put("$defs", definitions);
        }
        return result;
    }

    private void name(Subschema schema) {
        if (names.containsKey(schema)) {
            return;
        }
        boolean isInline =
                schema.parent != null
                        && schema.uses.stream()
                                .map(Use::keyword)
                                .noneMatch(Subschema.DEFINITIONS::contains);
        String path =
                isInline
                                && schema.keywords.get("$id") instanceof String id
                                && id.length() <= MAX_ID_LENGTH_FOR_NAME
                        ? id
                        : schema.location;
        String preferred =
                UNSAFE_IN_NAME.matcher(path.substring(path.lastIndexOf('/') + 1)).replaceAll("_");
        String name = preferred;
        for (int suffix = names.size() + 1; !usedNames.add(name); suffix++) {
            name = preferred + suffix;
        }
        names.put(schema, name);
    }

    private boolean hasUncheckedPattern(Subschema schema) {
        return schema.keywords.get("pattern") instanceof String pattern
                && uncheckedPatterns.contains(pattern);
    }

    /** Makes sure that leaving out a pattern never makes a valid value invalid. */
    private void traceUncheckedPatterns() {
        var pending = new ArrayDeque<>(graph.subschemas());
        pending.removeIf(schema -> !hasUncheckedPattern(schema));
        var seen = new HashSet<>(pending);
        while (!pending.isEmpty()) {
            for (Use use : pending.remove().uses) {
                String keyword = use.keyword();
                if (keyword.equals("not")
                        || keyword.equals("if")
                        || (keyword.equals("contains") && use.schema().has("maxContains"))) {
                    throw use.schema().invalid(keyword, "it depends on an unchecked pattern");
                }
                if (keyword.equals("oneOf")) {
                    overlappingUnions.add(use.schema());
                }
                if (!Subschema.DEFINITIONS.contains(keyword) && seen.add(use.schema())) {
                    pending.add(use.schema());
                }
            }
        }
    }

    private Object convert(Subschema schema) {
        return schema.source instanceof Boolean ? schema.source : convertKeywords(schema);
    }

    private Object convertChild(Subschema schema) {
        return names.containsKey(schema) ? Map.of("$ref", reference(schema)) : convert(schema);
    }

    private String reference(Subschema target) {
        return target.equals(graph.root()) ? "#" : "#/$defs/" + names.get(target);
    }

    private Map<String, Object> convertKeywords(Subschema schema) {
        if (schema.dialect == Dialect.DRAFT_2019 && schema.has("contains") && hasUnevaluatedItems) {
            // Only the newer draft counts the contained items as evaluated.
            throw schema.invalid(
                    "contains", "together with unevaluatedItems, it needs draft 2020-12");
        }
        Map<String, Object> keywords =
                schema.mapSubschemas(
                        (keyword, location, source) -> convertChild(graph.at(location)));
        keywords.keySet().removeAll(REMOVED);
        if (schema.target != null) {
            keywords.put("$ref", reference(schema.target));
        }
        if (keywords.get("items") instanceof List) {
            rename(schema, keywords, "items", "prefixItems");
            rename(schema, keywords, "additionalItems", "items");
        }
        keywords.remove("additionalItems");
        keywords.remove("prefixItems", List.of());
        convertExclusiveFlag(schema, keywords, "minimum", "exclusiveMinimum");
        convertExclusiveFlag(schema, keywords, "maximum", "exclusiveMaximum");
        splitDependencies(schema, keywords);
        if (hasUncheckedPattern(schema)) {
            rename(schema, keywords, "pattern", "x-unchecked-pattern");
        }
        if (overlappingUnions.contains(schema)) {
            rename(schema, keywords, "oneOf", "anyOf");
        }
        return keywords;
    }

    private static void convertExclusiveFlag(
            Subschema schema, Map<String, Object> keywords, String bound, String flag) {
        keywords.remove(flag, false);
        if (keywords.remove(flag, true)) {
            rename(schema, keywords, bound, flag);
        }
    }

    private static void splitDependencies(Subschema schema, Map<String, Object> keywords) {
        if (!(keywords.remove("dependencies") instanceof Map<?, ?> dependencies)) {
            return;
        }
        var parts = new LinkedHashMap<String, Map<Object, Object>>();
        for (Map.Entry<?, ?> each : dependencies.entrySet()) {
            String keyword =
                    each.getValue() instanceof List ? "dependentRequired" : "dependentSchemas";
            if (keywords.containsKey(keyword)) {
                throw schema.invalid("dependencies", "it cannot be combined with " + keyword);
            }
            parts.computeIfAbsent(keyword, unused -> new LinkedHashMap<>())
                    .put(each.getKey(), each.getValue());
        }
        keywords.putAll(parts);
    }

    private static void rename(
            Subschema schema, Map<String, Object> keywords, String from, String to) {
        Object value = keywords.remove(from);
        if (value != null && keywords.put(to, value) != null) {
            throw schema.invalid(from, "it cannot be combined with " + to);
        }
    }
}
