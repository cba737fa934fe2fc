package io.patchbay.bridge;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.bridge.BridgeConnector;
import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.BrokerConnection;
import io.patchbay.api.bridge.SendResult;
import io.patchbay.api.bridge.Sink;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.net.outbound.OutboundService;
import io.patchbay.spi.store.Change;
import io.patchbay.support.health.NodeHealth;
import io.patchbay.testsupport.MemoryStore;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** Tests that a mapping which exists, but which a node cannot use, is not treated as deleted. */
class UnusableMappingTest {
    private static final String MAPPINGS = "bridge.mappings";
    private static final String LINKS = "bridge.links";
    private static final String NAME = "orders";
    private static final String TOPIC = "com.example.orders";
    private static final String DATA_ID = "orders@7bf439fe";
    private static final String LINK = "{`name`: `erp`}";
    private static final String MAPPING =
            """
            {`name`: `orders`, `link`: `erp`, `delivery`: `at_least_once`,
             `match`: {`realm`: `realm1`, `topic`: `com.example.orders`},
             `action`: {`value`: `{{event.args |> head}}`, `headers`: {`a`: `b`},
                        `options`: {`encoding`: `string`}}}
            """;

    private enum Reason {
        SECRET_IN_ANOTHER_FILE("this node lacks"),
        INVALID_SETTING("delivery"),
        INVALID_MATCH("match"),
        NOT_AN_OBJECT("quarantined"),
        NOT_JSON("quarantined"),
        CORRUPT("corrupt"),
        LINK_SECRET_IN_ANOTHER_FILE("this node lacks"),
        LINK_CORRUPT("corrupt"),
        LINK_MISSING("link erp"),
        CONNECTOR_MISSING("absent");

        private final String error;

        Reason(String error) {
            this.error = error;
        }
    }

    @TempDir Path base;

    private final FakeRealm realm = new FakeRealm();
    private final MemoryStore store = new MemoryStore();
    private final List<String> received = new CopyOnWriteArrayList<>();
    private BridgeComponent component;

    @AfterEach
    void stop() {
        component.deactivate();
    }

    private void inject(Reason reason) {
        switch (reason) {
            case SECRET_IN_ANOTHER_FILE ->
                    put(MAPPINGS, NAME, MAPPING.replace("`b`", "`$[local:declaration]`"));
            case INVALID_SETTING -> put(MAPPINGS, NAME, MAPPING.replace("at_least", "exactly"));
            case INVALID_MATCH -> put(MAPPINGS, NAME, MAPPING.replace("`realm1`", "[]"));
            case NOT_AN_OBJECT -> put(MAPPINGS, NAME, "null");
            case NOT_JSON -> put(MAPPINGS, NAME, "?");
            case CORRUPT -> store.corrupt(MAPPINGS, NAME);
            case LINK_SECRET_IN_ANOTHER_FILE ->
                    put(LINKS, "erp", "{`name`: `erp`, `pin`: `$[local:declaration]`}");
            case LINK_CORRUPT -> store.corrupt(LINKS, "erp");
            case LINK_MISSING -> store.commit(List.of(Change.remove(LINKS, "erp")));
            case CONNECTOR_MISSING -> put(LINKS, "erp", "{`name`: `erp`, `connector`: `absent`}");
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void queuesEventsBeforeAndAfterRestart(Reason reason) {
        startWithQueuedEvent();

        inject(reason);
        reconcile();
        addConnector();
        assertFailingWithAttachedData(reason.error);
        realm.publish(TOPIC, 2).join();
        stop();
        start();
        addConnector();
        assertFailingWithAttachedData(reason.error);
        realm.publish(TOPIC, 3).join();

        assertDeliveredAfterRepair("1", "2", "3");
    }

    @ParameterizedTest
    @EnumSource(names = {"SECRET_IN_ANOTHER_FILE", "INVALID_SETTING", "LINK_CORRUPT"})
    void queuesEventsOnAddedNode(Reason reason) {
        declare();
        inject(reason);
        start();
        addConnector();

        realm.publish(TOPIC, 1).join();

        assertFailingWithAttachedData(reason.error);
        assertDeliveredAfterRepair("1");
    }

    @Test
    void refusesEventsAfterFailedStart() throws IOException {
        startWithQueuedEvent();
        stop();
        Path deadLetters = base.resolve("data/bridge/" + DATA_ID + "/dead-letters");
        Path moved = Files.move(deadLetters, base.resolve("moved"));
        Files.writeString(deadLetters, "not a directory");
        start();
        addConnector();

        assertThat(realm.publish(TOPIC, 2)).isCompletedExceptionally();
        assertFailingWithAttachedData("failed to start");
        assertClosedQueueIsAwaited();

        Files.delete(deadLetters);
        Files.move(moved, deadLetters);
        assertDeliveredAfterRepair("1");
    }

    @Test
    void keepsDataIfRecordAndCacheAreLost() throws IOException {
        startWithQueuedEvent();
        stop();
        inject(Reason.CORRUPT);
        Files.delete(base.resolve("data/bridge/specifications.json"));
        start();
        addConnector();

        assertFailingWithAttachedData("its topic is unknown");
        assertClosedQueueIsAwaited();
        assertDeliveredAfterRepair("1");
    }

    @Test
    void keepsDeadLettersOfInboundMappingOpen() {
        put(LINKS, "erp", LINK);
        put(
                MAPPINGS,
                NAME,
                "{`name`: `orders`, `link`: `erp`, `action`: {`realm`: `realm1`},"
                        + " `from`: {`pin`: `$[local:declaration]`}}");
        start();

        assertFailingWithAttachedData("this node lacks");
        assertThat(component.bridges().mapping(NAME)).isPresent();
    }

    @Test
    void detachesDataWhenQuarantinedMappingIsDeleted() {
        startWithQueuedEvent();
        inject(Reason.CORRUPT);
        reconcile();

        component.specs().mappingRepository().remove(store, NAME);
        reconcile();
        component.bridges().sweepData();

        assertThat(component.bridges().statuses()).isEmpty();
        assertThat(component.bridges().context().data().catalog().ids(true)).contains(DATA_ID);
    }

    private void assertFailingWithAttachedData(String error) {
        LinkAndMappingManager bridges = component.bridges();
        bridges.sweepData();
        assertThat(bridges.context().data().catalog().ids(false)).containsExactly(DATA_ID);
        await().untilAsserted(
                        () -> {
                            assertThat(bridges.statuses()).hasSize(1);
                            Map<String, Object> status = bridges.statuses().getFirst();
                            assertThat(status).containsEntry("state", "failing");
                            assertThat(status.get("error")).asString().contains(error);
                            assertThat(NodeHealth.problems()).asString().containsAnyOf(NAME, "erp");
                        });
    }

    @Test
    void formerQueueIsAwaitedOnlyWhileItHasEvents() {
        String atMostOnce = MAPPING.replace("at_least", "at_most");
        startWithQueuedEvent();
        put(MAPPINGS, NAME, atMostOnce);
        reconcile();
        assertThat(closedQueueBytes()).isPositive();

        addConnector();
        assertDeliveredAfterRepair("1");
        await().until(() -> component.bridges().mapping(NAME).get().queueDepth().size() == 0);
        put(MAPPINGS, NAME, atMostOnce);
        reconcile();

        assertThat(closedQueueBytes()).isZero();
    }

    /** The copy may be the only one, as when the node that had the queue has been replaced. */
    @Test
    void reportsCopyOfFormerQueue() throws IOException {
        startWithQueuedEvent();
        stop();
        Path data = base.resolve("data/bridge");
        Path copy = Files.createDirectories(data.resolve("_replicas/" + DATA_ID + "/1-n2.replica"));
        try (Stream<Path> files = Files.list(data.resolve(DATA_ID + "/queue"))) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(file.getFileName()));
            }
        }
        Files.copy(
                data.resolve(DATA_ID + "/queue.state"), copy.resolveSibling("1-n2.replica.state"));
        start();
        addConnector();
        await().until(() -> received.size() == 1);
        await().until(() -> component.bridges().mapping(NAME).get().queueDepth().size() == 0);
        assertThat(component.bridges().describeUnreplicated()).isEmpty();

