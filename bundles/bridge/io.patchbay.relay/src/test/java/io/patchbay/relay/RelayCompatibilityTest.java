package io.patchbay.relay;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.json.Json;
import io.patchbay.testsupport.FrozenSamples;
import io.patchbay.testsupport.MemoryStore;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

/** Reads the relays that each supported version has stored. */
class RelayCompatibilityTest {
    private static final String RELAY =
            """
            {"name": "hq", "endpoint": "localhost:18085", "reconnect": {"backoff_min": "1s"},
             "realms": [{"uri": "shop",
               "procedures": [{"uri": "com.example.", "match": "prefix", "direction": "in"}],
               "topics": [{"uri": "com.example.stock", "direction": "out", "retain": true}]}]}
            """;

    @TempDir Path base;

    private void write(MemoryStore store) throws Exception {
        RelayComponent.newRepository(base).put(store, "hq", Json.read(RELAY.getBytes(UTF_8)));
    }

    @Test
    void readsFrozenRecords() throws Exception {
        for (MemoryStore store : new FrozenSamples("relay-specs").stores(this::write)) {
            var relays = RelayComponent.newRepository(base);
            relays.refresh(store);

            assertThat(relays.require("hq").reconnect().backoffMin()).hasSeconds(1);
            assertThat(relays.require("hq").realms()).hasSize(1);
        }
    }
}
