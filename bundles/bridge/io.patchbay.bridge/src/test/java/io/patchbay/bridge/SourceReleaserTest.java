package io.patchbay.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.bridge.BridgeConnector;
import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.BrokerConnection;
import io.patchbay.api.bridge.RecordHandler;
import io.patchbay.api.bridge.Source;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.bridge.failover.QueueReplicator;
import io.patchbay.bridge.mapping.BridgeContext;
import io.patchbay.bridge.mapping.ConverterRegistry;
import io.patchbay.bridge.mapping.MappingData;
import io.patchbay.bridge.mapping.ShardAssignment;
import io.patchbay.bridge.queue.DeadLetter;
import io.patchbay.bridge.queue.FormatLookup;
import io.patchbay.bridge.spec.LinkSpec;
import io.patchbay.bridge.spec.MappingSpec;
import io.patchbay.spi.cluster.Cluster;
import io.patchbay.spi.cluster.Node;
import io.patchbay.support.concurrent.DedicatedEventLoop;
import io.patchbay.support.spec.UnknownKeyPolicy;
import io.patchbay.testsupport.Timeouts;
import io.patchbay.wamp.Dict;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/** Tests what happens to the sessions at an in-memory broker when their mappings change. */
class SourceReleaserTest {
    private static final String DATA_ID = "in@7bf439fe";
    private static final FormatLookup NO_FORMATS = name -> Optional.empty();
    private static final LinkSpec LINK =
            new LinkSpec(
                    "link", "sessions", Map.of("password", "hunter2"), UnknownKeyPolicy.REJECT);

    @TempDir Path directory;

    private final FakeRealm realm = new FakeRealm();
    private final ShardAssignment shardAssignment = new ShardAssignment();
    private final DedicatedEventLoop diskLoop = new DedicatedEventLoop("replicas");
    private final List<String> calls = new CopyOnWriteArrayList<>();
    private final AtomicInteger releaseFailures = new AtomicInteger();
    private volatile boolean hasBacklog;
    private volatile boolean isRoutingReady = true;
    private volatile String incarnation = "first";
    private volatile String prefix = "";
    private LinkAndMappingManager bridges;

    @BeforeEach
    void open() {
        Duration timeout = Duration.ofMinutes(10);
        var replicator =
                new QueueReplicator(
                        directory.resolve("_r"), mapping -> "shop", NO_FORMATS, timeout, diskLoop);
        var context =
                new BridgeContext(
                        realm,
                        realm,
                        () -> isRoutingReady,
                        NO_FORMATS,
                        directory,
                        () -> "origin",
                        Map.of(),
                        shardAssignment,
                        replicator,
                        new MappingData(
                                directory, directory.resolve("_catalog"), realm, replicator),
                        new ConverterRegistry(directory, settings -> settings, () -> timeout));
        bridges = new LinkAndMappingManager(context, settings -> settings, () -> timeout);
        bridges.addConnector("sessions", new SessionConnector(), Map.of());
    }

