package io.patchbay.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.bridge.BridgeConnector;
import io.patchbay.api.bridge.Delivery;
import io.patchbay.api.bridge.Link;
import io.patchbay.api.bridge.Options;
import io.patchbay.api.bridge.Parcel;
import io.patchbay.api.bridge.Sender;
import io.patchbay.bridge.queue.Formats;
import io.patchbay.bridge.spec.LinkSpec;
import io.patchbay.bridge.spec.MappingSpec;
import io.patchbay.bridge.takeover.Replicator;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;

/** Mappings that come, change and go, with real queues and a broker that is a list. */
class BridgesTest {
    private static final Formats NO_FORMATS = name -> Optional.empty();
    private static final String TOPIC = "com.example.orders";

    @TempDir Path folder;

    private final LocalRealm realm = new LocalRealm();
    private final DiskLoop disk = new DiskLoop("replicas");
    private final BlockingQueue<String> arrived = new LinkedBlockingQueue<>();
    private final List<String> paths = new CopyOnWriteArrayList<>();
    private volatile String origin = "own";

    /** Whether the next parcel brings an interrupt, as a link that has to close in spite of it. */
    private final AtomicBoolean isInterrupting = new AtomicBoolean();

    /** What happens while a sender closes. */
    private volatile Runnable meanwhile = () -> {};

    private Bridges bridges;

    @BeforeEach
    void open() {
        var replicas = folder.resolve("_replicas");
        var around =
                new Surroundings(
                        realm,
                        realm,
                        () -> true,
                        NO_FORMATS,
                        folder,
                        () -> origin,
                        Map.of(),
                        new Owners(),
                        new Replicator(replicas, NO_FORMATS, Duration.ofSeconds(5), disk));
        bridges = new Bridges(around, settings -> settings);
        bridges.add("list", new ListConnector());
    }

    @AfterEach
    void close() {
        bridges.close();
        disk.close();
    }

    private final class ListConnector implements BridgeConnector {
        @Override
        public Link open(String name, Options settings) {
            return new Link() {
                @Override
                public Sender sender(String mapping, Options options) {
                    return new ListSender();
                }

                @Override
                public void close() {}
            };
        }
    }

    private final class ListSender implements Sender {
        @Override
        public CompletionStage<Delivery> send(Parcel parcel) {
            paths.add(parcel.headers().get(Route.HEADER));
            arrived.add(new String(parcel.payload(), UTF_8));
            if (isInterrupting.getAndSet(false)) {
                Thread.currentThread().interrupt();
            }
            return CompletableFuture.completedStage(Delivery.ACCEPTED);
        }

        @Override
        public void close() {
            meanwhile.run();
        }
    }

    /** A mapping of these events, whose parcels begin with that text. */
    private static MappingSpec orders(String match, String topic, String text) throws Exception {
        return MappingSpec.read(
                Map.of(
                        "name",
                        "orders",
                        "bridge",
                        "list",
                        "match",
                        Map.of(
                                "realm",
                                LocalRealm.NAME,
                                "topic",
                                topic,
                                "options",
                                Map.of("match", match)),
                        "action",
                        Map.of(
                                "value",
                                text + "{{event.args |> head}}",
                                "options",
                                Map.of("encoding", "string"))));
    }

    private void apply(MappingSpec... mappings) {
        bridges.apply(List.of(new LinkSpec("list", "list", Map.of())), List.of(mappings));
    }

    /** The next parcels; fewer if they do not come. */
    private List<String> arrivals(int count) throws InterruptedException {
        var some = new ArrayList<String>();
        String next = "";
        while (some.size() < count && next != null) {
            next = arrived.poll(1, TimeUnit.MINUTES);
            some.add(String.valueOf(next));
        }
        return some;
    }

