package io.patchbay.jsonschema;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.json.JsonPointer;
import io.patchbay.jsonschema.Subschema.Use;
import io.patchbay.wamp.format.DecodeBudget;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;

/**
 * The subschemas of a schema and of the shared definitions that it reaches, with their references
 * resolved. Nothing recurses along references, whose chains can be long. Not thread-safe.
 */
final class SchemaGraph {
    private static final URI DEFAULT_BASE = URI.create("https://schema.invalid/");
    private static final String SHARED_LOCATION = "document#/$defs";
    private static final List<String> REFERENCES = List.of("$ref", "$dynamicRef", "$recursiveRef");

    /** Keywords that always apply their subschemas to the same value. */
    private static final Set<String> IN_PLACE =
            Set.of("$ref", "allOf", "anyOf", "oneOf", "not", "if");

    private final Map<String, ?> shared;
    private final Map<String, String> sharedNamesById = new HashMap<>();
    private final Map<String, Subschema> byLocation = new LinkedHashMap<>();

    /** Has lists, because TypeBox repeats a named schema wherever it is used. */
    private final Map<String, List<Subschema>> byId = new HashMap<>();

    private final Queue<Subschema> unresolved = new ArrayDeque<>();
    private final SchemaBudget budget =
            new SchemaBudget("the paths and IDs of its parts", DecodeBudget.DEFAULT_LIMIT_BYTES);
    private final Subschema root;

    SchemaGraph(Object schema, Map<String, ?> shared) {
        this.shared = shared;
        shared.forEach(
                (name, definition) -> {
                    if (definition instanceof Map<?, ?> keywords
                            && keywords.get("$id") instanceof String id) {
                        sharedNamesById.putIfAbsent(absolute(DEFAULT_BASE, id), name);
                    }
                });
        root = add("#", schema, null);
        while (!unresolved.isEmpty()) {
            resolveReference(unresolved.remove());
        }
        rejectCycles();
        rejectDynamicScope("$dynamicRef", "$dynamicAnchor");
        rejectDynamicScope("$recursiveRef", "$recursiveAnchor");
    }

    Subschema root() {
        return root;
    }

    Collection<Subschema> subschemas() {
        return byLocation.values();
    }

    boolean has(String keyword) {
        return subschemas().stream().anyMatch(schema -> schema.has(keyword));
    }

    Subschema at(String location) {
        return Objects.requireNonNull(byLocation.get(location));
    }

    private Subschema add(String location, Object source, @Nullable Subschema parent) {
        Subschema known = byLocation.get(location);
        if (known != null) {
            return known;
        }
        if (parent == null) {
            budget.charge(pathLengths(source, 0), location);
        }
        var schema =
                new Subschema(
                        location, source, parent, parent == null ? DEFAULT_BASE : parent.base);
        schema.rejectIgnoredAssertions();
        byLocation.put(location, schema);
        unresolved.add(schema);
        identify(schema);
        schema.mapSubschemas(
                (keyword, at, child) -> add(at, child, schema).uses.add(new Use(schema, keyword)));
        return schema;
    }

    /** Returns the total length of the pointers in a value, which repeat all enclosing keys. */
    private static long pathLengths(@Nullable Object value, long length) {
        long total = length;
        if (value instanceof Map<?, ?> members) {
            for (Map.Entry<?, ?> member : members.entrySet()) {
                int step = 1 + String.valueOf(member.getKey()).length();
                total += pathLengths(member.getValue(), length + step);
            }
        } else if (value instanceof Collection<?> items) {
            for (Object item : items) {
                total += pathLengths(item, length + 2);
            }
        }
        return total;
    }

    private void identify(Subschema schema) {
        var ids = new ArrayList<String>();
        boolean ignoresId =
                schema.parent != null
                        && schema.has("$ref")
                        && schema.dialect.ignoresSiblingsOfReference();
        if (!ignoresId && schema.keywords.get(schema.dialect.idKeyword()) instanceof String id) {
            ids.add(absolute(schema.base, id));
            if (!withoutFragment(id).isEmpty()) {
                schema.base = resolve(schema.base, id);
                schema.resource = schema;
            }
        }
        for (String keyword : List.of("$anchor", "$dynamicAnchor")) {
            if (schema.keywords.get(keyword) instanceof String anchor) {
                ids.add(schema.base + "#" + anchor);
            }
        }
        for (String each : ids) {
            budget.charge(3L * each.length(), schema.location); // a URI has two more copies
            byId.computeIfAbsent(each, unused -> new ArrayList<>()).add(schema);
        }
    }

    private void resolveReference(Subschema schema) {
        for (String keyword : REFERENCES) {
            if (!schema.has(keyword)) {
                continue;
            }
            if (schema.target != null) {
                throw schema.invalid(keyword, "it is the second reference here; use allOf");
            }
            Object value = schema.keywords.get(keyword);
            Subschema target = value instanceof String reference ? find(reference, schema) : null;
            if (target == null) {
                throw schema.invalid(
                        keyword, "'" + value + "' cannot be resolved within the document");
            }
            budget.charge(target.location.length(), schema.location);
            schema.target = target;
            target.uses.add(new Use(schema, "$ref"));
        }
    }