    @AfterEach
    void close() {
        bridges.close();
        diskLoop.stopAndAwait();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void drainsAndReleasesRemovedShardWithItsFormerOptions(boolean restarts) throws Exception {
        start(mapping("in", 2, Map.of("topic", "old")));
        hasBacklog = true;
        if (restarts) {
            restart();
            assertThat(directory.resolve("_sources.json")).content().doesNotContain("hunter2");
        }

        apply(mapping("in", 1, Map.of("topic", "new")));

        pollUntil(() -> !realm.publications.isEmpty() && calls.contains("resume in-0 after old"));
        assertThat(calls).contains("drain in-1 old").noneMatch(it -> it.startsWith("release"));
        realm.publications.take().result().complete(1L);
        pollUntil(() -> calls.contains("release in-1 with hunter2"));
        assertThat(calls).noneMatch(it -> it.matches("(drain|release) in-0.*"));
        assertThat(bridges.mapping("in").orElseThrow().stats.delivered.sum()).isOne();
    }

    @Test
    void releasesAfterMappingAndLinkAreDeletedAndRetriesFailure() {
        start(mapping("in", 1, Map.of()));
        releaseFailures.set(1);

        bridges.apply(List.of(), List.of());

        pollUntil(() -> calls.contains("release in-0 with hunter2") && !isReleasing());
        assertThat(directory.resolve(DATA_ID)).doesNotExist();
        bridges.saveSourceState();
        assertThat(directory.resolve("_sources.json")).content().doesNotContain("in-0");
    }

    @Test
    void deadLettersOfDeletedMappingDoNotAwaitACopy() throws IOException {
        start(mapping("in", 1, Map.of()));
        bridges.mapping("in")
                .orElseThrow()
                .deadLetters
                .add(List.of(DeadLetter.of("invalid", new byte[1])), false);
        QueueReplicator replicator = bridges.context().replicator();
        assertThat(replicator.status(DATA_ID + "/dead-letters").unreplicatedBytes()).isPositive();
        releaseFailures.set(Integer.MAX_VALUE);

        apply();

        pollUntil(this::isReleasing);
        assertThat(replicator.status(DATA_ID + "/dead-letters").unreplicatedBytes()).isZero();
    }

    private static LinkSpec linkAt(String address) {
        Map<String, Object> settings = Map.of("password", "for " + address, "address", address);
        return new LinkSpec(LINK.name(), LINK.connector(), settings, UnknownKeyPolicy.REJECT);
    }

    @Test
    void startsAfreshAtAnotherBrokerAndReleasesTheFormerState() {
        MappingSpec mapping = mapping("in", 1, Map.of());
        start(mapping);

        bridges.apply(List.of(linkAt("other")), List.of(mapping));

        pollUntil(() -> calls.contains("release in-0 with hunter2") && !isReleasing());
        assertThat(calls)
                .containsExactly(
                        "open in-0", "open in-0", "drain in-0 ", "release in-0 with hunter2");
    }

    @Test
    void resumesStateAtAnotherAddressOfTheSameBroker() {
        start(mapping("in", 1, Map.of("topic", "old")));

        bridges.apply(List.of(linkAt("alias")), List.of(mapping("in", 1, Map.of("topic", "new"))));

        pollUntil(() -> calls.contains("resume in-0 after old"));
        assertNothingIsReleased(Set.of());
        assertThat(calls).noneMatch(it -> it.startsWith("drain"));
    }

    @Test
    void resumesWithChangedOptionsOnlyOnceTheEditIsStored() {
        MappingSpec stored = mapping("in", 1, Map.of("topic", "old"));
        start(stored);
        restart();
        bridges.setProvisional(true);

        apply(mapping("in", 1, Map.of("topic", "new")));

        pollUntil(
                () ->
                        bridges.mapping("in")
                                .orElseThrow()
                                .currentError()
                                .startsWith("waiting for the router"));
        assertThat(calls).noneMatch(it -> it.startsWith("resume"));
        bridges.setProvisional(false);
        pollUntil(() -> calls.contains("resume in-0 after old"));
    }

    @Test
    void drainsMappingThatIsDeletedWhilePaused() {
        start(mapping("in", 2, Map.of()));
        apply(mapping("in", 1, Map.of()).withPaused(true));
        assertNothingIsReleased(Set.of());

        apply();

        pollUntil(() -> calls.stream().filter(it -> it.startsWith("release")).count() == 2);
        assertThat(calls).contains("drain in-0 ", "drain in-1 ");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keepsStateOfMappingThatARestoredStoreLacks(boolean restarts) {
        start(mapping("in", 1, Map.of()));
        if (restarts) {
            restart();
        }
        incarnation = "second";

        apply();

        assertNothingIsReleased(Set.of());
        assertNothingIsReleased(Set.of());
    }

    @Test
    void keepsStateThatAnUnusableMappingMayTakeOver() {
        start(mapping("in", 1, Map.of()));

        bridges.apply(List.of(), List.of(mapping("renamed", 1, Map.of("session", "in"))));
        assertNothingIsReleased(Set.of());

        apply();
        assertNothingIsReleased(Set.of("renamed"));
    }

    @Test
    void forgetsStateThatAnotherNodeTakesOver() {
        start(mapping("in", 1, Map.of()));
        joinCluster("in#0");
        apply(mapping("renamed", 1, Map.of("session", "in")));
        assertNothingIsReleased(Set.of());

        apply();

        assertNothingIsReleased(Set.of());
    }

    @Test
    void keepsSessionThatTheFormerSettingsSelectNow() {
        MappingSpec mapping = mapping("in", 1, Map.of());
        start(mapping);
        restart();
        prefix = "other-host-";

        apply(mapping);

        assertNothingIsReleased(Set.of());
    }

    @Test
    void startsAfreshIfMappingReturnsRightAfterItsRelease() {
        MappingSpec mapping = mapping("in", 1, Map.of());
        start(mapping);
        apply();
        bridges.releaseUnusedState(Set.of(), incarnation);
        Timeouts.await().until(() -> calls.contains("release in-0 with hunter2"));

        start(mapping);

        assertThat(calls).noneMatch(it -> it.startsWith("resume"));
    }

    @Test
    void resumesOnlyAfterCatchingUpWithTheCluster() {
        MappingSpec mapping = mapping("in", 1, Map.of());
        start(mapping);
        restart();
        isRoutingReady = false;
        joinCluster("in#0");

        apply(mapping);

        pollUntil(() -> Collections.frequency(calls, "reachableNodes") > 2);
        assertThat(calls).noneMatch(it -> it.startsWith("resume"));
        isRoutingReady = true;
        pollUntil(() -> calls.contains("resume in-0 after "));
    }

    @Test
    void keepsStateThatARenamedMappingTakesOver() {
        start(mapping("in", 1, Map.of()));

        apply(mapping("renamed", 1, Map.of("session", "in")).withPaused(true));

        assertNothingIsReleased(Set.of());
    }

    @Test
    void keepsStateOfMappingThatIsQuarantinedOrLacksItsLink() {
        MappingSpec mapping = mapping("in", 1, Map.of());
        start(mapping);

        bridges.apply(List.of(), List.of(mapping));
        assertNothingIsReleased(Set.of());

        apply();
        assertNothingIsReleased(Set.of("in"));
    }

    @Test
    void stopsDrainingWhenTheMappingReturns() throws Exception {
        MappingSpec mapping = mapping("in", 1, Map.of());
        start(mapping);
        hasBacklog = true;
        apply();
        pollUntil(() -> !realm.publications.isEmpty());
        realm.publications
                .poll(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS)
                .result()
                .completeExceptionally(new IOException());

        apply(mapping);

        assertNothingIsReleased(Set.of());
    }

    @Test
    void leavesTheReleaseToTheOwnerOfTheShard() {
        start(mapping("in", 1, Map.of()));
        joinCluster("other#0");

        apply();

        assertNothingIsReleased(Set.of());
    }

    /** Joins a cluster of two nodes, in which this one owns a single shard. */
    private void joinCluster(String localShard) {
        var local = new Node("east", 1);
        InvocationHandler cluster =
                (self, method, arguments) -> {
                    calls.add(method.getName());
                    return switch (method.getName()) {
                        case "self" -> local;
                        case "isLocalOwner" -> localShard.equals(arguments[0]);
                        case "isDiscovering" -> false;
                        case "reachableNodes" -> Set.of(local, new Node("west", 1));
                        default -> null;
                    };
                };
        shardAssignment.connect(
                (Cluster)
                        Proxy.newProxyInstance(
                                Cluster.class.getClassLoader(),
                                new Class<?>[] {Cluster.class},
                                cluster));
    }

    private static MappingSpec mapping(String name, long shards, Map<String, Object> options) {
        var from = new HashMap<>(options);
        from.put("encoding", "string");
        return MappingSpec.read(
                Map.of(
                        "name", name,
                        "link", LINK.name(),
                        "shards", shards,
                        "from", from,
                        "action", Map.of("realm", FakeRealm.NAME, "topic", "com.example.in")));
    }

    private void apply(MappingSpec... mappings) {
        bridges.apply(List.of(LINK), List.of(mappings));
    }

    private void start(MappingSpec mapping) {
        apply(mapping);
        // Only a mapping that has opened all its sources reports their lag.
        pollUntil(() -> bridges.mapping(mapping.name()).orElseThrow().lag() == mapping.shards());
    }

    private void restart() {
        bridges.close();
        open();
    }

    private void pollUntil(BooleanSupplier condition) {
        Timeouts.await()
                .until(
                        () -> {
                            bridges.releaseUnusedState(Set.of(), incarnation);
                            return condition.getAsBoolean();
                        });
    }

    private boolean isReleasing() {
        return bridges.allLinks().size() > bridges.links().size();
    }

    private void assertNothingIsReleased(Set<String> quarantined) {
        bridges.releaseUnusedState(quarantined, incarnation);
        assertThat(isReleasing()).isFalse();
        assertThat(calls).noneMatch(it -> it.startsWith("release"));
    }

    private String session(String mapping, int shard, ConfigReader options) {
        options.findString("topic");
        return prefix + options.getString("session", mapping) + "-" + shard;
    }

    private final class SessionConnector implements BridgeConnector {
        @Override
        public Optional<String> sourceStateId(
                String link,
                ConfigReader settings,
                String mapping,
                int shard,
                ConfigReader options) {
            return Optional.of(session(mapping, shard, options));
        }

        @Override
        public String sourceAddress(ConfigReader settings, ConfigReader options) {
            return settings.getString("address", "");
        }

        @Override
        public boolean isSameBroker(
                String link,
                ConfigReader formerSettings,
                ConfigReader formerOptions,
                ConfigReader settings,
                ConfigReader options) {
            return sourceAddress(settings, options).equals("alias");
        }

        @Override
        public BrokerConnection open(String name, ConfigReader settings) {
            settings.findString("address");
            return new SessionConnection(settings.getString("password"));
        }
    }

    private final class SessionConnection implements BrokerConnection {
        private final String password;

        SessionConnection(String password) {
            this.password = password;
        }

        @Override
        public Source source(
                String mapping, int shard, ConfigReader options, RecordHandler handler) {
            calls.add("open " + session(mapping, shard, options));
            return new SessionSource(new CompletableFuture<>());
        }

        @Override
        public Source resumeSource(
                String mapping,
                int shard,
                ConfigReader options,
                ConfigReader previous,
                RecordHandler handler) {
            calls.add(
                    "resume "
                            + session(mapping, shard, options)
                            + " after "
                            + previous.getString("topic", ""));
            return new SessionSource(new CompletableFuture<>());
        }

        @Override
        public Optional<Source> drain(
                String mapping, int shard, ConfigReader options, RecordHandler handler) {
            calls.add(
                    "drain "
                            + session(mapping, shard, options)
                            + " "
                            + options.getString("topic", ""));
            var record =
                    new BridgeRecord(
                            "1", "a", null, List.of(), "x".getBytes(UTF_8), null, 0, Dict.EMPTY);
            return hasBacklog
                    ? Optional.of(new SessionSource(handler.accept(record).toCompletableFuture()))
                    : Optional.empty();
        }

        @Override
        public void release(String mapping, int shard, ConfigReader options) throws IOException {
            if (releaseFailures.getAndDecrement() > 0) {
                throw new IOException("the broker is down");
            }
            calls.add("release " + session(mapping, shard, options) + " with " + password);
        }

        @Override
        public void close() {}
    }

    private record SessionSource(CompletableFuture<Void> backlog) implements Source {
        @Override
        public boolean isDrained() {
            return backlog.isDone() && !backlog.isCompletedExceptionally();
        }

        @Override
        public long lag() {
            return 1;
        }

        @Override
        public void pause() {}

        @Override
        public void resume() {}

        @Override
        public void close() {}
    }
}
