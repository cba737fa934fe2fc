package io.patchbay.gateway.rest.openapi;

import static io.patchbay.json.JsonValues.asArray;
import static io.patchbay.json.JsonValues.asObject;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Converts OpenAPI operations to procedure calls. Not thread-safe. */
final class OperationImporter {
    private static final Pattern DECODED_TYPE =
            Pattern.compile(
                    "application/((.+\\+)?json|msgpack|cbor|x-www-form-urlencoded)|multipart/form-data");

    /** OpenAPI requires header parameters with these names to be ignored. */
    private static final Set<String> RESERVED_HEADERS =
            Set.of("accept", "content-type", "authorization");

    private final OpenApiDocument document;
    private final SchemaImporter requestSchemas;
    private final SchemaImporter responseSchemas;

    OperationImporter(
            OpenApiDocument document,
            SchemaImporter requestSchemas,
            SchemaImporter responseSchemas) {
        this.document = document;
        this.requestSchemas = requestSchemas;
        this.responseSchemas = responseSchemas;
    }

    /**
     * @param template the path of the operation
     * @param served the equivalent path under which it is served
     */
    Map<String, Object> convert(
            PathTemplate template,
            PathTemplate served,
            Map<?, ?> item,
            Map<?, ?> definition,
            String pointer) {
        var args = new ArrayList<String>();
        var bindings = new HashMap<String, String>();
        Iterator<String> declaredNames = template.parameterNames().iterator();
        for (String binding : served.bindingNames()) {
            args.add("{{request.bindings." + binding + "}}");
            bindings.put(declaredNames.next(), binding);
        }
        var operation = new LinkedHashMap<String, Object>();
        operation.put("parameters", parameters(item, definition, bindings, pointer));
        if (definition.containsKey("requestBody")) {
            args.add("{{request.body}}");
            addBody(
                    operation,
                    document.resolve(definition.get("requestBody")),
                    pointer + "/requestBody",
                    definition.get("operationId") instanceof String id ? id + ".body" : "body");
        }
        String procedure = String.valueOf(definition.get("x-wamp-procedure"));
        var action =
                new LinkedHashMap<String, Object>(
                        Map.of("type", "wamp_call", "procedure", procedure, "args", args));
        if (asArray(operation.get("parameters")).stream()
                .anyMatch(each -> !"path".equals(asObject(each).get("in")))) {
            action.put("kwargs", "{{request.parameters}}");
        }
        operation.put("action", action);
        var info = new LinkedHashMap<String, Object>();
        for (String name : List.of("operationId", "summary", "description", "tags", "deprecated")) {
            if (definition.get(name) != null) {
                info.put(name, definition.get(name));
            }
        }
        operation.put("info", info);
        addResponse(operation, info, definition, pointer);
        return operation;
    }

    private List<Object> parameters(
            Map<?, ?> item, Map<?, ?> definition, Map<String, String> bindings, String pointer) {
        var byLocation = new LinkedHashMap<String, Map<?, ?>>();
        Stream.concat(
                        asArray(item.get("parameters")).stream(),
                        asArray(definition.get("parameters")).stream())
                .map(document::resolve)
                .forEach(each -> byLocation.put(each.get("in") + " " + each.get("name"), each));
        var parameters = new ArrayList<Object>();
        for (Map<?, ?> source : byLocation.values()) {
            String name = String.valueOf(source.get("name"));
            if ("header".equals(source.get("in"))
                    && RESERVED_HEADERS.contains(name.toLowerCase(Locale.ROOT))) {
                document.warn(
                        pointer,
                        "the header parameter '" + name + "' is ignored, as OpenAPI requires");
                continue;
            }
            String servedName = "path".equals(source.get("in")) ? bindings.get(name) : name;
            if (servedName == null) {
                document.warn(pointer, "the path parameter '" + name + "' is not in the path");
                continue;
            }
            var parameter = new LinkedHashMap<String, Object>();
            parameter.put("name", servedName);
            for (String field : List.of("in", "required", "style", "explode")) {
                if (source.get(field) != null) {
                    parameter.put(field, source.get(field));
                }
            }
            Object schema = source.get("schema");
            for (Map.Entry<?, ?> content : asObject(source.get("content")).entrySet()) {
                schema = asObject(content.getValue()).get("schema");
                parameter.put("json", String.valueOf(content.getKey()).contains("json"));
            }
            parameter.put("schema", requestSchemas.defineIfReferencing(asObject(schema), name));
            parameters.add(parameter);
        }
        return parameters;
    }

