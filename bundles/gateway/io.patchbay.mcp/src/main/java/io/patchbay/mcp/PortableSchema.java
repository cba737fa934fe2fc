package io.patchbay.mcp;

import static io.patchbay.mcp.McpJson.list;
import static io.patchbay.mcp.McpJson.object;

import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.DecodeLimitException;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Reduces one schema of a contract to the keywords on which the router and the validators of draft
 * 7 and 2020-12 agree. The result accepts every value that the original accepts. It therefore has
 * no keyword under which a looser subschema can be stricter, such as {@code not}, {@code if} or
 * {@code oneOf}. Not thread-safe.
 */
final class PortableSchema {
    static final Map<String, Object> ANY = Map.of();
    static final Map<String, Object> NONE = Map.of("not", ANY);

    /** Clients compile variants and definitions recursively. */
    private static final int MAX_BRANCHES = 200;

    private static final int MAX_VALUE_BYTES = 64 << 10;
    private static final int STEP_BYTES = 64;
    private static final double MAX_SAFE_INTEGER = 0x1p53 - 1;

    private static final Set<String> TYPES =
            Set.of("null", "boolean", "integer", "number", "string", "array", "object");

    /** Validators disagree on these, but a model needs them to write valid arguments. */
    private static final List<String> HINTS =
            List.of("format", "pattern", "x-unchecked-pattern", "multipleOf", "uniqueItems");

    private static final Set<String> BINARY = Set.of("contentMediaType", "contentEncoding");

    /** A validator in JavaScript finds these in every object. */
    private static final Set<String> INHERITED =
            Set.of(
                    "constructor",
                    "hasOwnProperty",
                    "isPrototypeOf",
                    "propertyIsEnumerable",
                    "toLocaleString",
                    "toString",
                    "valueOf",
                    "__proto__",
                    "__defineGetter__",
                    "__defineSetter__",
                    "__lookupGetter__",
                    "__lookupSetter__");

    private final Map<String, Object> root;
    private final boolean isInput;
    private final Map<String, Object> definitions;
    private final DecodeBudget budget;
    private final Map<String, String> namesByReference = new HashMap<>();

    /**
     * @param definitions receives the targets of references
     * @param budget limits the work and the size of the results
     */
    PortableSchema(
            Map<String, Object> root,
            boolean isInput,
            Map<String, Object> definitions,
            DecodeBudget budget) {
        this.root = root;
        this.isInput = isInput;
        this.definitions = definitions;
        this.budget = budget;
    }

    /**
     * Converts the root or one of its subschemas. At depth 0, only the type remains.
     *
     * @throws DecodeLimitException if the budget is exceeded
     */
    Map<String, Object> convert(@Nullable Object schema, int depth) {
        budget.charge(STEP_BYTES);
        if (Boolean.FALSE.equals(schema)) {
            return NONE;
        }
        Map<?, ?> source = object(schema);
        var result = new LinkedHashMap<String, Object>();
        List<?> types = types(source);
        if (!types.isEmpty() && types.stream().map(String::valueOf).allMatch(TYPES::contains)) {
            result.put("type", source.get("type"));
        }
        if (depth > 0) {
            copyValues(source, result);
            budget.charge(DecodeBudget.sizeOf(result));
            convertBranches(source, result, depth - 1);
            convertItems(source, result, depth - 1);
            members(source, depth - 1).addTo(result);
        }
        return result;
    }

    private static List<?> types(Map<?, ?> schema) {
        return schema.get("type") instanceof String type ? List.of(type) : list(schema.get("type"));
    }

    private void copyValues(Map<?, ?> source, Map<String, Object> result) {
        for (Map.Entry<?, ?> entry : source.entrySet()) {
            String keyword = String.valueOf(entry.getKey());
            if (isPortable(keyword, entry.getValue(), source)
                    && DecodeBudget.sizeOf(entry.getValue()) <= MAX_VALUE_BYTES) {
                result.put(keyword, entry.getValue());
            }
        }
        var text = new StringBuilder(Objects.toString(source.get("description"), ""));
        for (String hint : HINTS) {
            if (isInput && source.containsKey(hint)) {
                text.append(" (%s: %s)".formatted(hint, source.get(hint)));
            }
        }
        if (!text.isEmpty()) {
            result.put("description", McpJson.description(text.toString().strip()));
        }
    }

