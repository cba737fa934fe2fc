package io.patchbay.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.bridge.BridgeConnector;
import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.BrokerConnection;
import io.patchbay.api.bridge.RecordHandler;
import io.patchbay.api.bridge.SendResult;
import io.patchbay.api.bridge.Sink;
import io.patchbay.api.bridge.Source;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.bridge.convert.BridgeRecordCodec;
import io.patchbay.bridge.convert.LoopDetector;
import io.patchbay.bridge.failover.QueueReplicator;
import io.patchbay.bridge.mapping.BridgeContext;
import io.patchbay.bridge.mapping.ConverterRegistry;
import io.patchbay.bridge.mapping.MappingData;
import io.patchbay.bridge.mapping.MappingHealth;
import io.patchbay.bridge.mapping.RunningMapping;
import io.patchbay.bridge.mapping.ShardAssignment;
import io.patchbay.bridge.outbound.OutboundMapping;
import io.patchbay.bridge.queue.DeadLetter;
import io.patchbay.bridge.queue.FormatLookup;
import io.patchbay.bridge.spec.LinkSpec;
import io.patchbay.bridge.spec.MappingSpec;
import io.patchbay.bridge.support.BufferAccount;
import io.patchbay.bridge.support.SecretFilter;
import io.patchbay.bridge.support.TurnQueue;
import io.patchbay.spi.cluster.Cluster;
import io.patchbay.spi.cluster.Node;
import io.patchbay.spi.deploy.UpdateCheck;
import io.patchbay.support.concurrent.DedicatedEventLoop;
import io.patchbay.support.health.NodeHealth;
import io.patchbay.support.memory.NodeMemory;
import io.patchbay.support.spec.UnknownKeyPolicy;
import io.patchbay.testsupport.Timeouts;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.BrokenBarrierException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/** Tests adding, updating and removing mappings, with real queues and an in-memory broker. */
class LinkAndMappingManagerTest {
    private static final FormatLookup NO_FORMATS = name -> Optional.empty();
    private static final String DATA_ID = "orders@7bf439fe";
    private static final String TOPIC = "com.example.orders";

    @TempDir Path directory;

    private final FakeRealm realm = new FakeRealm();
    private final ShardAssignment shardAssignment = new ShardAssignment();
    private final List<String> sinkNames = new CopyOnWriteArrayList<>();
    private final DedicatedEventLoop diskLoop = new DedicatedEventLoop("replicas");
    private final BlockingQueue<String> received = new LinkedBlockingQueue<>();
    private final List<String> paths = new CopyOnWriteArrayList<>();
    private volatile String origin = "own";

    private volatile Duration timeout = Duration.ofMinutes(10);
    private volatile CompletableFuture<SendResult> sendResult =
            CompletableFuture.completedFuture(SendResult.ACCEPTED);
    private final Semaphore faultEntered = new Semaphore(0);
    private final CompletableFuture<Void> endOfTest = new CompletableFuture<>();

    private volatile Runnable onSinkClose = () -> {};

    private volatile Runnable onHealthCheck = () -> {};
    private volatile int maxConcurrentSends;

    private LinkAndMappingManager bridges;

    @BeforeEach
    void open() {
        var replicas = directory.resolve("_replicas");
        var replicator =
                new QueueReplicator(
                        replicas, mapping -> "shop", NO_FORMATS, Duration.ofSeconds(5), diskLoop);
        var context =
                new BridgeContext(
                        realm,
                        realm,
                        () -> true,
                        NO_FORMATS,
                        directory,
                        () -> origin,
                        Map.of("node", "patchbay"),
                        shardAssignment,
                        replicator,
                        new MappingData(
                                directory, directory.resolve("_catalog"), realm, replicator),
                        new ConverterRegistry(directory, settings -> settings, () -> timeout));
        bridges = new LinkAndMappingManager(context, settings -> settings, () -> timeout);
        bridges.addConnector("list", new ListConnector(), Map.of());
    }

    @AfterEach
    void close() {
        List<RunningMapping> mappings = List.copyOf(bridges.mappings());
        mappings.forEach(
                mapping ->
                        BridgeInvariant.assertCountersAddUp(
                                mapping.stats, () -> mapping.queueDepth().size()));
        bridges.close();
        mappings.forEach(mapping -> BridgeInvariant.assertCountersAddUp(mapping.stats, () -> 0));
        endOfTest.complete(null);
        diskLoop.stopAndAwait();
    }

    private final class ListConnector implements BridgeConnector {
        @Override
        public BrokerConnection open(String name, ConfigReader settings) {
            return new BrokerConnection() {
                @Override
                public Sink sink(String mapping, ConfigReader options) {
                    sinkNames.add(mapping);
                    return new ListSink();
                }

                @Override
                public int maxConcurrentSends() {
                    return maxConcurrentSends;
                }

                @Override
                public void close() {}
            };
        }
    }

