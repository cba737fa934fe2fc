package io.patchbay.bridge.config;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.bridge.spec.LinkSpec;
import io.patchbay.json.Json;
import io.patchbay.testsupport.FrozenSamples;
import io.patchbay.testsupport.MemoryStore;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

/** Reads the links and mappings that each supported version has stored. */
class BridgeCompatibilityTest {
    private static final String LINK =
            """
            {"name": "kafka", "connector": "kafka", "endpoints": "localhost:9092"}
            """;

    private static final String OUTBOUND =
            """
            {"name": "out", "link": "kafka",
             "match": {"realm": "shop", "topic": "sensors.", "options": {"match": "prefix"}},
             "action": {"topic": "events", "key": "{{event.topic}}"}}
            """;

    private static final String INBOUND =
            """
            {"name": "in", "link": "kafka", "from": {"topics": "commands", "encoding": "json"},
             "action": {"type": "wamp_publish", "realm": "shop", "topic": "commands"}}
            """;

    @TempDir Path base;

    private void write(MemoryStore store) throws Exception {
        var specs = new BridgeSpecRepository(base.resolve("writer"));
        specs.linkRepository().put(store, "kafka", Json.read(LINK.getBytes(UTF_8)));
        specs.mappingRepository().put(store, "out", Json.read(OUTBOUND.getBytes(UTF_8)));
        specs.mappingRepository().put(store, "in", Json.read(INBOUND.getBytes(UTF_8)));
        specs.load(store);
        specs.pause(store, "in", true);
    }

    @Test
    void readsFrozenRecords() throws Exception {
        for (MemoryStore store : new FrozenSamples("bridge-specs").stores(this::write)) {
            var specs = new BridgeSpecRepository(base.resolve("reader"));
            specs.load(store);

            assertThat(specs.links()).extracting(LinkSpec::connector).containsExactly("kafka");
            assertThat(specs.requireMapping("out").match().topic()).isEqualTo("sensors.");
            assertThat(specs.requireMapping("in").isPaused()).isTrue();
        }
    }
}
