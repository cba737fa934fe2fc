package io.patchbay.gateway.outbound;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.json.Json;
import io.patchbay.testsupport.FrozenSamples;
import io.patchbay.testsupport.MemoryStore;

import org.junit.jupiter.api.Test;

/** Reads the HTTP services that each supported version has stored. */
class ServiceCompatibilityTest {
    private static final String SERVICE =
            """
            {"base_url": "https://users.example.com",
             "procedures": {"get": {"realm": "shop", "uri": "user.get", "path": "/users/{{id}}"}}}
            """;

    private void write(MemoryStore store) throws Exception {
        RpcGateway.newRepository().put(store, "users", Json.read(SERVICE.getBytes(UTF_8)));
    }

    @Test
    void readsFrozenRecords() throws Exception {
        for (MemoryStore store : new FrozenSamples("service-specs").stores(this::write)) {
            var services = RpcGateway.newRepository();
            services.refresh(store);

            assertThat(services.require("users").spec().procedures()).hasSize(1);
        }
    }
}
