package io.patchbay.gateway.rest.openapi;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.gateway.rest.spec.ApiCompiler;
import io.patchbay.json.JsonPointer;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Converts an OpenAPI document to an API specification.
 *
 * <p>Each operation needs either {@code x-wamp-procedure}, a procedure that receives the path
 * parameters followed by the body, or {@code x-wamp-operation}, a complete operation in
 * specification format. {@code x-wamp-api}, {@code x-wamp-version} and, in a path, {@code
 * x-wamp-path} supply the fields of the corresponding scope. The OpenAPI {@code security}
 * requirements apply unless an extension defines its own.
 */
public final class OpenApiImporter {
    private static final Pattern PATH_PARAMETER = Pattern.compile("\\{([^}/]+)}");
    private static final String PROCEDURE = "x-wamp-procedure";
    private static final String OPERATION = "x-wamp-operation";
    private static final String SECURITY = "security";

    private final Map<?, ?> document;
    private final Map<?, ?> components;
    private final SecurityImporter securityImporter;

    /**
     * @param document the result of {@code Json.read}, with an {@code openapi} field
     */
    public OpenApiImporter(Map<?, ?> document) {
        this.document = document;
        this.components = object(document.get("components"));
        this.securityImporter = new SecurityImporter(object(components.get("securitySchemes")));
    }

    /**
     * Returns the specification. Missing fields are reported later, when it is compiled.
     *
     * @throws ConfigException if the document has an unsupported security requirement
     */
    public Map<String, Object> specification() {
        Map<?, ?> info = object(document.get("info"));
        var specification = copy(document.get("x-wamp-api"));
        specification.putIfAbsent("name", String.valueOf(info.get("title")));
        var version = copy(document.get("x-wamp-version"));
        version.put("base_path", basePath());
        version.put("info", info);
        boolean isSecured = isSecured(specification) || isSecured(version);
        version.put("paths", paths(isSecured));
        specification.put("versions", Map.of(String.valueOf(info.get("version")), version));
        return specification;
    }

    /** Returns the path of the first server URL. */
    private String basePath() {
        if (document.get("servers") instanceof List<?> servers && !servers.isEmpty()) {
            String url = String.valueOf(object(servers.getFirst()).get("url"));
            String path = url.replaceFirst("^https?://[^/]*", "");
            return path.startsWith("/") ? path : "/" + path;
        }
        return "/";
    }

    private Map<String, Object> paths(boolean isSecured) {
        var paths = new LinkedHashMap<String, Object>();
        for (Map.Entry<?, ?> path : object(document.get("paths")).entrySet()) {
            String template = String.valueOf(path.getKey());
            paths.put(pattern(template), path(template, object(path.getValue()), isSecured));
        }
        return paths;
    }

    /** Returns whether a scope defines {@code security}, directly or in its defaults. */
    private static boolean isSecured(Map<?, ?> scope) {
        return scope.containsKey(SECURITY) || object(scope.get("defaults")).containsKey(SECURITY);
    }

    private static String pattern(String template) {
        return PATH_PARAMETER.matcher(template).replaceAll(":$1");
    }

    private Map<String, Object> path(String template, Map<?, ?> item, boolean isSecured) {
        var path = copy(item.get("x-wamp-path"));
        boolean isPathSecured = isSecured || isSecured(path);
        for (String method : ApiCompiler.METHODS) {
            Map<?, ?> operation = object(item.get(method));
            if (operation.containsKey(PROCEDURE) || operation.containsKey(OPERATION)) {
                Map<String, Object> converted = operation(template, operation);
                if (!isPathSecured && !isSecured(converted)) {
                    String pointer = JsonPointer.member("/paths", template) + "/" + method;
                    applySecurity(converted, operation, pointer);
                }
                path.put(method, converted);
                path.putIfAbsent("summary", String.valueOf(operation.get("summary")));
            }
        }
        return path;
    }

    private void applySecurity(Map<String, Object> converted, Map<?, ?> operation, String pointer) {
        boolean hasOwnSecurity = operation.containsKey(SECURITY);
        if (hasOwnSecurity || document.containsKey(SECURITY)) {
            Object requirements = hasOwnSecurity ? operation.get(SECURITY) : document.get(SECURITY);
            String securityPointer = (hasOwnSecurity ? pointer : "") + "/" + SECURITY;
            converted.put(SECURITY, securityImporter.convert(requirements, securityPointer));
        }
    }

    private Map<String, Object> operation(String template, Map<?, ?> definition) {
        if (definition.containsKey(OPERATION)) {
            return copy(definition.get(OPERATION));
        }
        var args = new ArrayList<String>();
        Matcher parameter = PATH_PARAMETER.matcher(template);
        while (parameter.find()) {
            args.add("{{request.bindings." + parameter.group(1) + "}}");
        }
        if (definition.containsKey("requestBody")) {
            args.add("{{request.body}}");
        }
        var operation = new LinkedHashMap<String, Object>();
        String procedure = String.valueOf(definition.get(PROCEDURE));
        operation.put("action", Map.of("type", "wamp_call", "procedure", procedure, "args", args));
        operation.put(
                "response", Map.of("on_result", Map.of("body", "{{action.result.args |> head}}")));
        Object schema = schema(definition);
        if (schema != null) {
            operation.put("request_schema", schema);
        }
        return operation;
    }

    /** Returns the schema of the JSON request body, or {@code null} if there is none. */
    private @Nullable Object schema(Map<?, ?> operation) {
        Map<?, ?> body = object(operation.get("requestBody"));
        if (body.get("$ref") instanceof String reference) {
            String name = reference.substring(reference.lastIndexOf('/') + 1);
            body = object(object(components.get("requestBodies")).get(name));
        }
        Object json = object(body.get("content")).get("application/json");
        Map<?, ?> schema = object(object(json).get("schema"));
        return schema.isEmpty()
                ? null
                : new SchemaImporter(object(components.get("schemas"))).importSchema(schema);
    }

    private static Map<?, ?> object(@Nullable Object value) {
        return value instanceof Map<?, ?> map ? map : Map.of();
    }

    private static Map<String, Object> copy(@Nullable Object value) {
        return ConfigReader.of("", object(value)).asMap();
    }
}
