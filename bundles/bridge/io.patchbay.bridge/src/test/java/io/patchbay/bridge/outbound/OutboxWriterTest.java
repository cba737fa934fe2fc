package io.patchbay.bridge.outbound;

import static io.patchbay.bridge.BridgeInvariant.assertCountersAddUp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.session.WampException;
import io.patchbay.bridge.convert.LoopDetector;
import io.patchbay.bridge.queue.DurableOutbox;
import io.patchbay.bridge.queue.MemoryOutbox;
import io.patchbay.bridge.queue.Outbox;
import io.patchbay.bridge.queue.QueuedEvent;
import io.patchbay.bridge.spec.MappingSpec.OverflowPolicy;
import io.patchbay.bridge.support.DeliveryPolicy;
import io.patchbay.bridge.support.MappingStats;
import io.patchbay.support.concurrent.Backoff;
import io.patchbay.support.disk.DataOwner;
import io.patchbay.support.disk.Disk;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;

class OutboxWriterTest {
    private static final DataOwner OWNER = new DataOwner(DataOwner.Kind.QUEUE, "shop", "orders");
    private static final String TOPIC = "com.example.topic";
    private static final int CAPACITY_BYTES = 10_000;

    @TempDir Path directory;

    private final MappingStats stats = new MappingStats();
    private Outbox outbox;
    private OutboxWriter.QueueLimits limits;

    @BeforeEach
    void open() throws IOException {
        outbox = new DurableOutbox(directory.resolve("queue"), OWNER, name -> Optional.empty());
    }

    @AfterEach
    void close() throws IOException {
        outbox.close();
    }

    private OutboxWriter createWriter(OverflowPolicy overflowPolicy) {
        return createWriter(overflowPolicy, Duration.ZERO);
    }

    private OutboxWriter createWriter(OverflowPolicy overflowPolicy, Duration maxAge) {
        var policy = new DeliveryPolicy(true, Backoff.RECONNECT, Duration.ZERO, maxAge);
        limits = new OutboxWriter.QueueLimits(CAPACITY_BYTES, overflowPolicy, policy);
        return new OutboxWriter("test", TOPIC, false, stats);
    }

    private static CompletableFuture<Void> publish(OutboxWriter writer, long number) {
        return writer.onPublish(number, Dict.EMPTY, Payload.of("x".repeat(1000)))
                .toCompletableFuture();
    }

    private static CompletionStage<Void> noReplication() {
        return CompletableFuture.completedFuture(null);
    }

    @Test
    void delaysAcknowledgementUntilReplicated() throws Exception {
        OutboxWriter writer = createWriter(OverflowPolicy.DROP_NEWEST);
        var replicated = new CompletableFuture<Void>();
        var written = new CountDownLatch(1);
        try (OutboxWorker worker =
                writer.start(outbox, limits, () -> replicated, written::countDown)) {
            CompletableFuture<Void> published = publish(writer, 1);
            written.await();
            assertThat(published).isNotDone();

            replicated.complete(null);

            published.join();
            assertThat(worker.hasFailed()).isFalse();
        }
    }

    @Test
    void buffersEventsUntilOutboxIsOpen() throws Exception {
        OutboxWriter writer = createWriter(OverflowPolicy.DROP_NEWEST);
        CompletableFuture<Void> early = publish(writer, 1);
        assertThat(early).isNotDone();

        try (OutboxWorker worker =
                writer.start(outbox, limits, OutboxWriterTest::noReplication, () -> {})) {
            early.join();
            assertThat(worker.hasFailed()).isFalse();
        }

        assertThat(outbox.next().event().publication()).isEqualTo(1);
    }

    @Test
    void takesTopicFromEventDetailsForPatterns() throws Exception {
        OutboxWriter writer = createWriter(OverflowPolicy.DROP_NEWEST);
        try (OutboxWorker worker =
                writer.start(outbox, limits, OutboxWriterTest::noReplication, () -> {})) {
            writer.onPublish(
                            1, Dict.of("topic", "com.example.other").with("x_y", 1L), Payload.EMPTY)
                    .toCompletableFuture()
                    .join();
            assertThat(worker.hasFailed()).isFalse();
        }

        var event = outbox.next().event();
        assertThat(event.topic()).isEqualTo("com.example.other");
        assertThat(event.details()).isEqualTo(Dict.of("x_y", 1L));
    }