    private @Nullable Subschema find(String reference, Subschema from) {
        String uri = withoutFragment(reference);
        String fragment = fragment(reference);
        Subschema resource = uri.isEmpty() ? from.resource : findById(uri, from);
        if (fragment.isEmpty()) {
            return resource;
        }
        Subschema found = null;
        if (resource != null && fragment.startsWith("/")) {
            List<String> path = List.of(fragment.substring(1).split("/", -1));
            found = follow(resource, path);
            if (found == null && uri.isEmpty()) {
                found = findInDocument(path);
            }
        }
        return found != null ? found : findById(reference, from);
    }

    private @Nullable Subschema findInDocument(List<String> path) {
        Subschema own = follow(at("#"), path);
        if (own != null || path.size() < 2 || !path.getFirst().equals("$defs")) {
            return own;
        }
        Subschema definition = addShared(unescape(path.get(1)));
        return definition == null ? null : follow(definition, path.subList(2, path.size()));
    }

    private @Nullable Subschema addShared(String name) {
        Object source = shared.get(name);
        return source != null && Subschema.isSchema(source)
                ? add(JsonPointer.member(SHARED_LOCATION, name), source, null)
                : null;
    }

    private @Nullable Subschema findById(String reference, Subschema from) {
        String id = absolute(from.base, reference);
        for (Subschema outer = from; outer != null; outer = outer.parent) {
            if (id.equals(outer.base + "#")) {
                return outer.resource;
            }
        }
        List<Subschema> candidates = byId.get(id);
        if (candidates == null) {
            String name = sharedNamesById.get(id);
            return name == null ? null : addShared(name);
        }
        while (candidates.size() > 1) {
            if (!candidates.removeLast().source.equals(candidates.getFirst().source)) {
                throw from.invalid("$ref", "different schemas have the ID '" + reference + "'");
            }
        }
        return candidates.getFirst();
    }

    /** Follows a JSON Pointer, which may lead into an unknown keyword. */
    private @Nullable Subschema follow(Subschema start, List<String> path) {
        Subschema parent = start;
        String location = start.location;
        Object value = start.source;
        for (String step : path) {
            String name = unescape(step);
            value =
                    switch (value) {
                        case Map<?, ?> members -> members.get(name);
                        case List<?> items
                                when name.matches("0|[1-9]\\d{0,8}")
                                        && Integer.parseInt(name) < items.size() ->
                                items.get(Integer.parseInt(name));
                        default -> null;
                    };
            if (value == null) {
                return null;
            }
            parent = byLocation.getOrDefault(location, parent);
            location = JsonPointer.member(location, name);
        }
        return Subschema.isSchema(value) ? add(location, value, parent) : null;
    }

    /**
     * Removes the schemas that apply no others in place, until only cycles and their users remain.
     */
    private void rejectCycles() {
        var remaining = new HashMap<Subschema, Integer>();
        subschemas()
                .forEach(
                        schema ->
                                inPlaceUsers(schema)
                                        .forEach(user -> remaining.merge(user, 1, Integer::sum)));
        var finite = new ArrayDeque<>(subschemas());
        finite.removeIf(remaining::containsKey);
        while (!finite.isEmpty()) {
            for (Subschema user : inPlaceUsers(finite.remove())) {
                remaining.merge(user, -1, Integer::sum);
                if (remaining.remove(user, 0)) {
                    finite.add(user);
                }
            }
        }
        for (Subschema schema : subschemas()) {
            if (remaining.containsKey(schema.target)) {
                throw schema.invalid("$ref", "the reference is circular");
            }
        }
    }

    private static List<Subschema> inPlaceUsers(Subschema schema) {
        return schema.uses.stream()
                .filter(use -> IN_PLACE.contains(use.keyword()))
                .map(Use::schema)
                .toList();
    }

    /** A dynamic reference is an ordinary one, unless several schemas have its anchor. */
    private void rejectDynamicScope(String reference, String anchor) {
        var counts = new HashMap<Object, Integer>();
        for (Subschema schema : subschemas()) {
            Object name = schema.keywords.get(anchor);
            if (name != null && !name.equals(false)) {
                counts.merge(name, 1, Integer::sum);
            }
        }
        for (Subschema schema : subschemas()) {
            if (schema.has(reference)
                    && schema.target != null
                    && counts.getOrDefault(schema.target.keywords.get(anchor), 0) > 1) {
                throw schema.invalid(reference, "several possible targets are not supported");
            }
        }
    }

    private static String absolute(URI base, String reference) {
        return resolve(base, reference) + "#" + fragment(reference);
    }

    private static URI resolve(URI base, String reference) {
        String uri = withoutFragment(reference);
        try {
            return uri.isEmpty() ? base : base.resolve(uri);
        } catch (IllegalArgumentException e) {
            // Generators use the names of types, such as Page<Item>, without escaping them.
            return base.resolve(URLEncoder.encode(uri, UTF_8));
        }
    }

    private static String withoutFragment(String reference) {
        return reference.split("#", 2)[0];
    }

    private static String fragment(String reference) {
        String fragment = reference.contains("#") ? reference.split("#", 2)[1] : "";
        try {
            return URLDecoder.decode(fragment.replace("+", "%2B"), UTF_8);
        } catch (IllegalArgumentException e) {
            return fragment; // a name with an unescaped percent sign
        }
    }

    private static String unescape(String step) {
        return step.replace("~1", "/").replace("~0", "~");
    }
}
