package io.patchbay.itests.interop;

import static io.patchbay.itests.interop.PageShell.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.itests.brokers.TcpProxy;
import io.patchbay.testsupport.TestCertificate;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Runs the programs of {@code docs/guides/resuming.md} through outages. Each library reads once by
 * position and once by name, behind a proxy that acts as their load balancer.
 */
@ExtendWith(InteropFixture.Extension.class)
class ResumeIT {
    private static final Path PAGE = Path.of("../../distribution/docs/guides/resuming.md");
    private static final List<String> PROGRAMS =
            List.of("orders-autobahn.js", "orders.py", "orders-wampy.js");
    private static final Pattern LISTING =
            Pattern.compile("```(?:js|json|python)\n(.*?)```", Pattern.DOTALL);

    /** The {@code events_max} of the example's rule. */
    private static final int RETAINED_EVENTS = 10_000;

    private static final int BATCH = 50;

    @TempDir private Path folder;
    private final List<RunningRouter> nodes = new ArrayList<>();
    private final List<OrderPublisher> publishers = new ArrayList<>();
    private final List<OrderReader> readers = new ArrayList<>();
    private TcpProxy proxy;

    @AfterEach
    void stop() throws IOException {
        readers.forEach(OrderReader::close);
        nodes.forEach(RunningRouter::close);
        for (OrderPublisher publisher : publishers) {
            publisher.close();
        }
        if (proxy != null) {
            proxy.close();
        }
    }

    @Test
    void listingsMatchExampleFiles() throws IOException {
        var files = new StringBuilder(Files.readString(OrderReader.EXAMPLES.resolve("realm.json")));
        for (String program : PROGRAMS) {
            files.append(Files.readString(OrderReader.EXAMPLES.resolve(program)));
        }

        assertThat(LISTING.matcher(Files.readString(PAGE)).results())
                .hasSize(2)
                .allSatisfy(listing -> assertThat(files).contains(listing.group(1)));
    }

    @Test
    void resumesOnOneNodeOrReportsGap(InteropFixture fixture) throws Exception {
        addPublisher(fixture.router());
        startReaders(fixture.router());

        publishWhileReadersAreAway();
        reportsGapBeyondRetention(fixture.router());
    }

    @Test
    @Tag("extended")
    void resumesThroughRollingRestartAndCrashOrReportsGap() throws Exception {
        var certificate = TestCertificate.create(folder, "localhost");
        for (String name : List.of("n1", "n2", "n3")) {
            var variables = Map.of("PATCHBAY_NODE_NAME", name, "PATCHBAY_CLUSTER_SEEDS", seeds());
            nodes.add(RunningRouter.start(folder.resolve(name), certificate, variables));
            addPublisher(nodes.getLast());
        }
        startReaders(nodes.getFirst());

        proxy.setTargetPort(nodes.getLast().port("http-public"));
        publishWhileReadersAreAway();
        updateEventLogUnderLoad(nodes.getLast());
        for (int i = 0; i < nodes.size(); i++) {
            restartUnderLoad(i, RunningRouter::terminate);
        }
        restartUnderLoad(0, RunningRouter::kill);
        reportsGapBeyondRetention(nodes.get(1));
    }

    private String seeds() {
        return nodes.stream()
                .filter(node -> node.handle().isAlive())
                .map(node -> "127.0.0.1:" + node.port("cluster"))
                .collect(Collectors.joining(","));
    }

    private void addPublisher(RunningRouter node) throws IOException {
        publishers.add(new OrderPublisher("publisher" + publishers.size()));
        publishers.getLast().connect(node);
    }

    private void startReaders(RunningRouter node) throws IOException {
        proxy = new TcpProxy(node.port("http-public"));
        String url = "ws://127.0.0.1:" + proxy.port() + "/ws";
        for (String program : PROGRAMS) {
            readers.add(new OrderReader(program, url, false, folder));
            readers.add(new OrderReader(program, url, true, folder));
        }
        awaitLiveEvents("start", node);
    }

    /** Waits until all readers have a position, which shows only in the events that they print. */
    private void awaitLiveEvents(String name, RunningRouter node) throws IOException {
        try (var probe = new OrderPublisher(name)) {
            probe.connect(node);
            eventually()
                    .pollInterval(Duration.ofMillis(200))
                    .untilAsserted(
                            () -> {
                                probe.publish(1);
                                assertThat(readers)
                                        .noneMatch(reader -> reader.numbersOf(name).isEmpty());
                            });
        }
    }