    @Test
    void rejectsNewestEventWhenFull() throws Exception {
        OutboxWriter writer = createWriter(OverflowPolicy.DROP_NEWEST);
        try (OutboxWorker worker =
                writer.start(outbox, limits, OutboxWriterTest::noReplication, () -> {})) {
            long accepted = 0;
            CompletableFuture<Void> last = publish(writer, accepted);
            while (last.handle((done, failure) -> failure == null).join()) {
                last = publish(writer, ++accepted);
            }

            assertThat(writer.overflowError()).isEqualTo("refusing events: the queue is full");
            assertThat(writer.currentError()).isEmpty();
            assertThat(accepted).isBetween(5L, 10L);
            assertThatThrownBy(last::join).hasMessageContaining("the queue is full");
            assertThat(stats.droppedFull.sum()).isEqualTo(1);
            assertThat(outbox.size()).isEqualTo(accepted);
            assertThat(worker.hasFailed()).isFalse();
        }
    }

    @Test
    void dropsOldestEventsWhenFull() throws Exception {
        OutboxWriter writer = createWriter(OverflowPolicy.DROP_OLDEST);
        try (OutboxWorker worker =
                writer.start(outbox, limits, OutboxWriterTest::noReplication, () -> {})) {
            for (int i = 0; i < 100; i++) {
                publish(writer, i).join();
            }
            assertThat(worker.hasFailed()).isFalse();
        }

        assertThat(writer.overflowError()).startsWith("dropping the oldest events");
        assertThat(outbox.bytes()).isLessThan(CAPACITY_BYTES + 2000);
        assertThat(stats.droppedFull.sum()).isEqualTo(100 - outbox.size());
        assertThat(outbox.next().event().publication()).isEqualTo(100 - outbox.size());
    }

    /** Expiry must also work without a dispatcher, as during a broker outage. */
    @Test
    void dropsExpiredEventsToFreeCapacity() throws Exception {
        OutboxWriter writer = createWriter(OverflowPolicy.DROP_NEWEST, Duration.ofDays(1));
        outbox.add(
                IntStream.range(0, 200)
                        .mapToObj(
                                i -> new QueuedEvent(TOPIC, i, 1000, Dict.EMPTY, Payload.of("old")))
                        .toList());
        assertThat(outbox.bytes()).isGreaterThan(CAPACITY_BYTES);

        try (OutboxWorker worker =
                writer.start(outbox, limits, OutboxWriterTest::noReplication, () -> {})) {
            publish(writer, 200).join();
            assertThat(worker.hasFailed()).isFalse();
        }

        assertThat(stats.droppedExpired.sum()).isPositive().isEqualTo(201 - outbox.size());
        assertThat(stats.droppedFull.sum()).isZero();
        assertThat(writer.overflowError()).isEmpty();
    }

    @Test
    void appliesBackPressureWhenFull() throws Exception {
        OutboxWriter writer = createWriter(OverflowPolicy.SLOW_PUBLISHER);
        try (OutboxWorker worker =
                writer.start(outbox, limits, OutboxWriterTest::noReplication, () -> {})) {
            CompletableFuture<Void> last = publish(writer, 0);
            for (int i = 1; i < 50; i++) {
                last = publish(writer, i);
            }
            for (int settled = 0; settled < 50; ) {
                Outbox.Entry next = outbox.next();
                if (next != null) {
                    assertThat(next.event().publication()).isEqualTo(settled++);
                    outbox.acknowledge(next);
                    outbox.checkpoint();
                }
            }
            last.join();
            assertThat(worker.hasFailed()).isFalse();
        }

        assertThat(stats.droppedFull.sum()).isZero();
        assertThat(writer.overflowError()).isEmpty();
    }

    @Test
    void discardsInFlightEventsOnRewindOfMemoryOutbox() throws Exception {
        OutboxWriter writer = createWriter(OverflowPolicy.DROP_OLDEST);
        try (Outbox memory = new MemoryOutbox();
                OutboxWorker worker =
                        writer.start(memory, limits, OutboxWriterTest::noReplication, () -> {})) {
            publish(writer, 1).join();
            publish(writer, 2).join();

            assertThat(memory.next().event().publication()).isEqualTo(1);
            assertThat(memory.rewind()).as("the in-flight event is discarded").isEqualTo(1);
            assertThat(memory.next().event().publication()).isEqualTo(2);
            assertThat(worker.hasFailed()).isFalse();
        }
    }

