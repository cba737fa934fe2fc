package io.patchbay.itests.distribution;

import java.util.List;
import java.util.Map;

/** The API specifications that {@link GatewayIT} loads. */
final class GatewaySpecs {
    static final String MARKET_REALM =
            """
            {"uri": "com.market", "authmethods": ["anonymous", "password", "oauth2"],
              "groups": [{"name": "api_clients"}, {"name": "resource_owners"}],
              "users": [
                {"username": "app", "password": "app secret", "groups": ["api_clients"]},
                {"username": "jane", "password": "long secret", "groups": ["resource_owners"]}],
              "sources": [
                {"usernames": ["anonymous"], "authmethod": "anonymous", "cidr": "127.0.0.0/8"},
                {"usernames": "all", "authmethod": "password", "cidr": "127.0.0.0/8"},
                {"usernames": "all", "authmethod": "oauth2", "cidr": "127.0.0.0/8"}],
              "grants": [
                {"roles": ["anonymous"], "permissions": ["wamp.register"], "uri": "*"},
                {"roles": ["resource_owners"], "permissions": ["wamp.call"], "uri": "*"}]}
            """;

    /** A specification that defines nearly everything, including security, through variables. */
    static final String MARKET =
            """
            {"id": "com.market", "name": "Market", "host": "_", "realm_uri": "com.market",
              "meta": {},
              "variables": {
                "tokens": {"type": "oauth2", "flow": "resource_owner_password_credentials",
                  "token_path": "/oauth/token", "revoke_token_path": "/oauth/revoke",
                  "schemes": "{{variables.schemes}}"},
                "schemes": ["http"],
                "site": {"access-control-allow-origin": "*", "access-control-max-age": "86400"},
                "refusal": "{{action.error.kwargs |> put(code, {{action.error.error_uri}})}}"},
              "defaults": {"retries": 0, "timeout": 15000, "connect_timeout": 5000,
                "schemes": "{{variables.schemes}}", "security": "{{variables.tokens}}",
                "headers": "{{variables.site}}"},
              "status_codes": {"com.example.error.not_found": 404},
              "versions": {"1.0.0": {
                "base_path": "/[v1.0]", "languages": ["en"],
                "variables": {"host": "http://localhost:8080"}, "defaults": {"timeout": 20000},
                "paths": {
                  "/market/item": {
                    "is_collection": false,
                    "options": {"action": {},
                      "response": {"on_error": {"body": ""}, "on_result": {"body": ""}}},
                    "post": {
                      "action": {"type": "wamp_call", "procedure": "com.example.tools.add",
                        "options": {}, "kwargs": {},
                        "args": ["{{request.body |> get(name)}}", "{{request.body |> get(shelf)}}"]},
                      "response": {"on_result": {"body": "{{action.result.args |> head}}"}}}},
                  "/market/item/:name": {
                    "get": {
                      "action": {"type": "wamp_call", "procedure": "com.example.tools.get",
                        "options": {}, "kwargs": {}, "args": ["{{request.bindings.name}}"]},
                      "response": {
                        "on_error": {
                          "status_code":
                            "{{status_codes |> get({{action.error.error_uri}}, 500) |> integer}}",
                          "body": "{{variables.refusal}}"},
                        "on_result": {"body": "{{action.result.args |> head}}"}}}}}}}}
            """;

    private GatewaySpecs() {}

    /** Returns an API for the features that the example does not cover. */
    static Map<String, Object> testSpec(String upstream) {
        return Map.of(
                "id", "com.example.tests",
                "realm_uri", "realm1",
                "versions",
                        Map.of(
                                "1",
                                Map.of(
                                        "base_path",
                                        "/tests",
                                        "is_deprecated",
                                        true,
                                        "paths",
                                        Map.of(
                                                "/count", callPath("com.example.count"),
                                                "/never", callPath("com.example.never"),
                                                "/echo", echoPath(),
                                                "/head", headPath(),
                                                "/events", publishPath(),
                                                "/secret", securedPath(),
                                                "/guarded", securedDeletePath(),
                                                "/uploads", uploadPath(upstream),
                                                "/items/:id",
                                                        forwardPath(
                                                                upstream,
                                                                "/items/{{request.bindings.id}}"),
                                                "/up/[...]",
                                                        forwardPath(
                                                                upstream,
                                                                "/there/{{request.bindings.path}}")))));
    }

    private static Map<String, Object> uploadPath(String upstream) {
        Map<String, Object> action =
                Map.of("type", "forward", "host", upstream, "path", "/uploads");
        return Map.of(
                "accepts", List.of("application/octet-stream"), "post", Map.of("action", action));
    }