    private static boolean isDecoded(Object type) {
        return DECODED_TYPE.matcher(String.valueOf(type).split(";", -1)[0].strip()).matches();
    }

    /**
     * An operation has one body schema, so it accepts only the media types that have this schema.
     */
    private void addBody(
            Map<String, Object> operation, Map<?, ?> body, String pointer, String schemaName) {
        Map<?, ?> content = asObject(body.get("content"));
        Object schema =
                content.entrySet().stream()
                        .filter(type -> isDecoded(type.getKey()))
                        .sorted(
                                Comparator.comparing(
                                        type -> !String.valueOf(type.getKey()).contains("json")))
                        .map(type -> asObject(asObject(type.getValue()).get("schema")))
                        .filter(each -> !each.isEmpty())
                        .findFirst()
                        .orElse(null);
        var accepts = new ArrayList<Object>();
        for (Map.Entry<?, ?> type : content.entrySet()) {
            Map<?, ?> media = asObject(type.getValue());
            if (schema != null
                    && !(isDecoded(type.getKey()) && schema.equals(media.get("schema")))) {
                document.warn(
                        pointer,
                        type.getKey()
                                + " gets 415, because it cannot be validated with the schema of the other types");
                continue;
            }
            accepts.add(type.getKey());
            if (schema == null
                    && !Set.of("type", "format", "description")
                            .containsAll(asObject(media.get("schema")).keySet())) {
                document.warn(
                        pointer, type.getKey() + " is passed as text or binary without validation");
            }
            if (media.containsKey("encoding")) {
                document.warn(pointer, "the encoding of " + type.getKey() + " is ignored");
            }
        }
        if (!accepts.isEmpty()) {
            operation.put("accepts", accepts);
        }
        operation.put("body_required", Boolean.TRUE.equals(body.get("required")));
        if (schema != null) {
            // Unlike request_schema, a named schema is not searched for expressions.
            operation.put("request_schema", requestSchemas.define(asObject(schema), schemaName));
        }
    }

    private void addResponse(
            Map<String, Object> operation,
            Map<String, Object> info,
            Map<?, ?> definition,
            String pointer) {
        Map<String, Object> responses = responses(definition);
        if (!responses.isEmpty()) {
            info.put("responses", responses);
        }
        var result = new LinkedHashMap<String, Object>();
        result.put("body", "{{action.result.args |> head}}");
        String status =
                responses.keySet().stream()
                        .filter(code -> code.matches("2[0-9]{2}"))
                        .sorted()
                        .findFirst()
                        .orElse("200");
        if (!status.equals("200")) {
            result.put("status_code", Long.parseLong(status));
        }
        if (status.equals("204")) {
            result.remove("body");
        }
        var provides = new ArrayList<Object>();
        Set<?> types = asObject(asObject(responses.get(status)).get("content")).keySet();
        types.stream().filter(OperationImporter::isDecoded).forEach(provides::add);
        if (provides.isEmpty()) {
            provides.addAll(types); // the callee must return text or binary
        } else if (provides.size() < types.size()) {
            document.warn(pointer, "responses are only available as " + provides);
        }
        if (!provides.isEmpty()) {
            operation.put("provides", provides);
        }
        if (!asObject(
                        document.resolve(asObject(definition.get("responses")).get(status))
                                .get("headers"))
                .isEmpty()) {
            document.warn(pointer, "the declared response headers are not sent");
        }
        operation.put("response", Map.of("on_result", result));
    }

    /** Returns the descriptions and schemas of the responses, for the exported document. */
    Map<String, Object> responses(Map<?, ?> definition) {
        var responses = new LinkedHashMap<String, Object>();
        for (Map.Entry<?, ?> entry : asObject(definition.get("responses")).entrySet()) {
            String status = String.valueOf(entry.getKey());
            if (status.startsWith("2")) {
                Map<?, ?> response = document.resolve(entry.getValue());
                var content = new LinkedHashMap<Object, Object>();
                for (Map.Entry<?, ?> media : asObject(response.get("content")).entrySet()) {
                    Map<?, ?> schema = asObject(asObject(media.getValue()).get("schema"));
                    content.put(media.getKey(), Map.of("schema", responseSchemas.convert(schema)));
                }
                Object description =
                        response.get("description") instanceof String text ? text : "Success";
                responses.put(status, Map.of("description", description, "content", content));
            }
        }
        return responses;
    }
}