    @Test
    void keepsInboundEventsInOrderWhileQueueIsFull() throws Exception {
        OutboxWriter writer = createWriter(OverflowPolicy.DROP_NEWEST);
        Dict inbound = Dict.of(LoopDetector.DETAIL, "hop");
        try (OutboxWorker worker =
                writer.start(outbox, limits, OutboxWriterTest::noReplication, () -> {})) {
            writer.onPublish(0, inbound, Payload.of("x".repeat(CAPACITY_BYTES)))
                    .toCompletableFuture()
                    .join();
            var first = writer.onPublish(1, inbound, Payload.of("x")).toCompletableFuture();
            assertThatThrownBy(publish(writer, 9)::join).hasMessageContaining("the queue is full");
            var second = writer.onPublish(2, inbound, Payload.of("x")).toCompletableFuture();
            assertThat(first).isNotDone();
            assertCountersAddUp(stats, () -> outbox.size() + writer.unwrittenEvents());

            outbox.acknowledge(outbox.next());
            second.join();

            assertThat(first).isCompleted();
            assertThat(worker.hasFailed()).isFalse();
        }
        assertThat(outbox.next().event().publication()).isEqualTo(1);
        assertThat(outbox.next().event().publication()).isEqualTo(2);
    }

    @ParameterizedTest
    @EnumSource(names = {"DROP_NEWEST", "DROP_OLDEST"})
    void refusesBacklogAndKeepsQueuedEventsWhileShareIsFull(OverflowPolicy policy) {
        OutboxWriter writer = createWriter(policy);
        var large = new OutboxWriter.QueueLimits(1 << 30, policy, limits.policy());
        long mostOfDisk = (directory.toFile().getUsableSpace() - (1L << 30)) / 10 * 9;
        try (OutboxWorker worker =
                writer.start(outbox, large, OutboxWriterTest::noReplication, () -> {})) {
            Disk.Lease full = outbox.tryReserve(mostOfDisk, Disk.Purpose.ADD);
            try (full) {
                writer.onPublish(1, Dict.EMPTY, Payload.of("x".repeat(100_000)))
                        .toCompletableFuture()
                        .join();
                assertThatThrownBy(() -> writer.admit(Dict.EMPTY, Payload.EMPTY))
                        .isInstanceOf(WampException.class);
                assertThat(writer.overflowError()).contains("disk limit");
                assertThatThrownBy(publish(writer, 2)::join).hasMessageContaining("disk limit");
            }
            publish(writer, 3).join();
            assertThat(outbox.size()).isEqualTo(2);
            assertThat(stats.droppedFull.sum()).isEqualTo(1);
            assertThat(worker.hasFailed()).isFalse();
        }
    }

    @ParameterizedTest
    @EnumSource
    void keepsEventsThatWereTakenOverBeyondLimit(OverflowPolicy policy) {
        OutboxWriter writer = createWriter(policy);
        var event = new QueuedEvent(TOPIC, 1, 1, Dict.EMPTY, Payload.of("x".repeat(1000)));
        try (OutboxWorker worker =
                writer.start(outbox, limits, OutboxWriterTest::noReplication, () -> {})) {
            for (int i = 0; i < 2; i++) {
                assertThat(worker.takeOver(outbox, Collections.nCopies(20, event))).isCompleted();
                publish(writer, 2);
            }
        }

        assertThat(outbox.size()).isGreaterThan(35);
    }

    @Test
    void refusesTakeoverAfterStop() {
        OutboxWriter writer = createWriter(OverflowPolicy.DROP_NEWEST);
        var event = new QueuedEvent(TOPIC, 1, 1, Dict.EMPTY, Payload.EMPTY);
        OutboxWorker worker =
                writer.start(outbox, limits, OutboxWriterTest::noReplication, () -> {});
        worker.close();

        assertThat(worker.takeOver(outbox, List.of(event))).isCompletedExceptionally();
        assertThat(outbox.size()).isZero();
    }
}