    private final class ListSink implements Sink {
        @Override
        public CompletionStage<SendResult> send(BridgeRecord record) {
            paths.add(record.headerText(LoopDetector.HEADER));
            received.add(new String(record.payload(), UTF_8));
            return sendResult;
        }

        @Override
        public Optional<String> checkHealth() {
            onHealthCheck.run();
            return Optional.empty();
        }

        @Override
        public void close() {
            onSinkClose.run();
        }
    }

    /** Creates a mapping whose record payloads start with the given prefix. */
    private static MappingSpec ordersMapping(String match, String topic, String prefix)
            throws Exception {
        return MappingSpec.read(
                Map.of(
                        "name",
                        "orders",
                        "link",
                        "list",
                        "match",
                        Map.of(
                                "realm",
                                FakeRealm.NAME,
                                "topic",
                                topic,
                                "options",
                                Map.of("match", match)),
                        "action",
                        Map.of(
                                "value",
                                prefix + "{{event.args |> head}}",
                                "options",
                                Map.of("encoding", "string"))));
    }

    private void apply(MappingSpec... mappings) {
        bridges.apply(
                List.of(new LinkSpec("list", "list", Map.of(), UnknownKeyPolicy.REJECT)),
                List.of(mappings));
    }

    /** Returns the next payloads, stopping early on a timeout. */
    private List<String> awaitRecords(int count) throws InterruptedException {
        var payloads = new ArrayList<String>();
        String next = "";
        while (payloads.size() < count && next != null) {
            next = received.poll(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS);
            payloads.add(String.valueOf(next));
        }
        return payloads;
    }

