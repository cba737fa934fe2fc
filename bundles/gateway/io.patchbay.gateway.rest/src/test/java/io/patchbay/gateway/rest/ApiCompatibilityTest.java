package io.patchbay.gateway.rest;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.gateway.rest.action.WampCallAction;
import io.patchbay.gateway.rest.spec.ApiCompiler;
import io.patchbay.json.Json;
import io.patchbay.support.spec.UnknownKeyPolicy;
import io.patchbay.testsupport.FrozenSamples;
import io.patchbay.testsupport.MemoryStore;

import org.junit.jupiter.api.Test;

import java.util.Map;

/** Reads the APIs that each supported version has stored. */
class ApiCompatibilityTest {
    private static final String API =
            """
            {"id": "shop", "realm_uri": "shop", "defaults": {"security": {"type": "oauth2"}},
             "versions": {"1": {"base_path": "/shop", "paths": {"/orders/:id": {"get": {
               "action": {"type": "wamp_call", "procedure": "order.get",
                          "args": ["{{request.bindings.id}}"]}}}}}}}
            """;

    private void write(MemoryStore store) throws Exception {
        Map<String, Object> spec = ConfigReader.of("", Json.read(API.getBytes(UTF_8))).asMap();
        var apis = new ApiSpecRepository(store);
        apis.put("shop", spec, "alice");
        apis.put("shop", spec, "bob");
    }

    @Test
    void readsFrozenRecords() throws Exception {
        for (MemoryStore store : new FrozenSamples("api-specs").stores(this::write)) {
            var apis = new ApiSpecRepository(store);
            ApiSpecRepository.SpecRevision current = apis.get("shop").orElseThrow();

            assertThat(current.summary())
                    .containsEntry("revision", 2L)
                    .containsEntry("author", "bob");
            assertThat(apis.get("shop", 1).orElseThrow().author()).isEqualTo("alice");
            assertThat(
                            new ApiCompiler(Map.of("wamp_call", new WampCallAction()), () -> 1)
                                    .compile(current.spec(), UnknownKeyPolicy.WARN)
                                    .id())
                    .isEqualTo("shop");
        }
    }
}
