package io.patchbay.presence;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.json.Json;
import io.patchbay.spi.presence.RealmPresence.Entry;
import io.patchbay.testkit.ManualLoop;
import io.patchbay.testsupport.FrozenSamples;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Checks the answers to {@code wamp.presence.read_local} against those of each supported version.
 * The core's {@code RoutingCompatibilityTest} covers the query.
 */
class PresenceCompatibilityTest {
    private static final FrozenSamples FROZEN = new FrozenSamples("presence");
    private static final Uri TOPIC = Uri.of("com.example.room");

    private final ManualLoop loop = ManualLoop.group(1).getFirst();

    private void run(Runnable task) {
        loop.execute(task);
        loop.advance(Duration.ofMillis(200));
    }

    private Dict await(Consumer<CompletableFuture<Dict>> read) {
        var page = new CompletableFuture<Dict>();
        run(() -> read.accept(page));
        return page.resultNow();
    }

    /** Replaces the position, which is random, and which only its own node interprets. */
    private static byte[] sampleOf(Dict page) {
        return Json.canonical(page.with("position", "opaque").asMap());
    }

    @BeforeAll
    static void updateSamplesOnRequest() throws Exception {
        FROZEN.updateOnRequest(() -> new TreeMap<>(new PresenceCompatibilityTest().record()));
    }

    private Map<String, byte[]> record() {
        var topics = new Topics(new SingleNode(loop));
        run(() -> topics.enter(TOPIC, new Entry(1, "ann", Dict.of("name", "phone"), 20)));
        run(() -> topics.enter(TOPIC, new Entry(2, "ann", Dict.of("name", "desktop"), 10)));
        Dict list = await(page -> topics.readLocal(TOPIC, null, page));
        run(() -> topics.leave(TOPIC, 1));
        Dict changes = await(page -> topics.readLocal(TOPIC, list.string("position"), page));
        return Map.of("list", sampleOf(list), "changes", sampleOf(changes));
    }

    @Test
    void answersAsOtherReleasesExpect() throws Exception {
        FROZEN.assertUnchanged(record());
    }

    @Test
    void appliesFrozenAnswersAndSkipsUnknownKeys() throws Exception {
        for (Map<String, byte[]> samples : FROZEN.ofSupportedVersions()) {
            var node = new NodeWithPeer();
            var topics = new Topics(node);
            run(() -> topics.read(TOPIC, null, new CompletableFuture<>()));

            node.answer(samples.get("list"));
            assertThat(await(page -> topics.read(TOPIC, null, page)).get("members"))
                    .isEqualTo(List.of(Map.of("authid", "ann", "data", Map.of("name", "phone"))));

            node.answer(samples.get("changes"));
            assertThat(await(page -> topics.read(TOPIC, null, page)).get("members"))
                    .isEqualTo(List.of(Map.of("authid", "ann", "data", Map.of("name", "desktop"))));
        }
    }

    private final class NodeWithPeer extends SingleNode {
        private final List<QueryHandler> queries = new ArrayList<>();

        NodeWithPeer() {
            super(loop);
        }

        @Override
        public List<String> reachableNodes() {
            return List.of("n2");
        }

        @Override
        public void query(String node, Uri topic, @Nullable String after, QueryHandler handler) {
            queries.add(handler);
        }

        void answer(byte[] sample) throws Exception {
            Dict page = Dict.copyOf((Map<?, ?>) withUnknownKeys(Json.read(sample)));
            run(() -> queries.removeFirst().onPage(page));
        }
    }

    /** Extends a page and its members. */
    private static Object withUnknownKeys(Object value) {
        if (value instanceof Map<?, ?> fields) {
            var extended = new HashMap<Object, Object>(fields);
            extended.put("newer", List.of(1L));
            extended.computeIfPresent("members", (key, members) -> withUnknownKeys(members));
            return extended;
        }
        return ((List<?>) value).stream().map(PresenceCompatibilityTest::withUnknownKeys).toList();
    }
}
