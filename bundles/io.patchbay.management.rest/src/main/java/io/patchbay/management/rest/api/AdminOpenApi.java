package io.patchbay.management.rest.api;

import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/**
 * Generates the OpenAPI 3.1 document of the admin API from the operation table that also routes its
 * requests.
 */
final class AdminOpenApi {
    static final String PATH = "/openapi.json";

    private static final String DESCRIPTION =
            "Management of realms, users, groups, grants and sources. Each path is also available"
                    + " under /v1.0.";

    private AdminOpenApi() {}

    static Map<String, Object> document() {
        Object info =
                object("title", "Patchbay admin API", "version", "1.0", "description", DESCRIPTION);
        Object problem = json("Error details", reference("schemas", "Problem"));
        Object components =
                object(
                        "securitySchemes", securitySchemes(),
                        "schemas", resource("schemas.json"),
                        "responses", object("Problem", problem));
        return object(
                "openapi",
                "3.1.0",
                "info",
                info,
                "servers",
                List.of(object("url", "/")),
                "security",
                List.of(object("basic", List.of()), object("bearer", List.of())),
                "paths",
                paths(),
                "components",
                components);
    }

    private static Map<String, Object> securitySchemes() {
        return object(
                "basic", object("type", "http", "scheme", "basic"),
                "bearer", object("type", "http", "scheme", "bearer", "bearerFormat", "JWT"),
                "certificate", object("type", "mutualTLS"));
    }

    /**
     * Returns the result type of each procedure: the name of a schema in {@code schemas.json}, that
     * name followed by {@code []} for a list, a JSON Schema, or null if there is no result.
     */
    static Map<?, ?> results() {
        return resource("results.json");
    }

    private static @Nullable Object resultSchema(@Nullable Object type) {
        if (!(type instanceof String name)) {
            return type;
        }
        Object schema = reference("schemas", name.replace("[]", "").replace("?", ""));
        return name.endsWith("[]") ? object("type", "array", "items", schema) : schema;
    }

    private static Map<?, ?> resource(String name) {
        try (InputStream file = AdminOpenApi.class.getResourceAsStream(name)) {
            Object content = Json.read(Objects.requireNonNull(file).readAllBytes());
            return (Map<?, ?>) Objects.requireNonNull(content);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InvalidJsonException e) {
            throw new IllegalStateException(e); // the resource is packaged in this bundle
        }
    }

    private static Map<String, ?> paths() {
        var paths = new LinkedHashMap<String, Map<String, Object>>();
        paths.put("/ping", object("get", publicOperation("Check liveness")));
        paths.put("/ready", object("get", publicOperation("Check readiness")));
        paths.put("/metrics", object("get", publicOperation("Get metrics in Prometheus format")));
        paths.put(PATH, object("get", publicOperation("Get this OpenAPI document")));
        paths.put(GenericCallRequest.PATH, object("post", genericCall()));
        paths.put(BrowserLogin.PATH, browserLogin());
        Map<?, ?> results = results();
        for (AdminOperation operation : AdminOperations.ALL) {
            paths.computeIfAbsent(operation.path().toOpenApiPath(), path -> object())
                    .put(
                            operation.method().toLowerCase(Locale.ROOT),
                            describe(operation, results.get(operation.procedure())));
        }
        return paths;
    }

    /** Describes an operation that requires no authentication. */
    private static Map<String, Object> publicOperation(String summary) {
        Object responses =
                object("default", object("description", "The status code indicates the result"));
        return object("summary", summary, "security", List.of(), "responses", responses);
    }

    private static Map<String, Object> browserLogin() {
        Object logIn =
                object(
                        "summary", "Exchange credentials for a cookie and a CSRF token",
                        "operationId", "post_login",
                        "responses", operationResponses("200", reference("schemas", "Login")));
        Object loggedOut =
                object(
                        "204", object("description", "Success with no content"),
                        "default", reference("responses", "Problem"));
        Object logOut =
                object(
                        "summary",
                        "Revoke the cookie and the CSRF token",
                        "operationId",
                        "delete_login",
                        "parameters",
                        List.of(parameter(BrowserLogin.TOKEN_HEADER, "header", "string")),
                        "responses",
                        loggedOut);
        return object("post", logIn, "delete", logOut);
    }