        put(MAPPINGS, NAME, MAPPING.replace("at_least", "at_most"));
        reconcile();
        component.bridges().reportFailingLinks();

        String[] expected = {
            "copy of the former queue of n2", "make it outbound and at_least_once"
        };
        assertThat(NodeHealth.problems()).asString().contains(expected);
        await().untilAsserted(
                        () ->
                                assertThat(component.bridges().describeUnreplicated())
                                        .singleElement()
                                        .asString()
                                        .contains(expected));
    }

    /** Returns what a new node would wait for. */
    private long closedQueueBytes() {
        component.bridges().sweepData();
        return component.bridges().context().replicator().closedQueueBytes();
    }

    private void assertClosedQueueIsAwaited() {
        assertThat(closedQueueBytes()).isGreaterThan(1);
        await().until(component.controller()::hasAllLinks);
        assertThat(component.handOver(Set.of("n2")).toCompletableFuture().join())
                .singleElement()
                .asString()
                .contains(DATA_ID, "is not open", "patchbay cluster problems");
    }

    private void assertDeliveredAfterRepair(String... payloads) {
        assertThat(received).isEmpty();
        declare();
        await().untilAsserted(() -> assertThat(received).containsExactly(payloads));
        assertThat(component.bridges().statuses().getFirst()).containsEntry("state", "running");
    }

    private void put(String map, String name, String json) {
        store.commit(List.of(Change.put(map, name, json.replace('`', '"').getBytes(UTF_8))));
    }

    private void declare() {
        put(LINKS, "erp", LINK);
        put(MAPPINGS, NAME, MAPPING);
    }

    private void startWithQueuedEvent() {
        declare();
        start();
        realm.publish(TOPIC, 1).join();
    }

    private void start() {
        component =
                new BridgeComponent(
                        BridgeComponentTest.context(base),
                        Map.of(),
                        realm,
                        realm,
                        OutboundService.standalone());
        component.addStore(store);
        await().until(component.controller()::isRoutingReady);
        reconcile();
    }

    private void reconcile() {
        component.controller().reconcile().toCompletableFuture().join();
    }

    private void addConnector() {
        BridgeConnector connector = (name, settings) -> new ListConnection();
        component.addConnector(connector, Map.of(BridgeConnector.NAME, "erp"));
    }

    private final class ListConnection implements BrokerConnection {
        @Override
        public Sink sink(String mapping, ConfigReader options) {
            return new Sink() {
                @Override
                public CompletionStage<SendResult> send(BridgeRecord record) {
                    received.add(new String(record.payload(), UTF_8));
                    return CompletableFuture.completedFuture(SendResult.ACCEPTED);
                }

                @Override
                public void close() {}
            };
        }

        @Override
        public void close() {}
    }
}
