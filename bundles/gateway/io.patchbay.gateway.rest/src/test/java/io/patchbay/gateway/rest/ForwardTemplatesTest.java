package io.patchbay.gateway.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.http.HttpExchange;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.TargetUri;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.gateway.rest.action.ForwardAction;
import io.patchbay.gateway.rest.action.UpstreamClients;
import io.patchbay.gateway.rest.action.UpstreamHealth;
import io.patchbay.gateway.rest.spec.ApiCompiler;
import io.patchbay.support.spec.UnknownKeyPolicy;
import io.patchbay.wamp.format.DecodeBudget;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

class ForwardTemplatesTest {
    private final Map<String, List<String>> received =
            new HashMap<>(Map.of("host", List.of("api")));

    /** Returns the parameters for a request with the given JSON body. */
    private Map<String, Object> evaluate(String field, Object template, Object body) {
        var action = new HashMap<String, Object>(Map.of("type", "forward", "host", "http://up"));
        action.put(field, template);
        var paths = Map.of("/:id/[...]", Map.of("get", Map.of("action", action)));
        var versions = Map.of("1", Map.of("base_path", "/a", "paths", paths));
        var api =
                new ApiCompiler(
                                Map.of(
                                        "forward",
                                        new ForwardAction(
                                                List.of("up"), new UpstreamHealth(), null)),
                                () -> 1)
                        .compile(
                                Map.of("id", "t", "realm_uri", "realm1", "versions", versions),
                                UnknownKeyPolicy.REJECT);
        var target = new TargetUri("http", "api", 80, "/a/1%3F/b%2Fc//d/", "x=1&y");
        var connection = new ConnectionInfo("http", "", new InetSocketAddress(0), false, List.of());
        var http =
                new HttpRequest(
                        "GET",
                        target,
                        "/",
                        Map.of(),
                        received,
                        new byte[0],
                        connection,
                        HttpExchange.NONE);
        var bindings = Map.of("id", "1%3F", "path", "b%2Fc/d");
        var request = RequestVariables.request(http, bindings, body, "en", "");
        var params = new HashMap<String, Object>();
        var operation = api.versions().getFirst().resources().getFirst().operations().get("GET");
        operation
                .action()
                .flatMap(it -> it.forward())
                .orElseThrow()
                .evaluate(Map.of("request", request), http, bindings, params, new DecodeBudget());
        return params;
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '#',
            value = {
                "path#/x/{{request.bindings.id}}/{{request.body}}#a b?#/x/1%3F/a%20b%3F",
                "path#{{request.path}}#-#/a/1%3F/b%2Fc//d/",
                "path#/x/{{request.bindings.path}}#-#/x/b%2Fc//d/",
                "query_string#{{request.query_string}}&q={{request.body}}#&a=/#x=1&y&q=%26a%3D%2F",
                "query_string#q={{request.body |> base64:decode}}#JmE9#q=%26a%3D",
                "host#http://{{request.body}}/{{request.bindings.id}}#up:81#http://up:81/1%3F"
            })
    void encodesValuesButNotPaths(String field, String template, String value, String expected) {
        assertThat(evaluate(field, template, value)).containsEntry(field, expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '#',
            value = {
                "path#/x/{{request.body}}#1/admin",
                "path#/x/{{request.body}}#..;",
                "path#/x/{{request.body |> base64:decode}}#YS9i",
                "host#http://{{request.body}}/public#up/admin",
                "host#http://up/{{request.body}}#.."
            })
    void rejectsValueThatLeavesItsPlace(String field, String template, String value) {
        assertThatIllegalArgumentException().isThrownBy(() -> evaluate(field, template, value));
    }

    @Test
    void clientCannotRemoveOrImitateConfiguredHeader() {
        received.put("connection", List.of("X-User, x-hop"));
        for (String name : List.of("x-user", "x_user", "x-hop", "x_role", "x.admin", "api_key")) {
            received.put(name, List.of("guest"));
        }
        String template =
                "{{request.headers |> put(x-user, guest) |> put(x-role, none) |> without([x-admin])"
                        + " |> put(x-site, {{request.headers.host}})}}";

        assertThat(evaluate("headers", template, "").get("headers"))
                .isEqualTo(
                        Map.of(
                                "x-user", "guest",
                                "x-role", "none",
                                "x-site", "api",
                                "api_key", "guest"));
    }

    @Test
    void takesOnlyConstantHeadersAsSecretReferences() {
        var headers = Map.of("authorization", "Bearer $[secret:a]", "x", "{{request.body}}");

        Map<String, Object> params = evaluate("headers", headers, "$[secret:b]");

        assertThat(((UpstreamClients.Key) params.get("client")).settings().headers())
                .isEqualTo(Map.of("authorization", "Bearer $[secret:a]"));
        assertThat(params.get("headers")).isEqualTo(Map.of("x", "$[secret:b]"));
        assertThatThrownBy(() -> evaluate("headers", Map.of("x", "$[env:{{request.body}}]"), ""))
                .hasMessageContaining("secret_headers");
        assertThatThrownBy(() -> evaluate("query_string", "code=$[secret:a]", ""))
                .hasMessageContaining("cannot refer to a secret");
    }

    @ParameterizedTest
    @ValueSource(strings = {"tls_ca_file", "proxy", "oauth", "secret_headers", "preserve_host"})
    void rejectsConnectionSettingFromRequest(String field) {
        assertThatThrownBy(() -> evaluate(field, "{{request.body}}", ""))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(field);
    }
}
