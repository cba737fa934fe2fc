package io.patchbay.gateway.rest.spec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.config.ConfigException;
import io.patchbay.gateway.rest.action.ForwardAction;
import io.patchbay.gateway.rest.action.StaticAction;
import io.patchbay.gateway.rest.action.UpstreamHealth;
import io.patchbay.gateway.rest.action.WampCallAction;
import io.patchbay.json.Json;
import io.patchbay.support.spec.UnknownKeyPolicy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

class ApiCompilerTest {
    private static final String SPEC =
            """
            {"id": "api", "realm_uri": "com.example", "variables": {"who": {"type": "basic"}},
             "defaults": {"timeout": 5000, "security": "{{variables.who}}"},
             "status_codes": {"com.example.error": 409},
             "versions": {"1": {"base_path": "/api/[v1]", "defaults": {"timeout": 7000},
               "paths": {"/items/:id": {
                 "schemes": ["https"],
                 "get": {"action": {"type": "wamp_call", "procedure": "com.example.get",
                                    "arguments": ["{{request.bindings.id}}"]},
                         "response": {"on_result": {"body": "{{action.result.args |> head}}"}}}}}}}}
            """;

    private final ApiCompiler compiler =
            new ApiCompiler(
                    Map.of(
                            "wamp_call", new WampCallAction(),
                            "static", new StaticAction(),
                            "forward",
                                    new ForwardAction(
                                            List.of(),
                                            new UpstreamHealth(),
                                            (client, request) -> new CompletableFuture<>())),
                    () -> 1);

    private CompiledApi compile(String spec) throws Exception {
        return compiler.compile(
                Json.read(spec.getBytes(StandardCharsets.UTF_8)), UnknownKeyPolicy.REJECT);
    }

    @Test
    void inheritsSettingsFromEnclosingScopes() throws Exception {
        ApiResource resource = compile(SPEC).versions().getFirst().resources().getFirst();
        ApiOperation get = resource.operations().get("GET");

        assertThat(get.requestPolicy().security().type()).isEqualTo("basic");
        assertThat(get.requestPolicy().schemes()).containsExactly("https");
        assertThat(get.requestPolicy().statusCodes().forError("com.example.error")).isEqualTo(409);
        assertThat(get.requestPolicy().statusCodes().forError("wamp.error.timeout")).isEqualTo(504);
        assertThat(get.timeout()).hasSeconds(7);
        assertThat(get.bodyMaxBytes()).isEqualTo(25_000_000);
        assertThat(
                        get.action()
                                .orElseThrow()
                                .params()
                                .evaluate(Map.of("request", Map.of("bindings", Map.of("id", "7")))))
                .asString()
                .contains("args=[7]", "timeout=7000");
    }

    /**
     * Compiles the specification with extra fields in its GET operation and returns that operation.
     */
    private ApiOperation compileGet(String extraFields) throws Exception {
        String spec = SPEC.replace("\"get\": {", "\"get\": {" + extraFields + ",");
        ApiResource resource = compile(spec).versions().getFirst().resources().getFirst();
        return resource.operations().get("GET");
    }

    @Test
    void rejectsBodyReadTimeoutThatWasMeantInSeconds() throws Exception {
        compileGet("\"body_read_seconds\": 15000");
        compileGet("\"body_read_seconds\": \"500ms\"");

        assertThatThrownBy(() -> compileGet("\"body_read_seconds\": 15"))
                .hasMessageContainingAll("body_read_seconds", "at least 1000 milliseconds");
    }

    @Test
    void rejectsBodyRequiredThatIsNotBoolean() {
        assertThatThrownBy(() -> compileGet("\"body_required\": \"true\""))
                .hasMessageContainingAll("body_required", "true or false");
    }

    @Test
    void methodSettingsOverridePathSettings() throws Exception {
        ApiOperation get =
                compileGet(
                        """
                        "schemes": ["http"], "accepts": ["text/plain"], "provides": ["text/html"],
                        "security": {"type": "tls"}, "headers": {"x-own": 1},
                        "status_codes": {"com.example.error": 410}
                        """);

        assertThat(get.requestPolicy().schemes()).containsExactly("http");
        assertThat(get.requestPolicy().accepts()).containsExactly("text/plain");
        assertThat(get.requestPolicy().provides()).containsExactly("text/html");
        assertThat(get.requestPolicy().security().type()).isEqualTo("tls");
        assertThat(get.requestPolicy().headers()).containsEntry("x-own", 1L);
        assertThat(get.requestPolicy().statusCodes().forError("com.example.error")).isEqualTo(410);
        assertThat(
                        compileGet("\"defaults\": {\"security\": {\"type\": \"tls\"}}")
                                .requestPolicy()
                                .security()
                                .type())
                .isEqualTo("tls");
    }