    private static Map<String, Object> forwardPath(String upstream, String path) {
        Map<String, Object> operation =
                Map.of(
                        "action",
                        Map.of(
                                "type",
                                "forward",
                                "host",
                                upstream,
                                "encoded_slashes",
                                true,
                                "path",
                                path));
        return Map.of("get", operation, "post", operation);
    }

    /** Returns an API whose paths each apply a traffic or validation policy. */
    static Map<String, Object> limitsSpec() {
        Map<String, Object> get =
                Map.of(
                        "action",
                        Map.of("type", "static"),
                        "response",
                        Map.of("on_result", Map.of("body", "{{request.id}}")));
        Map<String, Object> schema = Map.of("type", "object", "required", List.of("name"));
        return Map.of(
                "id",
                "com.example.limits",
                "realm_uri",
                "realm1",
                "versions",
                Map.of(
                        "1",
                        version("/limits", 0, get, schema),
                        "2",
                        version("/limits", 100, get, schema)));
    }

    private static Map<String, Object> version(
            String base, int weight, Map<String, Object> get, Map<String, Object> schema) {
        Map<String, Object> rate = Map.of("requests", 2, "window_s", 3600, "by", "user");
        Map<String, Object> versionOperation =
                Map.of(
                        "action",
                        Map.of("type", "static"),
                        "response",
                        Map.of("on_result", Map.of("body", weight)));
        return Map.of(
                "base_path",
                base,
                "traffic",
                Map.of("weight", weight, "header", "x-version"),
                "paths",
                Map.of(
                        "/few", Map.of("rate_limit", rate, "get", get),
                        "/kept",
                                Map.of(
                                        "cache", Map.of("max_age", 3600),
                                        "cors", Map.of("origins", List.of("https://example.com")),
                                        "get", get),
                        "/checked", Map.of("request_schema", schema, "post", get, "delete", get),
                        "/version", Map.of("get", versionOperation)));
    }

    private static Map<String, Object> callPath(String procedure) {
        return Map.of("get", operation(Map.of("type", "wamp_call", "procedure", procedure)));
    }

    private static Map<String, Object> operation(Map<String, Object> action) {
        return Map.of(
                "action",
                action,
                "response",
                Map.of("on_result", Map.of("body", "{{action.result.args |> head}}")));
    }

    private static Map<String, Object> echoPath() {
        return Map.of(
                "accepts",
                List.of("application/json", "application/x-www-form-urlencoded"),
                "post",
                Map.of(
                        "body_max_bytes",
                        2000,
                        "action",
                        Map.of("type", "static"),
                        "response",
                        Map.of(
                                "on_result",
                                Map.of(
                                        "headers",
                                        Map.of(
                                                "x-name",
                                                "{{request.query_params |> get(name, no)}}"),
                                        "body",
                                        "{{request.body.item}}"))));
    }

    private static Map<String, Object> headPath() {
        Map<String, Object> headers = Map.of("x-method", "{{request.method}}");
        Map<String, Object> operation =
                Map.of(
                        "action",
                        Map.of("type", "static"),
                        "response",
                        Map.of("on_result", Map.of("headers", headers, "body", "long")));
        return Map.of("get", operation, "head", operation);
    }

    private static Map<String, Object> publishPath() {
        return Map.of(
                "post",
                Map.of(
                        "action",
                        Map.of(
                                "type", "wamp_publish",
                                "topic", "com.example.news",
                                "args", List.of("{{request.body}}")),
                        "response",
                        Map.of(
                                "on_result",
                                Map.of(
                                        "status_code",
                                        202,
                                        "body",
                                        "{{action.result.publication_id}}"))));
    }

    private static Map<String, Object> securedPath() {
        return Map.of(
                "security",
                Map.of("type", "basic"),
                "get",
                operation(Map.of("type", "wamp_call", "procedure", "com.example.tools")));
    }

    /** Returns a path that requires authentication only for DELETE. */
    private static Map<String, Object> securedDeletePath() {
        Map<String, Object> action = Map.of("type", "static");
        return Map.of(
                "get",
                Map.of("action", action),
                "delete",
                Map.of("security", Map.of("type", "basic"), "action", action));
    }

    static Map<String, Object> peopleSpec() {
        Map<String, Object> get =
                Map.of(
                        "action",
                        Map.of("type", "static"),
                        "response",
                        Map.of("on_result", Map.of("body", "{{security.authid}}")));
        return Map.of(
                "id",
                "com.example.people",
                "realm_uri",
                "com.people",
                "defaults",
                Map.of("security", Map.of("type", "basic")),
                "versions",
                Map.of(
                        "1",
                        Map.of(
                                "base_path",
                                "/people",
                                "paths",
                                Map.of("/me", Map.of("get", get)))));
    }
}