    private static Map<String, Object> genericCall() {
        return object(
                "summary", "Call any procedure of the master realm",
                "requestBody", body("Call"),
                "responses", operationResponses("200", reference("schemas", "Result")));
    }

    /**
     * @param result the procedure's entry in {@code results.json}, or null if it has no response
     *     body
     */
    private static Map<String, Object> describe(AdminOperation operation, @Nullable Object result) {
        var definition =
                object("summary", operation.summary(), "operationId", operationId(operation));
        List<Object> parameters = parameters(operation);
        if (!parameters.isEmpty()) {
            definition.put("parameters", parameters);
        }
        if (operation.takesDocument()) {
            List<Object> kinds =
                    List.of(
                            reference("schemas", "ApiSpec"),
                            reference("schemas", "OpenApiDocument"));
            Object content =
                    object(
                            "application/json",
                            object("schema", object("anyOf", kinds)),
                            "application/yaml",
                            object("schema", object("type", "string")));
            definition.put("requestBody", object("required", true, "content", content));
        } else if (operation.schema() != null) {
            definition.put("requestBody", body(operation.schema()));
        } else if (operation.takesJar()) {
            Object content = object(ArgumentSource.Jar.MEDIA_TYPE, object());
            definition.put("requestBody", object("required", true, "content", content));
        }
        definition.put("x-wamp-procedure", operation.procedure());
        Map<String, Object> responses =
                operationResponses(String.valueOf(operation.status()), resultSchema(result));
        if (result instanceof String name && name.endsWith("?")) {
            responses.putAll(operationResponses("204", null));
        }
        definition.put("responses", responses);
        return definition;
    }

    /**
     * Derives the ID from the method and path, because several operations may call the same
     * procedure.
     */
    private static String operationId(AdminOperation operation) {
        return operation.method().toLowerCase(Locale.ROOT)
                + operation.path().toOpenApiPath().replaceAll("[{}]", "").replace('/', '_');
    }

    private static List<Object> parameters(AdminOperation operation) {
        var parameters = new ArrayList<Object>();
        for (String name : operation.path().parameterNames()) {
            String type = operation.isId(name) ? "integer" : "string";
            parameters.add(parameter(name, "path", type));
        }
        for (String name : operation.queryParameters()) {
            String type = operation.keywords().getOrDefault(name, "string");
            parameters.add(parameter(name, "query", type));
        }
        return parameters;
    }

    private static Object parameter(String name, String location, String type) {
        boolean isRequired = location.equals("path");
        Object schema = object("type", type);
        return object("name", name, "in", location, "required", isRequired, "schema", schema);
    }

    private static Object body(String schema) {
        return object("required", true, "content", jsonContent(reference("schemas", schema)));
    }

    private static Map<String, Object> operationResponses(String status, @Nullable Object schema) {
        Map<String, Object> responses =
                schema == null
                        ? object("204", object("description", "Success with no content"))
                        : object(status, json("Success", schema));
        responses.put("default", reference("responses", "Problem"));
        return responses;
    }

    private static Map<String, Object> json(String description, Object schema) {
        return object("description", description, "content", jsonContent(schema));
    }

    private static Object jsonContent(Object schema) {
        return object("application/json", object("schema", schema));
    }

    private static Map<String, Object> reference(String kind, String name) {
        return object("$ref", "#/components/" + kind + "/" + name);
    }

    private static Map<String, Object> object(Object... keysAndValues) {
        var object = new LinkedHashMap<String, Object>();
        for (int i = 0; i < keysAndValues.length; i += 2) {
            object.put((String) keysAndValues[i], keysAndValues[i + 1]);
        }
        return object;
    }
}