    @ParameterizedTest
    @CsvSource({
        "3000, 3000",
        "\"3s\", 3000",
        "\"{{defaults.timeout}}\", 7000",
        "\"{{defaults.connect_timeout}}\", 8000"
    })
    void actionInheritsMethodTimeout(String timeout, long expected) throws Exception {
        ApiOperation get = compileGet("\"timeout\": " + timeout);
        Map<String, ?> request = Map.of("request", Map.of("bindings", Map.of("id", "7")));

        assertThat(get.timeout()).hasMillis(expected);
        assertThat(get.action().orElseThrow().params().evaluate(request))
                .asString()
                .contains("timeout=" + expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "\"cors\": {\"origins\": [\"*\"]}|get/cors is an object",
                "\"defaults\": {\"cors\": {\"origins\": [\"*\"]}}|get/defaults/cors is an object"
            })
    void rejectsMethodLevelCors(String cors, String expectedMessage) {
        assertThatThrownBy(() -> compileGet(cors))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(expectedMessage);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "\"id\": \"api\"|\"id\": 7|/id is 7, expected a string",
                "\"realm_uri\"|\"realm\"|/realm is an unknown key",
                "\"com.example\", \"v|\"com example\", \"v|/realm_uri is \"com example\"",
                "\"/api/[v1]\"|\"api\"|/versions/1/base_path is \"api\", expected a path that begins"
                        + " with /",
                "\"/items/:id\"|\"/\"|/versions/1/paths/~1 is \"/\", expected a path"
                        + " that is not reserved",
                "\"get\": {|\"variables\": {|expected one of [get, post",
                "\"get\": {|\"gett\": {|:id/gett is an unknown key",
                "\"action\"|\"acton\"|get/acton is an unknown key",
                "\"on_result\"|\"on_reslt\"|response/on_reslt is an unknown key",
                "\"arguments\"|\"agrs\"|the closest valid key is \"args\"",
                "\"security\"|\"securty\"|/defaults/securty is an unknown key",
                "\"security\"|\"auth\"|/defaults/auth is an unknown key",
                "\"basic\"|\"api_key\", \"header\": \"x\"|security/header is an unknown key",
                "\"arguments\"|\"args\": [], \"arguments\"|conflicts with",
                "wamp_call|wamp_cal|action/type is \"wamp_cal\", expected one of [forward, static,"
                        + " wamp_call]",
                "com.example.get|com example|action/procedure is \"com example\", expected a URI",
                "[\"https\"]|7|/versions/1/paths/~1items~1:id/schemes is 7, expected a"
                        + " list of URL schemes (http or https)",
                "[\"https\"]|[\"wss\"]|schemes is [\"wss\"], expected a list of URL"
                        + " schemes (http or https)",
                "\"schemes\": [\"https\"]|\"accepts\": \"json\"|accepts is \"json\", expected a list"
                        + " of media types",
                "{\"body\"|{\"status_code\": 99, \"body\"|on_result/status_code is 99, expected a"
                        + " status from 200 to 599",
                "{\"body\"|{\"headers\": {\"a b\": \"c\"}, \"body\"|on_result/headers"
                        + " is \"a b\", expected a valid header name",
                "409|9|/status_codes/com.example.error is 9, expected a status from 200 to 599",
                "\"basic\"|\"bsic\"|/defaults/security/type is \"bsic\", expected one of [api_key, basic,",
                "7000|\"soon\"|/versions/1/defaults/timeout is \"soon\", expected an integer from 1",
                "variables.who|request.who|security is \"{{request.who}}\", expected a"
                        + " value that does not depend on the request",
                "args ~> head|args ~> haed|on_result/body: '{{action.result.args ~> haed}}': at"
                        + " character 25"
            })
    void reportsPointerValueAndExpectationForInvalidSpec(
            String original, String replacement, String expectedMessage) {
        String spec = SPEC.replace(original.replace('~', '|'), replacement.replace('~', '|'));
        assertThat(spec).isNotEqualTo(SPEC);

        assertThatThrownBy(() -> compile(spec))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(expectedMessage.replace("~>", "|>"));
    }

    @Test
    void toleratesUnknownFieldsOnlyInStoredSpecs() throws Exception {
        String spec =
                SPEC.replace("\"get\": {", "\"x/y\": 1, \"get\": {")
                        .replace("\"base_path\"", "\"pool_size\": 200, \"base_path\"");

        assertThatThrownBy(() -> compile(spec)).hasMessageContaining("x~1y is an unknown key");
        assertThat(
                        compiler.compile(
                                        Json.read(spec.getBytes(StandardCharsets.UTF_8)),
                                        UnknownKeyPolicy.WARN)
                                .ignoredFields())
                .containsExactly("/versions/1/pool_size", "/versions/1/paths/~1items~1:id/x~1y");
    }

    @Test
    void rejectsRequestDependentHostWithoutAllowlist() {
        String spec =
                SPEC.replace("wamp_call", "forward")
                        .replace("arguments", "body")
                        .replace(
                                "\"procedure\": \"com.example.get\"",
                                "\"host\": \"{{request.host}}\"");

        assertThatThrownBy(() -> compile(spec))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("action/host is \"{{request.host}}\"")
                .hasMessageContaining("forward.hosts");
    }

    @ParameterizedTest
    @CsvSource({
        "{{request.bindings.id}}, true",
        "{{request.headers}}, true",
        "{{request.body}}, false",
        "{{request.body.id}}, false",
        "{{request}}, false",
        "{{variables.size}}, false"
    })
    void streamsBodyUnlessTemplateReferencesIt(String expression, boolean expected)
            throws Exception {
        String spec =
                SPEC.replace("wamp_call", "forward")
                        .replace("\"procedure\": \"com.example.get\"", "\"host\": \"http://up\"")
                        .replace(
                                "\"arguments\": [\"{{request.bindings.id}}\"]",
                                "\"query_string\": \"" + expression + "\"")
                        .replace("{\"who\"", "{\"size\": \"{{request.body_length}}\", \"who\"");

        ApiResource resource = compile(spec).versions().getFirst().resources().getFirst();

        assertThat(resource.operations().get("GET").isStreamed()).isEqualTo(expected);
    }
}
