package io.patchbay.reference;

import static io.patchbay.reference.ReferenceEntry.code;
import static io.patchbay.reference.ReferenceEntry.codeList;
import static io.patchbay.reference.ReferenceEntry.row;
import static io.patchbay.reference.ReferenceEntry.tableHeader;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.stream.Collectors;

/**
 * Generates the admin API reference from the OpenAPI document. The ID of an operation is its
 * procedure, or its path if it has none.
 */
final class AdminApiReference {
    private static final String HEADER = tableHeader("Request", "Description", "Input", "Response");

    private AdminApiReference() {}

    static List<ReferenceEntry> entries() throws ReflectiveOperationException {
        Class<?> generator = Class.forName("io.patchbay.management.rest.api.AdminOpenApi");
        Class<?> table = Class.forName("io.patchbay.management.rest.api.AdminRoutes");
        var constructor = table.getDeclaredConstructor(List.class);
        constructor.setAccessible(true);
        Object routes = constructor.newInstance(DeclaredOperations.ALL);
        var method = generator.getDeclaredMethod("document", table);
        method.setAccessible(true);
        JsonNode document = new ObjectMapper().valueToTree(method.invoke(null, routes));
        var entries = new ArrayList<ReferenceEntry>();
        for (var path : document.get("paths").properties()) {
            for (var verb : path.getValue().properties()) {
                entries.add(operation(verb.getKey(), path.getKey(), verb.getValue()));
            }
        }
        document.at("/components/schemas").properties().stream()
                .sorted(Map.Entry.comparingByKey())
                .map(
                        schema ->
                                "### %s object\n\n%s"
                                        .formatted(schema.getKey(), schema(schema.getValue())))
                .forEach(section -> entries.add(new ReferenceEntry("schemas", "", section)));
        return entries;
    }

    private static ReferenceEntry operation(String method, String path, JsonNode operation) {
        String procedure = operation.path("x-wamp-procedure").asText();
        var input = new ArrayList<String>();
        operation
                .at("/requestBody/content")
                .properties()
                .forEach(
                        body ->
                                input.add(
                                        body.getKey().equals("application/json")
                                                ? type(body.getValue().get("schema"))
                                                : code(body.getKey())));
        for (JsonNode parameter : operation.path("parameters")) {
            if (parameter.get("in").asText().equals("query")) {
                input.add(code("?" + parameter.get("name").asText()));
            }
        }
        String response =
                operation.get("responses").properties().stream()
                        .filter(status -> !status.getKey().equals("default"))
                        .map(
                                status ->
                                        status.getKey()
                                                + " "
                                                + type(
                                                        status.getValue()
                                                                .at(
                                                                        "/content/application~1json/schema")))
                        .collect(Collectors.joining(", "));
        String row =
                row(
                        code(method.toUpperCase(Locale.ROOT) + " " + path),
                        operation.get("summary").asText()
                                + (procedure.isEmpty() ? "" : " (`" + procedure + "`)"),
                        String.join(", ", input),
                        response.strip());
        return new ReferenceEntry(procedure.isEmpty() ? path : procedure, HEADER, row);
    }

    private static String schema(JsonNode schema) {
        var text = new StringBuilder();
        if (schema.has("description")) {
            text.append(schema.get("description").asText().replaceFirst("\\.?$", ".\n\n"));
        }
        if (schema.has("$ref")) {
            text.append("All fields of ").append(type(schema)).append(", and:\n\n");
        }
        schema.path("allOf").forEach(part -> text.append(schema(part)));
        if (schema.has("properties")) {
            boolean hasNotes =
                    schema.get("properties").valueStream().anyMatch(it -> !notes(it).isEmpty());
            text.append(hasNotes ? fieldTable(schema) : fieldList(schema)).append('\n');
        }
        return text.toString();
    }

    private static String fieldTable(JsonNode schema) {
        var table = new StringBuilder(tableHeader("Field", "Type", "Notes"));
        for (var field : schema.get("properties").properties()) {
            String required = isRequired(schema, field.getKey()) ? "Required. " : "";
            String notes = (required + notes(field.getValue())).strip();
            table.append(row(code(field.getKey()), type(field.getValue()), notes));
        }
        return table.toString();
    }

    /** Lists the fields of an object whose table would have no notes except "Required". */
    private static String fieldList(JsonNode schema) {
        var required = new StringJoiner(", ", "- Required: ", "\n").setEmptyValue("");
        var optional = new StringJoiner(", ", "- Optional: ", "\n").setEmptyValue("");
        for (var field : schema.get("properties").properties()) {
            StringJoiner list = isRequired(schema, field.getKey()) ? required : optional;
            list.add(code(field.getKey()) + " (" + type(field.getValue()) + ")");
        }
        return required.toString() + optional;
    }

    private static boolean isRequired(JsonNode schema, String field) {
        return schema.path("required").valueStream().anyMatch(name -> name.asText().equals(field));
    }

    private static String notes(JsonNode field) {
        String notes =
                (field.path("readOnly").asBoolean() ? "Read-only. " : "")
                        + (field.path("writeOnly").asBoolean() ? "Write-only. " : "");
        return (notes + field.path("description").asText()).strip();
    }

    static String type(JsonNode schema) {
        JsonNode alternatives = schema.has("oneOf") ? schema.get("oneOf") : schema.path("anyOf");
        JsonNode type = schema.path("type");
        if (schema.has("$ref")) {
            String name = schema.get("$ref").asText().replaceFirst(".*/", "");
            return "[%s](#%s-object)".formatted(name, name.toLowerCase(Locale.ROOT));
        } else if (!alternatives.isEmpty()) {
            return alternatives
                    .valueStream()
                    .map(AdminApiReference::type)
                    .collect(Collectors.joining(" or "));
        } else if (schema.has("enum")) {
            return codeList(schema.get("enum").valueStream().map(JsonNode::asText).toList());
        } else if (schema.has("contentMediaType")) {
            return "binary " + code(schema.get("contentMediaType").asText());
        } else if (schema.has("items")) {
            return "array of " + type(schema.get("items"));
        } else if (schema.has("properties")) {
            return "object with "
                    + codeList(
                            schema.get("properties")
                                    .propertyStream()
                                    .map(Map.Entry::getKey)
                                    .toList());
        } else if (type.isArray()) {
            return type.valueStream().map(JsonNode::asText).collect(Collectors.joining(" or "));
        }
        return type.asText(schema.isMissingNode() ? "" : "any");
    }
}