    private boolean isPortable(String keyword, @Nullable Object value, Map<?, ?> siblings) {
        return switch (keyword) {
            case "title" -> value instanceof String;
            case "default", "examples", "deprecated" -> isInput;
            case "const" -> isScalar(value);
            case "enum" ->
                    !list(value).isEmpty()
                            && list(value).stream().allMatch(PortableSchema::isScalar);
            // The router counts a prefix of binary values that clients do not receive.
            case "minLength" ->
                    isSafeNumber(value)
                            && !Objects.equals(siblings.get("format"), "binary")
                            && BINARY.stream().noneMatch(siblings::containsKey);
            case "minimum",
                    "maximum",
                    "exclusiveMinimum",
                    "exclusiveMaximum",
                    "maxLength",
                    "minItems",
                    "maxItems",
                    "minProperties",
                    "maxProperties" ->
                    isSafeNumber(value);
            default -> false;
        };
    }

    private static boolean isScalar(@Nullable Object value) {
        return value == null
                || value instanceof String
                || value instanceof Boolean
                || isSafeNumber(value);
    }

    private static boolean isSafeNumber(@Nullable Object value) {
        return value instanceof Number number && Math.abs(number.doubleValue()) <= MAX_SAFE_INTEGER;
    }

    private void convertBranches(Map<?, ?> source, Map<String, Object> result, int depth) {
        if (source.get("$ref") instanceof String reference
                && definitions.size() < MAX_BRANCHES
                && !isEndless(reference)) {
            result.put("$ref", "#/$defs/" + define(reference, depth));
        }
        for (String keyword : List.of("anyOf", "oneOf", "allOf")) {
            List<?> branches = list(source.get(keyword));
            if (!branches.isEmpty() && branches.size() <= MAX_BRANCHES) {
                result.putIfAbsent(
                        keyword.equals("oneOf") ? "anyOf" : keyword, convertAll(branches, depth));
            }
        }
    }

    private List<Map<String, Object>> convertAll(List<?> schemas, int depth) {
        return schemas.stream().map(schema -> convert(schema, depth)).toList();
    }

    private String define(String reference, int depth) {
        String name = namesByReference.get(reference);
        if (name != null) {
            budget.charge(DecodeBudget.sizeOf(definitions.get(name))); // clients inline each use
            return name;
        }
        name =
                reference
                        .substring(reference.lastIndexOf('/') + 1)
                        .replace("#", "Root")
                        .replaceAll("[^\\w.-]", "_");
        while (definitions.putIfAbsent(name, ANY) != null) {
            name += "_";
        }
        namesByReference.put(reference, name);
        definitions.put(name, convert(resolve(reference), depth));
        return name;
    }

    /** Returns the target of a reference, or {@code null}, which allows any value. */
    @Nullable Object resolve(String reference) {
        Object target = Map.of("#", root);
        for (String name : reference.split("/", -1)) {
            target = object(target).get(name);
        }
        return target;
    }

    /** Returns whether a validator can return to a reference without entering a member or item. */
    private boolean isEndless(String reference) {
        var visited = new HashSet<String>();
        var pending = new ArrayDeque<Map<?, ?>>(List.of(object(resolve(reference))));
        while (!pending.isEmpty()) {
            budget.charge(STEP_BYTES);
            Map<?, ?> schema = pending.remove();
            if (schema.get("$ref") instanceof String next && visited.add(next)) {
                pending.add(object(resolve(next)));
            }
            for (String keyword : List.of("anyOf", "oneOf", "allOf")) {
                list(schema.get(keyword)).forEach(branch -> pending.add(object(branch)));
            }
        }
        return visited.contains(reference);
    }

