package io.patchbay.mcp;

import static io.patchbay.mcp.PortableSchema.ANY;
import static io.patchbay.mcp.PortableSchema.NONE;
import static io.patchbay.mcp.PortableSchema.allOf;
import static io.patchbay.mcp.PortableSchema.anyOf;

import io.patchbay.wamp.format.DecodeBudget;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What a {@link PortableSchema} says about the members of an object.
 *
 * @param additional the schema of the members that are not among the properties
 */
record Members(
        Map<String, Map<String, Object>> properties,
        Set<String> required,
        Map<String, Object> additional) {
    static final Members OPEN = new Members(Map.of(), Set.of(), ANY);

    /** Allows at least the objects that all parts allow. */
    static Members intersection(List<Members> parts) {
        var declared = new LinkedHashMap<String, List<Map<String, Object>>>();
        var required = new LinkedHashSet<String>();
        for (Members part : parts) {
            part.properties.forEach(
                    (name, schema) ->
                            declared.computeIfAbsent(name, key -> new ArrayList<>()).add(schema));
            required.addAll(part.required);
        }
        var properties = new LinkedHashMap<String, Map<String, Object>>();
        declared.forEach((name, schemas) -> properties.put(name, allOf(schemas.stream())));
        return new Members(properties, required, allOf(parts.stream().map(Members::additional)));
    }

    /** Allows at least the objects that one variant allows, and any object if there is none. */
    static Members union(List<Members> variants, DecodeBudget budget) {
        if (variants.isEmpty()) {
            return OPEN;
        }
        var names = new LinkedHashSet<String>();
        var required = new LinkedHashSet<>(variants.getFirst().required);
        for (Members variant : variants) {
            names.addAll(variant.properties.keySet());
            required.retainAll(variant.required);
        }
        Map<String, Object> additional = anyOf(variants.stream().map(Members::additional));
        budget.charge(names.size() * (variants.size() + DecodeBudget.sizeOf(additional)));
        var properties = new LinkedHashMap<String, Map<String, Object>>();
        names.forEach(
                name ->
                        properties.put(
                                name,
                                anyOf(
                                        variants.stream()
                                                .map(
                                                        variant ->
                                                                variant.properties.getOrDefault(
                                                                        name,
                                                                        variant.additional)))));
        return new Members(properties, required, additional);
    }

    /** Adds a member, as an alternative to one of the same name. */
    Members with(String name, Map<String, Object> schema, boolean isRequired) {
        var result =
                new Members(
                        new LinkedHashMap<>(properties), new LinkedHashSet<>(required), additional);
        result.properties.merge(name, schema, (known, added) -> anyOf(Stream.of(known, added)));
        if (isRequired) {
            result.required.add(name);
        }
        return result;
    }

    void addTo(Map<String, Object> schema) {
        if (!properties.isEmpty()) {
            schema.put("properties", properties);
        }
        if (!required.isEmpty()) {
            schema.put("required", List.copyOf(required));
        }
        if (!additional.equals(ANY)) {
            schema.put("additionalProperties", additional.equals(NONE) ? false : additional);
        }
    }
}
