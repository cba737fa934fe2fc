package io.patchbay.management.rest.api;

import static io.patchbay.api.management.Schema.INTEGER;
import static io.patchbay.api.management.Schema.OBJECT;
import static io.patchbay.api.management.Schema.STRING;
import static io.patchbay.json.JsonValues.object;

import io.patchbay.api.management.ManagementOperation;
import io.patchbay.api.management.Schema;
import io.patchbay.management.rest.api.AdminRoute.Input;
import io.patchbay.management.rest.api.AdminRoute.Source;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Generates the OpenAPI 3.1 document of the admin API from the declared operations. */
final class AdminOpenApi {
    static final String PATH = "/openapi.json";

    private static final String DESCRIPTION =
            "The management operations that are installed on this node. Each path is also"
                    + " available under /v1.0.";
    private static final Schema PROBLEM =
            Schema.object("Problem")
                    .required(STRING.describedAs("Error URI"), "code")
                    .required(STRING, "message");
    private static final Schema LOGIN =
            Schema.object("Login")
                    .required(STRING, "authid", "realm", "csrf_token")
                    .required(INTEGER, "expires_at");
    private static final Schema CALL =
            Schema.object("Call")
                    .required(STRING, "procedure")
                    .optional(Schema.ANY.list(), "args")
                    .optional(OBJECT, "kwargs", "options");
    private static final Schema RESULT =
            Schema.object("Result").optional(Schema.ANY.list(), "args").optional(OBJECT, "kwargs");

    /** The named schemas that have been referenced. */
    private final Map<String, Object> schemas = new TreeMap<>();

    private AdminOpenApi() {}

    static Map<String, Object> document(AdminRoutes routes) {
        var generator = new AdminOpenApi();
        Object info =
                object("title", "Patchbay admin API", "version", "1.0", "description", DESCRIPTION);
        Object problem = generator.response("Error details", PROBLEM);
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
                generator.paths(routes),
                "components",
                object(
                        "securitySchemes", securitySchemes(),
                        "schemas", generator.schemas,
                        "responses", object("Problem", problem)));
    }

    private static Map<String, Object> securitySchemes() {
        return object(
                "basic", object("type", "http", "scheme", "basic"),
                "bearer", object("type", "http", "scheme", "bearer", "bearerFormat", "JWT"),
                "certificate", object("type", "mutualTLS"));
    }

    private Map<String, ?> paths(AdminRoutes routes) {
        var paths = new TreeMap<String, Map<String, Object>>();
        paths.put("/ping", publicPath("Check liveness"));
        paths.put("/ready", publicPath("Check readiness"));

        paths.put(
                "/metrics",
                publicPath("Get metrics in Prometheus format; realm names need a login"));
        paths.put(PATH, publicPath("Get this OpenAPI document"));
        paths.put(GenericCallRequest.PATH, object("post", genericCall()));
        paths.put(BrowserLogin.PATH, browserLogin());
        for (AdminRoute route : routes.all()) {
            paths.computeIfAbsent(route.path(), path -> object())
                    .putIfAbsent(route.method().toLowerCase(Locale.ROOT), describe(route));
        }
        return paths;
    }

    /** Describes a path that requires no authentication. */
    private static Map<String, Object> publicPath(String summary) {
        Object responses =
                object("default", object("description", "The status code indicates the result"));
        return object(
                "get", object("summary", summary, "security", List.of(), "responses", responses));
    }

    private Map<String, Object> browserLogin() {
        Object logIn =
                object(
                        "summary", "Exchange credentials for a cookie and a CSRF token",
                        "operationId", "post_login",
                        "responses", responses(200, LOGIN));
        Object token =
                object("name", BrowserLogin.TOKEN_HEADER, "in", "header", "schema", toJson(STRING));
        Object logOut =
                object(
                        "summary",
                        "Revoke the cookie and the CSRF token",
                        "operationId",
                        "delete_login",
                        "parameters",
                        List.of(token),
                        "responses",
                        responses(204, null));
        return object("post", logIn, "delete", logOut);
    }

    private Map<String, Object> genericCall() {
        return object(
                "summary", "Call any procedure of the master realm",
                "requestBody", body(Map.of(AdminRoute.JSON, CALL)),
                "responses", responses(200, RESULT));
    }

    private Map<String, Object> describe(AdminRoute route) {
        ManagementOperation operation = route.operation();
        var definition = object("summary", operation.summary(), "operationId", operationId(route));
        var parameters = new ArrayList<Object>();
        route.inputs(Source.PATH).forEach(input -> parameters.add(parameter(input, "path")));
        route.queryParameters().forEach(input -> parameters.add(parameter(input, "query")));
        if (!parameters.isEmpty()) {
            definition.put("parameters", parameters);
        }
        if (!route.bodyTypes().isEmpty()) {
            definition.put("requestBody", body(route.bodyTypes()));
        }
        definition.put("x-wamp-procedure", operation.uri());
        Map<String, Object> responses = responses(route.status(), operation.result());
        if (operation.isResultOptional()) {
            responses.putAll(responses(204, null));
        }
        definition.put("responses", responses);
        return definition;
    }

    /** Derives the ID from the method and path, because an operation may have several routes. */
    private static String operationId(AdminRoute route) {
        return route.method().toLowerCase(Locale.ROOT)
                + route.path().replaceAll("[{}]", "").replace('/', '_');
    }

    private Object parameter(Input input, String location) {
        Object schema = toJson(input.type().alternatives().getFirst());
        return object(
                "name",
                input.name(),
                "in",
                location,
                "required",
                input.isRequired(),
                "schema",
                schema);
    }

    private Object body(Map<String, Schema> byMediaType) {
        Map<String, Object> content = object();
        byMediaType.forEach(
                (mediaType, type) -> content.put(mediaType, object("schema", toJson(type))));
        return object("required", true, "content", content);
    }

    private Map<String, Object> responses(int status, @Nullable Schema result) {
        Map<String, Object> responses =
                result == null || status == 204
                        ? object("204", object("description", "Success with no content"))
                        : object(String.valueOf(status), response("Success", result));
        responses.put("default", object("$ref", "#/components/responses/Problem"));
        return responses;
    }

    private Object response(String description, Schema type) {
        Object content = object(AdminRoute.JSON, object("schema", toJson(type)));
        return object("description", description, "content", content);
    }

    /** Converts the schemas within a value to JSON, and replaces named ones with references. */
    private Object toJson(Object value) {
        return switch (value) {
            case Schema(String name, var keywords) when name != null -> {
                schemas.put(name, toJson(keywords));
                yield object("$ref", "#/components/schemas/" + name);
            }
            case Schema inline -> toJson(inline.keywords());
            case List<?> list -> list.stream().map(this::toJson).toList();
            case Map<?, ?> map -> {
                Map<String, Object> json = object();
                map.forEach((key, member) -> json.put(key.toString(), toJson(member)));
                yield json;
            }
            default -> value;
        };
    }
}