    @ParameterizedTest
    @CsvSource({"exact, com.example.orders", "prefix, com.example."})
    void deliversEventsOnceAndInOrderDuringMappingUpdate(String match, String topic)
            throws Exception {
        apply(ordersMapping("exact", TOPIC, "old "));
        realm.publish(TOPIC, 1).join();
        assertThat(awaitRecords(1)).containsExactly("old 1");
        var acknowledged = new ArrayList<CompletableFuture<Void>>();
        onSinkClose =
                () -> {
                    for (int i = 2; i < 100; i++) {
                        acknowledged.add(realm.publish(TOPIC, i));
                    }
                };

        apply(ordersMapping(match, topic, "new "));
        onSinkClose = () -> {};
        acknowledged.add(realm.publish(TOPIC, 100));

        CompletableFuture.allOf(acknowledged.toArray(CompletableFuture[]::new)).join();
        assertThat(awaitRecords(99))
                .isEqualTo(IntStream.rangeClosed(2, 100).mapToObj(i -> "new " + i).toList());
        assertThat(received).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"drop_newest", "drop_oldest", "slow_publisher"})
    void replaysIntoFullQueueWithoutDroppingEvents(String whenFull) throws Exception {
        var json = new HashMap<>(ordersMapping("exact", TOPIC, "").json());
        json.put("queue", Map.of("bytes_max", 1 << 20, "when_full", whenFull));
        apply(MappingSpec.read(json));
        RunningMapping mapping = bridges.mapping("orders").orElseThrow();
        Payload large = Payload.of("x".repeat(300_000));
        sendResult = CompletableFuture.completedFuture(SendResult.invalid("rejected"));
        for (int i = 0; i < 4; i++) {
            realm.publish(TOPIC, 1, large).join();
            int expected = i + 1;
            await(() -> mapping.stats.failed.sum() == expected);
        }
        sendResult = CompletableFuture.completedFuture(SendResult.unavailable("down"));
        realm.publish(TOPIC, 1, large).join();

        assertThat(mapping.replay(List.of())).isEqualTo(4);

        assertThat(mapping.queueDepth().size()).isEqualTo(5);
        assertThat(mapping.stats.droppedFull.sum()).isZero();
    }

    @Test
    void stopsUpdatedMappingsConcurrently() throws Exception {
        apply(ordersMapping("exact", TOPIC, "old "), copy(ordersMapping("exact", TOPIC, "old ")));
        realm.publish(TOPIC, 1).join();
        assertThat(awaitRecords(2)).containsOnly("old 1");
        var closing = new CyclicBarrier(2);
        var overlaps = new AtomicInteger();
        onSinkClose =
                () -> {
                    try {
                        closing.await();
                        overlaps.incrementAndGet();
                    } catch (InterruptedException | BrokenBarrierException e) {
                        // The mapping has abandoned the call.
                    }
                };

        apply(ordersMapping("exact", TOPIC, "new "), copy(ordersMapping("exact", TOPIC, "new ")));
        onSinkClose = () -> {};

        assertThat(overlaps).hasValue(2);
    }

    @Test
    void leavesConnectionsToOtherMappingsWhileRequestsHang() throws Exception {
        maxConcurrentSends = 4;
        sendResult = new CompletableFuture<>();
        var keyed = new HashMap<>(ordersMapping("exact", "com.example.keyed", "").json());
        keyed.put("name", "keyed");
        keyed.put(
                "action",
                Map.of(
                        "key",
                        "{{event.args |> head}}",
                        "value",
                        "hangs",
                        "options",
                        Map.of("encoding", "string")));
        apply(MappingSpec.read(keyed), ordersMapping("exact", TOPIC, "ok "));
        for (int i = 0; i < 10; i++) {
            realm.publish("com.example.keyed", i).join();
        }
        assertThat(awaitRecords(3)).allMatch(payload -> payload.contains("hangs"));

        realm.publish(TOPIC, 1).join();

        assertThat(awaitRecords(1)).containsExactly("ok 1");
        sendResult.complete(SendResult.ACCEPTED);
        assertThat(awaitRecords(7)).allMatch(payload -> payload.contains("hangs"));
        assertThat(bridges.mappings()).allMatch(mapping -> mapping.stats.retried.sum() == 0);
    }

    @Test
    void freesConnectionOfStoppedMappingWhoseRequestHangs() throws Exception {
        maxConcurrentSends = 1;
        sendResult = new CompletableFuture<>();
        apply(ordersMapping("exact", TOPIC, "old "));
        realm.publish(TOPIC, 1).join();
        assertThat(awaitRecords(1)).containsExactly("old 1");

        apply(ordersMapping("exact", TOPIC, "new "));

        assertThat(awaitRecords(1)).containsExactly("new 1");
        sendResult.complete(SendResult.ACCEPTED);
    }

    @Test
    @Tag("slow")
    void passesTurnForMemoryOnWhileHealthCheckBlocks() throws Exception {
        sendResult = CompletableFuture.completedFuture(SendResult.unavailable("away"));
        apply(ordersMapping("exact", TOPIC, "old "));
        realm.publish(TOPIC, 1, Payload.of("x".repeat(300_000))).join();
        var checkEnd = new CompletableFuture<Void>();
        var budget = new BufferAccount("budget");
        var reserve = new BufferAccount("reserve");
        var waiter = new BufferAccount("waiter");
        TurnQueue.Turn turn = TurnQueue.OUTBOUND.newTurn(() -> {});
        long limit = NodeMemory.SHARED.bridges().limit();
        try {
            budget.add(limit);
            // The mapping may have the reserve until its attempt has failed.
            TurnQueue.Turn first = TurnQueue.OUTBOUND.newTurn(() -> {});
            await(() -> reserve.tryAdd(limit, first, false));
            onHealthCheck =
                    () -> {
                        faultEntered.release();
                        checkEnd.join();
                    };
            apply(ordersMapping("exact", TOPIC, "new "));
            await(TurnQueue.OUTBOUND::hasWaiters);
            faultEntered.acquire();
            assertThat(waiter.tryAdd(limit, turn, false)).isFalse();

            reserve.add(-reserve.bytes());

            assertThat(waiter.tryAdd(limit, turn, false)).isTrue();
        } finally {
            turn.stopWaiting();
            List.of(budget, reserve, waiter).forEach(account -> account.add(-account.bytes()));
            checkEnd.complete(null);
        }
    }

    private static MappingSpec copy(MappingSpec original) throws Exception {
        var json = new HashMap<>(original.json());
        json.put("name", "copy");
        return MappingSpec.read(json);
    }

    @Test
    @Tag("slow")
    void usesNodeNameInSinkNameAndTemplatesOnceItIsKnown() throws Exception {
        apply(ordersMapping("exact", TOPIC, "{{broker.node}} "));
        realm.publish(TOPIC, 1).join();
        assertThat(awaitRecords(1)).containsExactly("patchbay 1");

        Map<String, Object> results = Map.of("self", new Node("east", 1));
        shardAssignment.connect(
                (Cluster)
                        Proxy.newProxyInstance(
                                Cluster.class.getClassLoader(),
                                new Class<?>[] {Cluster.class},
                                (self, method, arguments) -> results.get(method.getName())));
        Timeouts.await().until(() -> sinkNames.contains("orders-east"));
        realm.publish(TOPIC, 2).join();

        assertThat(awaitRecords(1)).containsExactly("east 2");
    }

    @Test
    void deliversAcknowledgedEventsAfterMappingIsRecreated() throws Exception {
        MappingSpec orders = ordersMapping("exact", TOPIC, "");
        apply(orders);
        realm.publish(TOPIC, 1);
        assertThat(awaitRecords(1)).containsExactly("1");
        apply(orders.withPaused(true));
        CompletableFuture<Void> acknowledged = realm.publish(TOPIC, 2);

        apply();

        acknowledged.join();
        apply(orders);
        assertThat(awaitRecords(1)).containsExactly("2");
    }

    @Test
    void renamingAMappingLeavesNoGap() throws Exception {
        MappingSpec orders = ordersMapping("exact", TOPIC, "");
        apply(orders);
        var renamed = new HashMap<>(orders.json());
        renamed.put("name", "renamed");
        realm.afterTapClosed = () -> realm.publish(TOPIC, 1);

        apply(MappingSpec.read(renamed));

        assertThat(awaitRecords(1)).containsExactly("1");
    }

    @Test
    void mappingThatFailsToStartRejectsEventsUntilRemoved() throws Exception {
        Files.writeString(directory.resolve(DATA_ID), "not a directory");

        apply(ordersMapping("exact", TOPIC, ""));
        assertThat(realm.publish(TOPIC, 1)).isCompletedExceptionally();

        apply();
        assertThat(realm.publish(TOPIC, 2)).isCompleted();
    }

    @Test
    void reconfigurationAfterCloseStartsNothing() throws Exception {
        bridges.close();

        apply(ordersMapping("exact", TOPIC, ""));

        assertThat(bridges.mappings()).isEmpty();
    }

    @Test
    void keepsUnreadableQueueWhenMappingIsRemoved() throws Exception {
        Path queue = directory.resolve(DATA_ID + "/queue");
        Files.createDirectories(queue.getParent());
        Files.writeString(queue, "no folder");
        apply(ordersMapping("exact", TOPIC, ""));

        apply();

        assertThat(queue).exists();
    }

    @Test
    void reopensQueueClosedByInterrupt() throws Exception {
        apply(ordersMapping("exact", TOPIC, ""));
        sendResult = new CompletableFuture<>();
        realm.publish(TOPIC, 1).join();
        assertThat(awaitRecords(1)).containsOnly("1");
        await(
                () ->
                        Thread.getAllStackTraces().keySet().stream()
                                .noneMatch(it -> it.getName().equals("bridge-orders")));
        // Holds the task in a step, because it has no thread to interrupt between steps.
        var field = OutboundMapping.class.getDeclaredField("outbox");
        field.setAccessible(true);
        synchronized (field.get(bridges.mapping("orders").orElseThrow())) {
            sendResult.complete(SendResult.ACCEPTED);
            await(() -> blockedThread("bridge-orders").isPresent());
            blockedThread("bridge-orders").orElseThrow().interrupt(); // as a forced link close does
        }

        assertThat(awaitRecords(1))
                .as("redelivered because the checkpoint could not be written")
                .containsOnly("1");
        realm.publish(TOPIC, 2).join();
        assertThat(awaitRecords(1)).containsExactly("2");
        apply();
        assertThat(directory.resolve(DATA_ID)).doesNotExist();
    }

    private static Optional<Thread> blockedThread(String name) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(it -> it.getName().equals(name) && it.getState() == Thread.State.BLOCKED)
                .findFirst();
    }

    @Test
    void usesUpdatedClusterIdInPathHeader() throws Exception {
        apply(ordersMapping("exact", TOPIC, ""));
        realm.publish(TOPIC, 1);
        awaitRecords(1);

        origin = "common";
        realm.publish(TOPIC, 2);
        awaitRecords(1);

        var consumed = new BridgeRecord("", TOPIC, null, List.of(), null, null, 0, Dict.EMPTY);
        assertThat(paths)
                .containsExactly(
                        new LoopDetector(() -> "own", "list").inboundPath(consumed),
                        new LoopDetector(() -> "common", "list").inboundPath(consumed));
    }

    private static void await(BooleanSupplier condition) {
        Timeouts.await().until(condition::getAsBoolean);
    }

    /** Returns a connector, connection, sink or source with a fault in one method. */
    private <T> T faulty(Class<T> type, String faultyMethod, String fault) {
        InvocationHandler handler =
                (proxy, method, args) -> {
                    if (method.getName().equals(faultyMethod)) {
                        faultEntered.release();
                        switch (fault) {
                            case "error" -> throw new ServiceConfigurationError("no provider");
                            case "exception" -> throw new IllegalStateException("broken");
                            case "hang" -> endOfTest.get();
                            case "uninterruptible" -> endOfTest.join();
                            default -> {}
                        }
                    }
                    return switch (method.getName()) {
                        case "open", "sink", "source" ->
                                faulty(method.getReturnType(), faultyMethod, fault);
                        case "send" -> new CompletableFuture<>();
                        case "currentError" -> Optional.empty();
                        default ->
                                method.isDefault()
                                        ? InvocationHandler.invokeDefault(proxy, method, args)
                                        : null;
                    };
                };
        return type.cast(
                Proxy.newProxyInstance(
                        getClass().getClassLoader(), new Class<?>[] {type}, handler));
    }

    @ParameterizedTest
    @CsvSource({
        "open, error",
        "open, hang",
        "open, uninterruptible",
        "context, uninterruptible",
        "sink, exception",
        "sink, uninterruptible",
        "supportsPipelining, hang",
        "send, error",
        "send, hang",
        "send, uninterruptible",
        "send, no result",
        "flush, error",
        "flush, uninterruptible",
        "currentError, uninterruptible",
        "close, error",
        "close, uninterruptible"
    })
    @Tag("slow")
    void reportsFaultyConnectorAndDeliversAfterItIsRemoved(String method, String fault)
            throws Exception {
        timeout = Duration.ofMillis(300);
        BridgeConnector broken = faulty(BridgeConnector.class, method, fault);
        bridges.addConnector("list", broken, Map.of("service.ranking", 1));
        apply(ordersMapping("exact", TOPIC, ""));
        realm.publish(TOPIC, 1).join();
        realm.publish(TOPIC, 2).join();

        var mapping = bridges.mapping("orders").orElseThrow();
        await(
                () ->
                        mapping.currentOrRecentError().contains(broken.getClass().getName())
                                && faultEntered.availablePermits() > 0);
        timeout = Duration.ofMinutes(10);
        bridges.removeConnector(broken);

        assertThat(awaitRecords(2)).containsExactly("1", "2");
        await(() -> mapping.health().state() == MappingHealth.State.RUNNING);
    }

    @ParameterizedTest
    @CsvSource({"source, error", "source, uninterruptible", "pause, uninterruptible"})
    void stopsInboundMappingWithFaultyConnector(String method, String fault) throws Exception {
        timeout = Duration.ofMillis(300);
        BridgeConnector broken = faulty(BridgeConnector.class, method, fault);
        bridges.addConnector("list", broken, Map.of("service.ranking", 1));
        apply(
                MappingSpec.read(
                        Map.of(
                                "name",
                                "in",
                                "link",
                                "list",
                                "from",
                                Map.of("encoding", "string"),
                                "action",
                                Map.of(
                                        "type",
                                        "wamp_publish",
                                        "realm",
                                        FakeRealm.NAME,
                                        "topic",
                                        TOPIC))));
        var mapping = bridges.mapping("in").orElseThrow();
        await(
                () ->
                        method.equals("pause")
                                ? mapping.health().state() == MappingHealth.State.RUNNING
                                        && bridges.links().get("list").isOpen()
                                : mapping.currentError().contains(broken.getClass().getName()));

        bridges.close();

        assertThat(Thread.getAllStackTraces().keySet())
                .extracting(Thread::getName)
                .doesNotContain("bridge-in", "bridge-link-list");
    }

    @Test
    void skipsValidationThatHangs() throws Exception {
        timeout = Duration.ofMillis(300);
        bridges.addConnector(
                "other",
                faulty(BridgeConnector.class, "validateSettings", "uninterruptible"),
                Map.of());

        for (int i = 0; i < 3; i++) {
            bridges.validate(
                    "other",
                    SecretFilter.NONE,
                    connector -> connector.validateSettings(ConfigReader.of(Map.of())));
        }

        faultEntered.acquire();
        assertThat(faultEntered.availablePermits()).as("further stuck threads").isZero();
    }

    @Test
    void waitsForSerializerWithoutRecordingAnError() throws Exception {
        var json = new HashMap<>(ordersMapping("exact", TOPIC, "").json());
        json.put("action", Map.of("options", Map.of("encoding", "json")));
        apply(MappingSpec.read(json));
        RunningMapping mapping = bridges.mapping("orders").orElseThrow();

        await(() -> mapping.currentError().contains("serializer json"));

        assertThat(mapping.currentError()).startsWith("waiting");
        assertThat(mapping.stats.lastError()).isNull();
    }

    @Test
    void restartReplacesSinkAndKeepsQueuedEvents() throws Exception {
        apply(ordersMapping("exact", TOPIC, ""));
        sendResult = CompletableFuture.completedFuture(SendResult.failed("stuck"));
        realm.publish(TOPIC, 1).join();
        assertThat(awaitRecords(1)).containsExactly("1");
        onSinkClose = () -> sendResult = CompletableFuture.completedFuture(SendResult.ACCEPTED);

        bridges.restart("orders");

        await(() -> bridges.mapping("orders").orElseThrow().stats.delivered.sum() == 1);
    }

    @Test
    void replacesSinkThatKeepsFailing() throws Exception {
        timeout = Duration.ofSeconds(1);
        sendResult = CompletableFuture.completedFuture(SendResult.failed("stuck"));
        onSinkClose = () -> sendResult = CompletableFuture.completedFuture(SendResult.ACCEPTED);
        apply(ordersMapping("exact", TOPIC, ""));

        realm.publish(TOPIC, 1).join();

        await(() -> bridges.mapping("orders").orElseThrow().stats.delivered.sum() == 1);
        assertThat(sinkNames).hasSizeGreaterThan(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void replacesSourceThatHasStoppedOrKeepsFailing(boolean hasStopped) throws Exception {
        if (!hasStopped) {
            timeout = Duration.ofSeconds(1);
        }
        var opened = new AtomicInteger();
        var closed = new AtomicInteger();
        Source source =
                new Source() {
                    @Override
                    public void pause() {}

                    @Override
                    public void resume() {}

                    @Override
                    public boolean hasFailed() {
                        return hasStopped && opened.get() == 1;
                    }

                    @Override
                    public Optional<String> currentError() {
                        return opened.get() == 1
                                ? Optional.of("the thread has died")
                                : Optional.empty();
                    }

                    @Override
                    public void close() {
                        closed.incrementAndGet();
                    }
                };
        BridgeConnector connector =
                (name, settings) ->
                        new BrokerConnection() {
                            @Override
                            public Source source(
                                    String mapping,
                                    int shard,
                                    ConfigReader options,
                                    RecordHandler handler) {
                                opened.incrementAndGet();
                                return source;
                            }

                            @Override
                            public void close() {}
                        };
        bridges.addConnector("list", connector, Map.of("service.ranking", 1));

        apply(
                MappingSpec.read(
                        Map.of(
                                "name",
                                "in",
                                "link",
                                "list",
                                "from",
                                Map.of("encoding", "string"),
                                "action",
                                Map.of("type", "wamp_publish", "realm", FakeRealm.NAME))));

        RunningMapping mapping = bridges.mapping("in").orElseThrow();
        await(() -> opened.get() == 2 && mapping.health().state() == MappingHealth.State.RUNNING);
        assertThat(closed).hasValue(1);
        assertThat(mapping.stats.lastError().cause()).isEqualTo("the thread has died");
    }

    private static final class IdleSource implements Source {
        @Override
        public void pause() {}

        @Override
        public void resume() {}

        @Override
        public void close() {}
    }

    /** Refuses all records of a batch that has an invalid one, as Kafka does. */
    private final class BatchSink implements Sink {
        private final Map<String, CompletableFuture<SendResult>> batch = new LinkedHashMap<>();

        @Override
        public CompletionStage<SendResult> send(BridgeRecord record) {
            return batch.computeIfAbsent(
                    new String(record.payload(), UTF_8), text -> new CompletableFuture<>());
        }

        @Override
        public boolean supportsPipelining() {
            return true;
        }

        @Override
        public void flush() {
            CompletableFuture<SendResult> invalid = batch.remove("invalid");
            if (invalid == null) {
                received.addAll(batch.keySet());
                batch.values().forEach(result -> result.complete(SendResult.ACCEPTED));
            } else {
                invalid.complete(SendResult.invalid("invalid"));
                batch.values().forEach(result -> result.complete(SendResult.interrupted("batch")));
            }
            batch.clear();
        }
    }

    @Test
    void forwardsDeadLettersThatShareBatchWithInvalidOne() throws Exception {
        var connection =
                new BrokerConnection() {
                    @Override
                    public Sink sink(String mapping, ConfigReader options) {
                        return new BatchSink();
                    }

                    @Override
                    public Source source(
                            String mapping,
                            int shard,
                            ConfigReader options,
                            RecordHandler handler) {
                        return new IdleSource();
                    }

                    @Override
                    public void close() {}
                };
        bridges.addConnector("list", (name, settings) -> connection, Map.of("service.ranking", 1));
        var spec = new HashMap<String, Object>(Map.of("name", "in", "link", "list"));
        spec.put("from", Map.of("encoding", "string"));
        spec.put("action", Map.of("type", "wamp_publish", "realm", FakeRealm.NAME));
        spec.put("dead_letters", Map.of("topic", "dead"));
        apply(MappingSpec.read(spec));

        var letters = new ArrayList<DeadLetter>();
        for (String text : List.of("first", "invalid", "last")) {
            byte[] payload = text.getBytes(UTF_8);
            var record = new BridgeRecord(text, "t", null, List.of(), payload, null, 0, Dict.EMPTY);
            letters.add(DeadLetter.of("test", BridgeRecordCodec.write(record)));
        }
        bridges.mapping("in").orElseThrow().deadLetters.add(letters, false);

        assertThat(awaitRecords(2)).containsExactly("first", "last");
    }

    @Test
    void isStartingUntilSourceHasOpened() throws Exception {
        var requested = new CountDownLatch(1);
        var subscribed = new CountDownLatch(1);
        var connection =
                new BrokerConnection() {
                    @Override
                    public Source source(
                            String mapping, int shard, ConfigReader options, RecordHandler handler)
                            throws InterruptedException {
                        requested.countDown();
                        subscribed.await();
                        return new IdleSource();
                    }

                    @Override
                    public void close() {}
                };
        bridges.addConnector("list", (name, settings) -> connection, Map.of("service.ranking", 1));
        var from = Map.of("encoding", "string");
        var action = Map.of("type", "wamp_publish", "realm", FakeRealm.NAME);
        apply(
                MappingSpec.read(
                        Map.of("name", "in", "link", "list", "from", from, "action", action)));
        RunningMapping mapping = bridges.mapping("in").orElseThrow();

        requested.await();
        await(() -> mapping.health().state() == MappingHealth.State.STARTING);
        subscribed.countDown();
        await(() -> mapping.health().state() == MappingHealth.State.RUNNING);
    }

    @Test
    void keepsQueueFromNewRealmOfSameNameUntilItsOwnReturns() throws Exception {
        MappingSpec mapping = ordersMapping("exact", TOPIC, "event ");
        apply(mapping.withPaused(true));
        realm.publish(TOPIC, 1).join();

        realm.generation = 1;
        CompletableFuture<Void> early = realm.publish(TOPIC, 2);
        bridges.sweepData();
        early.join();
        apply(mapping);

        assertThat(awaitRecords(1)).containsExactly("event 2");
        assertThat(bridges.context().data().catalog().ids(true)).containsExactly(DATA_ID);
        realm.generation = 0;
        bridges.sweepData();
        assertThat(awaitRecords(1)).containsExactly("event 1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void reportsQueueThatChangedMappingDoesNotSend(boolean isInbound) throws Exception {
        MappingSpec mapping = ordersMapping("exact", TOPIC, "");
        apply(mapping.withPaused(true));
        realm.publish(TOPIC, 1).join();
        var changed = new HashMap<>(mapping.json());
        if (isInbound) {
            changed.remove("match");
            changed.put("from", Map.of("encoding", "string"));
            changed.put("action", Map.of("type", "wamp_publish", "realm", FakeRealm.NAME));
        } else {
            changed.put("delivery", "at_most_once");
        }

        apply(MappingSpec.read(changed).withPaused(true));
        assertThat(reportsUnsentQueue()).isTrue();

        apply(mapping);
        assertThat(reportsUnsentQueue()).isFalse();
        assertThat(awaitRecords(1)).containsExactly("1");
        await(() -> bridges.mapping("orders").orElseThrow().queueDepth().size() == 0);
        apply(MappingSpec.read(changed).withPaused(true));
        assertThat(reportsUnsentQueue()).isFalse();
    }

    private boolean reportsUnsentQueue() {
        bridges.reportFailingLinks();
        return NodeHealth.problems().stream()
                .anyMatch(problem -> problem.message().contains("former queue"));
    }

    @Test
    void detachesQueueWhileMappingIsInAnotherRealm() throws Exception {
        MappingSpec mapping = ordersMapping("exact", TOPIC, "");
        apply(mapping.withPaused(true));
        realm.publish(TOPIC, 1).join();
        var moved = new HashMap<>(mapping.json());
        moved.put("match", Map.of("realm", "other", "topic", TOPIC));

        apply(MappingSpec.read(moved));
        realm.publish(TOPIC, 2).join();
        assertThat(awaitRecords(1)).containsExactly("2");

        apply(mapping);
        assertThat(awaitRecords(1)).containsExactly("1");
    }

    private RunningMapping startInbound() throws Exception {
        var action = Map.of("type", "wamp_publish", "realm", FakeRealm.NAME, "topic", TOPIC);
        apply(
                MappingSpec.read(
                        Map.of(
                                "name",
                                "in",
                                "link",
                                "list",
                                "from",
                                Map.of("encoding", "string"),
                                "action",
                                action)));
        RunningMapping mapping = bridges.mapping("in").orElseThrow();
        await(mapping.link::isOpen);
        return mapping;
    }

    private BridgeConnector installFaulty(String method, String fault, int ranking) {
        BridgeConnector broken = faulty(BridgeConnector.class, method, fault);
        bridges.addConnector("list", broken, Map.of("service.ranking", ranking));
        return broken;
    }

    private static boolean isReportedAsBlocked(RunningMapping mapping) {
        return mapping.health().state() == MappingHealth.State.FAILING;
    }

    @ParameterizedTest
    @CsvSource({"sink, exception", "send, error", "send, exception"})
    void updateFailsIfMappingNoLongerDelivers(String method, String fault) throws Exception {
        apply(ordersMapping("exact", TOPIC, ""));
        realm.publish(TOPIC, 1).join();
        await(bridges.mapping("orders").orElseThrow().stats::isDelivering);
        UpdateCheck.Baseline baseline = bridges.beforeUpdate();

        BridgeConnector broken = installFaulty(method, fault, 1);
        await(bridges.links().get("list")::isOpen);
        realm.publish(TOPIC, 2).join();
        await(() -> baseline.regression().orElse("").contains(broken.getClass().getName()));

        bridges.addConnector("list", new ListConnector(), Map.of("service.ranking", 2));
        await(() -> baseline.isConclusive() && baseline.regression().isEmpty());
        assertThat(received).containsExactly("1", "2");
    }

    @Test
    void updatePassesIfDestinationFailedBefore() throws Exception {
        sendResult = CompletableFuture.completedFuture(SendResult.failed("down"));
        apply(ordersMapping("exact", TOPIC, ""));
        realm.publish(TOPIC, 1).join();
        awaitRecords(1);
        UpdateCheck.Baseline baseline = bridges.beforeUpdate();

        bridges.addConnector("list", new ListConnector(), Map.of("service.ranking", 1));

        await(() -> baseline.isConclusive() && baseline.regression().isEmpty());
    }

    @Test
    void sourceThatDoesNotOpenFailsUpdateAndStartAndIsReported() throws Exception {
        installFaulty("source", "none", 1);
        RunningMapping mapping = startInbound();
        await(() -> faultEntered.availablePermits() > 0 && bridges.failures().isEmpty());
        assertThat(isReportedAsBlocked(mapping)).isFalse();
        UpdateCheck.Baseline baseline = bridges.beforeUpdate();

        installFaulty("source", "error", 2);

        await(
                () ->
                        bridges.failures().stream()
                                .anyMatch(it -> it.kind() == UpdateCheck.Failure.Kind.DEFECTIVE));
        assertThat(baseline.regression().orElseThrow()).contains("mapping in", "no provider");
        assertThat(isReportedAsBlocked(mapping)).isTrue();
    }

    @Test
    void reportsAtMostOnceMappingUntilItDeliversAgain() throws Exception {
        var json = new HashMap<>(ordersMapping("exact", TOPIC, "").json());
        json.put("delivery", "at_most_once");
        sendResult = CompletableFuture.completedFuture(SendResult.failed("down"));
        apply(MappingSpec.read(json));
        RunningMapping mapping = bridges.mapping("orders").orElseThrow();

        realm.publish(TOPIC, 1).join();
        await(() -> mapping.stats.droppedAtMostOnce.sum() == 1);
        assertThat(isReportedAsBlocked(mapping)).isTrue();

        sendResult = CompletableFuture.completedFuture(SendResult.ACCEPTED);
        realm.publish(TOPIC, 2).join();
        await(mapping.stats::isDelivering);
        assertThat(isReportedAsBlocked(mapping)).isFalse();
    }

    @Test
    void replaysInboundDeadLettersOnNodeWithoutShards() throws Exception {
        Map<String, Object> results =
                Map.of("self", new Node("east", 1), "isLocalOwner", false, "isDiscovering", false);
        shardAssignment.connect(
                (Cluster)
                        Proxy.newProxyInstance(
                                Cluster.class.getClassLoader(),
                                new Class<?>[] {Cluster.class},
                                (self, method, arguments) -> results.get(method.getName())));
        RunningMapping mapping = startInbound();
        assertThat(mapping.replay(List.of())).isZero();
        var record =
                new BridgeRecord(
                        "", TOPIC, null, List.of(), "a".getBytes(UTF_8), null, 0, Dict.EMPTY);
        mapping.deadLetters.add(
                List.of(new DeadLetter(0, 1, "refused", BridgeRecordCodec.write(record))), false);

        var replay = new FutureTask<>(() -> mapping.replay(List.of()));
        Thread.startVirtualThread(replay);
        realm.publications.poll(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS).result().complete(1L);

        assertThat(replay.get()).isOne();
        assertThat(mapping.deadLetters.size()).isZero();
    }
}
