package io.patchbay.gateway.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.json.Json;

import org.junit.jupiter.api.Test;

import java.util.Map;

class ApiRedactorTest {
    private static final String SPEC =
            """
            {"id": "t", "meta": null,
             "variables": {"key": "{{variables.inner}}", "inner": "HIDDEN", "token_path": "/token",
                           "grant": {"client_secret": "HIDDEN"}},
             "versions": {"1": {"paths": {"/token": {
               "request_schema": {"properties": {"password": {"type": "string"}}},
               "get": {"action": {"type": "forward", "proxy": "http://proxy:1",
                 "oauth": "{{variables.grant}}",
                 "secret_headers": {"a": "HIDDEN", "b": "Key {{variables.key}}", "c": "$[env:C]"}}},
               "put": {"action": {"type": "forward", "proxy": "HIDDEN",
                 "oauth": {"token_url": "http://idp/", "client_secret": "HIDDEN"},
                 "headers": {"Authorization": "HIDDEN", "x-token": "{{request.id}}", "a": "b"}}}
             }}}}}
            """;

    private static Map<String, Object> spec(String secret) throws Exception {
        return ConfigReader.of("", Json.read(SPEC.replace("HIDDEN", secret).getBytes(UTF_8)))
                .asMap();
    }

    @Test
    void redactsOnlyLiteralSecretsOfForwardActions() throws Exception {
        assertThat(ApiRedactor.redact(spec("http://u:p/w@h:1"))).isEqualTo(spec("***"));
    }

    @Test
    void redactsHeadersExpressionThatAddsALiteralSecret() {
        Map.of(
                        "put(a, b) |> put('Authorization', 'Bearer abc')", true,
                        "put(x-api-key, abc)", true,
                        "put(x-api-key, {{request.id}}) |> put(a, b)", false)
                .forEach(
                        (operators, isSecret) -> {
                            String headers = "{{request.headers |> " + operators + "}}";
                            assertThat(
                                            ApiRedactor.redact(
                                                    Map.of("type", "forward", "headers", headers)))
                                    .containsEntry("headers", isSecret ? "***" : headers);
                        });
    }

    @Test
    void restoresRedactedValuesAndKeepsNewOnes() throws Exception {
        assertThat(ApiRedactor.restore(spec("***"), spec("old"))).isEqualTo(spec("old"));
        assertThat(ApiRedactor.restore(spec("new"), spec("old"))).isEqualTo(spec("new"));
        assertThatThrownBy(() -> ApiRedactor.restore(spec("***"), Map.of()))
                .hasMessageContaining("no previous value");
    }
}