    /** Cuts the connections. The durable readers also lose their process, and so their position. */
    private void publishWhileReadersAreAway() throws IOException {
        List<OrderReader> durable = readers.stream().filter(OrderReader::isDurable).toList();
        publishBatches();
        proxy.block();
        durable.forEach(OrderReader::close);
        publishBatches();
        proxy.unblock();
        for (OrderReader reader : durable) {
            reader.start();
        }
        publishBatches();
        assertComplete();
    }

    /**
     * Stops the node of the readers while its publisher is busy. They must get all acknowledged
     * events from another node before it returns, and then catch up on the restarted node.
     */
    private void restartUnderLoad(int index, Consumer<RunningRouter> stop) throws Exception {
        RunningRouter node = nodes.get(index);
        RunningRouter other = nodes.get((index + 1) % nodes.size());
        OrderPublisher publisher = publishers.get(index);
        moveReadersTo(node);
        proxy.setTargetPort(other.port("http-public"));

        var started = new CompletableFuture<Void>();
        Thread load = Thread.ofPlatform().start(() -> publishUntilFailure(publisher, started));
        started.join();
        stop.accept(node);
        load.join();
        node.exitCode();
        publisher.connect(other);
        publishBatches();
        assertComplete();

        proxy.block();
        publishBatches();
        node.restart(Map.of("PATCHBAY_CLUSTER_SEEDS", seeds()));
        publisher.connect(node);
        moveReadersTo(node);
    }

    /** Replaces the bundle on the node of the readers, which must refuse no publication. */
    private void updateEventLogUnderLoad(RunningRouter node) throws IOException {
        node.deployWithVersion("io.patchbay.eventlog", "0.1.99");
        eventually()
                .pollInterval(Duration.ofMillis(50))
                .until(
                        () -> {
                            publishers.get(nodes.indexOf(node)).publish(BATCH);
                            return node.log().contains("Updated bundle");
                        });
        publishBatches();
        assertComplete();
    }

    private void moveReadersTo(RunningRouter node) throws IOException {
        proxy.setTargetPort(node.port("http-public"));
        proxy.block();
        publishBatches();
        proxy.unblock();
        assertComplete();
    }

    /** Stays within the retention, even if the node takes long to stop. */
    private static void publishUntilFailure(
            OrderPublisher publisher, CompletableFuture<Void> started) {
        try {
            for (int i = 0; i < RETAINED_EVENTS / 2 / BATCH; i++) {
                publisher.publish(BATCH);
                started.complete(null);
            }
        } catch (IOException e) {
            started.completeExceptionally(e); // expected once the load has started
        }
    }

    private void publishBatches() throws IOException {
        for (OrderPublisher publisher : publishers) {
            publisher.publish(BATCH);
        }
    }

    /** Asserts that each reader has all acknowledged events, in the order of their publisher. */
    private void assertComplete() {
        for (OrderReader reader : readers) {
            for (OrderPublisher publisher : publishers) {
                int last = publisher.acknowledged();
                eventually()
                        .alias(reader + " has event " + last + " of " + publisher.name())
                        .until(() -> reader.numbersOf(publisher.name()).contains(last));
                assertThat(reader.numbersOf(publisher.name()).stream().distinct().toList())
                        .as("%s from %s", reader, publisher.name())
                        .isEqualTo(IntStream.rangeClosed(1, last).boxed().toList());
            }
            assertThat(reader.gaps()).as("gaps of %s", reader).isEqualTo(initialGaps(reader));
        }
    }

    /** The first read of a durable subscription reports that it does not exist. */
    private static long initialGaps(OrderReader reader) {
        return reader.isDurable() ? 1 : 0;
    }

    private void reportsGapBeyondRetention(RunningRouter node) throws IOException {
        proxy.block();
        for (OrderPublisher publisher : publishers) {
            publisher.publish(RETAINED_EVENTS / publishers.size() + BATCH);
        }
        proxy.unblock();

        awaitLiveEvents("end", node);
        for (OrderReader reader : readers) {
            assertThat(reader.gaps()).as("gaps of %s", reader).isEqualTo(initialGaps(reader) + 1);
        }
    }
}