    @ParameterizedTest
    @CsvSource({"exact, com.example.orders", "prefix, com.example."})
    void whatIsPublishedWhileAMappingChangesArrivesOnceAndInOrder(String match, String topic)
            throws Exception {
        apply(orders("exact", TOPIC, "old "));
        realm.publish(TOPIC, 1).join();
        assertThat(arrivals(1)).containsExactly("old 1");
        var acknowledged = new ArrayList<CompletableFuture<Void>>();
        meanwhile =
                () -> {
                    for (int i = 2; i < 100; i++) {
                        acknowledged.add(realm.publish(TOPIC, i));
                    }
                };

        apply(orders(match, topic, "new "));
        meanwhile = () -> {};
        acknowledged.add(realm.publish(TOPIC, 100));

        CompletableFuture.allOf(acknowledged.toArray(CompletableFuture[]::new)).join();
        assertThat(arrivals(99))
                .isEqualTo(IntStream.rangeClosed(2, 100).mapToObj(i -> "new " + i).toList());
        assertThat(arrived).isEmpty();
    }

    @Test
    void whatIsAcknowledgedWhileAMappingEndsIsThereForTheNextOfItsName() throws Exception {
        MappingSpec orders = orders("exact", TOPIC, "");
        apply(orders);
        realm.publish(TOPIC, 1);
        assertThat(arrivals(1)).containsExactly("1");
        apply(orders.withPaused(true));
        CompletableFuture<Void> acknowledged = realm.publish(TOPIC, 2);

        apply();

        acknowledged.join();
        apply(orders);
        assertThat(arrivals(1)).containsExactly("2");
    }

    @Test
    void renamingAMappingLeavesNoGap() throws Exception {
        MappingSpec orders = orders("exact", TOPIC, "");
        apply(orders);
        var renamed = new HashMap<>(orders.json());
        renamed.put("name", "renamed");
        realm.afterTapClosed = () -> realm.publish(TOPIC, 1);

        apply(MappingSpec.read(renamed));

        assertThat(arrivals(1)).containsExactly("1");
    }

    @Test
    void mappingThatFailsToStartRejectsEventsUntilRemoved() throws Exception {
        Files.writeString(folder.resolve("orders"), "not a directory");

        apply(orders("exact", TOPIC, ""));
        assertThat(realm.publish(TOPIC, 1)).isCompletedExceptionally();

        apply();
        assertThat(realm.publish(TOPIC, 2)).isCompleted();
    }

    @Test
    void reconfigurationAfterCloseStartsNothing() throws Exception {
        bridges.close();

        apply(orders("exact", TOPIC, ""));

        assertThat(bridges.mappings()).isEmpty();
    }

    @Test
    void aQueueThatCannotBeReadOutlivesItsMapping() throws Exception {
        Path queue = folder.resolve("orders/queue");
        Files.createDirectories(queue.getParent());
        Files.writeString(queue, "no folder");
        apply(orders("exact", TOPIC, ""));

        apply();

        assertThat(queue).exists();
    }

    @Test
    void aQueueWhoseFilesAnInterruptHasClosedIsOpenedAnew() throws Exception {
        apply(orders("exact", TOPIC, ""));
        isInterrupting.set(true);

        realm.publish(TOPIC, 1).join();

        assertThat(arrivals(2)).as("nobody could note that it had arrived").containsOnly("1");
        realm.publish(TOPIC, 2).join();
        assertThat(arrivals(1)).containsExactly("2");
        apply();
        assertThat(folder.resolve("orders")).doesNotExist();
    }

    @Test
    void aMappingKnowsTheNameOfItsClusterAsSoonAsTheNodeDoes() throws Exception {
        apply(orders("exact", TOPIC, ""));
        realm.publish(TOPIC, 1);
        arrivals(1);

        origin = "common";
        realm.publish(TOPIC, 2);
        arrivals(1);

        assertThat(paths)
                .containsExactly(
                        new Route(() -> "own", "list").path(Map.of(), TOPIC),
                        new Route(() -> "common", "list").path(Map.of(), TOPIC));
    }
}