    private void convertItems(Map<?, ?> source, Map<String, Object> result, int depth) {
        if (!source.containsKey("items") && !source.containsKey("prefixItems")) {
            return;
        }
        List<Map<String, Object>> prefix = convertAll(list(source.get("prefixItems")), depth);
        Map<String, Object> rest = convert(source.get("items"), depth);
        if (!prefix.isEmpty()) {
            result.put("prefixItems", prefix);
            budget.charge(DecodeBudget.sizeOf(prefix));
        }
        if (rest.equals(NONE)) {
            result.putIfAbsent("maxItems", prefix.size());
        }
        // Draft 7 applies this keyword to the prefix too.
        result.put(
                "items",
                rest.equals(ANY) ? ANY : anyOf(Stream.concat(prefix.stream(), Stream.of(rest))));
    }

    private Members members(Map<?, ?> source, int depth) {
        var properties = new LinkedHashMap<String, Map<String, Object>>();
        for (Map.Entry<?, ?> property : object(source.get("properties")).entrySet()) {
            String name = String.valueOf(property.getKey());
            budget.chargeEntry(name);
            properties.put(
                    name,
                    !isInput && INHERITED.contains(name)
                            ? ANY
                            : convert(property.getValue(), depth));
        }
        List<String> required = list(source.get("required")).stream().map(String::valueOf).toList();
        required.forEach(budget::chargeValue);
        // Clients would take these members for additional ones.
        boolean isOpen =
                source.containsKey("patternProperties") || properties.containsKey("__proto__");
        return new Members(
                properties,
                new LinkedHashSet<>(required),
                isOpen ? ANY : convert(source.get("additionalProperties"), depth));
    }

    /**
     * Merges the members of an object's schema with those behind its references and combinators.
     *
     * @param levels how many nested references and combinators to follow
     * @param depth that of the members' schemas
     * @throws DecodeLimitException if the budget is exceeded
     */
    Members flatten(@Nullable Object schema, int levels, int depth) {
        budget.charge(STEP_BYTES);
        Map<?, ?> source = object(schema);
        var parts = new ArrayList<>(List.of(members(source, depth)));
        if (levels == 0) {
            return parts.getFirst();
        }
        if (source.get("$ref") instanceof String reference && !isEndless(reference)) {
            parts.add(flatten(resolve(reference), levels - 1, depth));
        }
        list(source.get("allOf")).forEach(part -> parts.add(flatten(part, levels - 1, depth)));
        // A conditional subschema is one variant, and any object is another.
        var conditional =
                new ArrayList<@Nullable Object>(object(source.get("dependentSchemas")).values());
        Collections.addAll(conditional, source.get("then"), source.get("else"), ANY);
        for (List<?> union :
                List.of(list(source.get("anyOf")), list(source.get("oneOf")), conditional)) {
            List<Members> variants =
                    union.stream()
                            .filter(PortableSchema::allowsObject)
                            .map(
                                    variant ->
                                            object(variant).isEmpty()
                                                    ? Members.OPEN
                                                    : flatten(variant, levels - 1, depth))
                            .toList();
            parts.add(Members.union(variants, budget));
        }
        return Members.intersection(parts);
    }

    private static boolean allowsObject(@Nullable Object schema) {
        List<?> types = types(object(schema));
        return !Boolean.FALSE.equals(schema) && (types.isEmpty() || types.contains("object"));
    }

    static Map<String, Object> anyOf(Stream<Map<String, Object>> schemas) {
        return combine("anyOf", schemas, NONE);
    }

    static Map<String, Object> allOf(Stream<Map<String, Object>> schemas) {
        return combine("allOf", schemas, ANY);
    }

    private static Map<String, Object> combine(
            String keyword, Stream<Map<String, Object>> schemas, Map<String, Object> neutral) {
        List<Map<String, Object>> parts =
                schemas.filter(schema -> !schema.equals(neutral)).distinct().toList();
        return switch (parts.size()) {
            case 0 -> neutral;
            case 1 -> parts.getFirst();
            default -> parts.size() > MAX_BRANCHES ? ANY : Map.of(keyword, parts);
        };
    }
}
