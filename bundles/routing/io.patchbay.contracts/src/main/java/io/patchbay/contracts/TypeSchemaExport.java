package io.patchbay.contracts;

import io.patchbay.api.contract.Contract;
import io.patchbay.api.contract.Contract.Kind;
import io.patchbay.api.contract.PayloadSchema;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Exports a catalog as one JSON Schema (draft 7), from which a generator derives a type such as
 * {@code Contracts['procedures']['todo.add']['kwargs']}. Not thread-safe.
 */
final class TypeSchemaExport {
    private final Draft7Converter converter = new Draft7Converter("#/definitions/");

    private TypeSchemaExport() {}

    static Map<String, Object> of(RealmCatalog catalog) {
        return new TypeSchemaExport().export(catalog);
    }

    private Map<String, Object> export(RealmCatalog catalog) {
        var kinds = new LinkedHashMap<String, Object>();
        for (Kind kind : Kind.values()) {
            var contracts = new LinkedHashMap<String, Object>();
            catalog.contracts(kind).forEach(each -> contracts.putIfAbsent(name(each), type(each)));
            kinds.put(kind.wireName() + "s", closedObject(contracts));
        }
        var schema = new LinkedHashMap<String, Object>();
        schema.put(Schemas.DIALECT, "http://json-schema.org/draft-07/schema#");
        schema.put("title", "Contracts");
        schema.putAll(closedObject(kinds));
        schema.put("definitions", converter.definitions());
        return schema;
    }

    /** Returns the URI, with {@code **} after a prefix and {@code *} for each empty component. */
    private static String name(Contract contract) {
        String uri = contract.uri().toString();
        return switch (contract.match()) {
            case EXACT -> uri;
            case PREFIX -> uri + "**";
            case WILDCARD ->
                    Stream.of(uri.split("\\.", -1))
                            .map(component -> component.isEmpty() ? "*" : component)
                            .collect(Collectors.joining("."));
        };
    }

    private Map<String, Object> type(Contract contract) {
        var members = new LinkedHashMap<String, Object>();
        addPayload(members, "", contract.arguments());
        if (contract.kind() == Kind.PROCEDURE) {
            addPayload(members, "result_", contract.result());
        }
        Map<String, Object> type = closedObject(members);
        if (!contract.description().isEmpty()) {
            type.put("description", contract.description());
        }
        return type;
    }

    private void addPayload(Map<String, Object> members, String prefix, PayloadSchema payload) {
        members.put(prefix + "args", converter.convertArgs(payload));
        members.put(prefix + "kwargs", forbidAllKeysIfEmpty(converter.convertKwargs(payload)));
    }

    /**
     * A closed object without properties would become the TypeScript type <code>{}</code>, which
     * accepts any keys. The added pattern changes that type, but not the meaning of the schema.
     */
    private static Object forbidAllKeysIfEmpty(Object schema) {
        var keywords = new LinkedHashMap<Object, Object>(Schemas.object(schema));
        if (Boolean.FALSE.equals(keywords.get("additionalProperties"))
                && Schemas.object(keywords.get("properties")).isEmpty()) {
            keywords.putIfAbsent("patternProperties", Map.of(".*", false));
        }
        return keywords;
    }

    private static Map<String, Object> closedObject(Map<String, Object> members) {
        var schema = new LinkedHashMap<String, Object>();
        schema.put("type", "object");
        schema.put("properties", members);
        schema.put("required", List.copyOf(members.keySet()));
        schema.put("additionalProperties", false);
        return schema;
    }
}
