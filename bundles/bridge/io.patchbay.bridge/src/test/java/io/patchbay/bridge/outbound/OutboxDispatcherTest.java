package io.patchbay.bridge.outbound;

import static io.patchbay.bridge.BridgeInvariant.assertCountersAddUp;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.SendResult;
import io.patchbay.api.bridge.Sink;
import io.patchbay.bridge.convert.ConversionContext;
import io.patchbay.bridge.convert.LoopDetector;
import io.patchbay.bridge.convert.OutboundConverter;
import io.patchbay.bridge.convert.RecordFields;
import io.patchbay.bridge.convert.TemplateContext;
import io.patchbay.bridge.delivery.DeliveryContext;
import io.patchbay.bridge.delivery.FailureTimes;
import io.patchbay.bridge.queue.DeadLetter;
import io.patchbay.bridge.queue.DeadLetterQueue;
import io.patchbay.bridge.queue.DurableOutbox;
import io.patchbay.bridge.queue.FormatLookup;
import io.patchbay.bridge.queue.Outbox;
import io.patchbay.bridge.queue.QueuedEvent;
import io.patchbay.bridge.queue.QueuedEventCodec;
import io.patchbay.bridge.spec.MappingSpec;
import io.patchbay.bridge.support.BufferAccount;
import io.patchbay.bridge.support.DeliveryPolicy;
import io.patchbay.bridge.support.MappingStats;
import io.patchbay.bridge.support.SendSlots;
import io.patchbay.bridge.support.TurnQueue;
import io.patchbay.support.concurrent.Backoff;
import io.patchbay.support.disk.DataOwner;
import io.patchbay.support.memory.NodeMemory;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.InvalidOptionException;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Tests the dispatcher with stub sinks and real queues. */
class OutboxDispatcherTest {
    private static final DataOwner OWNER = new DataOwner(DataOwner.Kind.QUEUE, "shop", "orders");
    private static final FormatLookup NO_FORMATS = name -> Optional.empty();
    private static final DeliveryPolicy POLICY =
            new DeliveryPolicy(
                    true,
                    new Backoff(Duration.ofMillis(1), Duration.ofMillis(5)),
                    Duration.ofHours(1),
                    Duration.ZERO);

    @TempDir Path directory;

    private final MappingStats stats = new MappingStats();
    private Function<Uri, String> topicOf = Uri::toString;
    private Outbox outbox;
    private DeadLetterQueue deadLetters;

    @BeforeEach
    void open() throws IOException {
        outbox = new DurableOutbox(directory.resolve("queue"), OWNER, NO_FORMATS, stats);
        deadLetters = new DeadLetterQueue(directory.resolve("dead"), OWNER, 8 << 20);
    }

    @AfterEach
    void close() throws IOException {
        assertCountersAddUp(stats, outbox::size);
        outbox.close();
        deadLetters.close();
    }

    /** Enqueues events, assigning keys round-robin. */
    private void publish(int count, int keys) throws IOException {
        outbox.add(
                IntStream.range(0, count)
                        .mapToObj(
                                i ->
                                        new QueuedEvent(
                                                "com.example.topic",
                                                i,
                                                System.currentTimeMillis(),
                                                Dict.EMPTY,
                                                Payload.of((long) i % keys, (long) i)))
                        .toList());
    }

    /** Runs a dispatcher until the outbox is empty. */
    private void run(Sink sink, DeliveryPolicy policy) throws Exception {
        OutboxDispatcher dispatcher = newDispatcher(sink, policy);
        for (long nanos = 0; outbox.size() > 0; nanos = dispatcher.poll()) {
            LockSupport.parkNanos(nanos);
        }
    }

    private OutboxDispatcher newDispatcher(Sink sink, DeliveryPolicy policy) throws Exception {
        stats.received.add(outbox.size());
        var context =
                new DeliveryContext(
                        policy, stats, deadLetters, new FailureTimes(), System::nanoTime);
        return newDispatcher(outbox, sink, context, topicOf);
    }

    /** Creates a dispatcher for events whose arguments are the key and the value. */
    static OutboxDispatcher newDispatcher(
            Outbox outbox, Sink sink, DeliveryContext context, Function<Uri, String> topicOf)
            throws Exception {
        MappingSpec spec =
                MappingSpec.read(
                        Map.of(
                                "name",
                                "test",
                                "link",
                                "test",
                                "match",
                                Map.of("realm", "realm1", "topic", "com.example.topic"),
                                "action",
                                Map.of(
                                        "key", "{{event.args |> head}}",
                                        "value", "{{event.args |> nth(2)}}",
                                        "options", Map.of("encoding", "string"))));

        var converter =
                new OutboundConverter(
                        spec,
                        new ConversionContext(
                                new TemplateContext(Map.of(), topicOf, Uri::of, false),
                                new LoopDetector(() -> "o", "test"),
                                NO_FORMATS,
                                context.stats()));
        Thread thread = Thread.currentThread();
        return new OutboxDispatcher(
                outbox,
                converter,
                new QueuedEventCodec(NO_FORMATS),
                sink,
                new SendSlots(0, () -> false, System::nanoTime).newShare(() -> {}),
                context,
                () -> LockSupport.unpark(thread));
    }

    private static String text(BridgeRecord record) {
        return new String(record.payload(), UTF_8);
    }

    private static Sink pipelined(Sink sink) {
        return new Sink() {
            @Override
            public CompletionStage<SendResult> send(BridgeRecord record) {
                return sink.send(record);
            }

            @Override
            public boolean supportsPipelining() {
                return true;
            }
        };
    }

    @Test
    void flushesSinkBeforeItRepeatsInterruptedAttempt() throws Exception {
        publish(1, 1);
        var interruptions = new AtomicInteger();

        run(
                new Sink() {
                    private boolean isFlushed;

                    @Override
                    public CompletionStage<SendResult> send(BridgeRecord record) {
                        interruptions.addAndGet(isFlushed ? 0 : 1);
                        return CompletableFuture.completedStage(
                                isFlushed ? SendResult.ACCEPTED : SendResult.interrupted("closed"));
                    }

                    @Override
                    public void flush() {
                        isFlushed = true;
                    }
                },
                POLICY);

        assertThat(interruptions).hasValue(1);
    }

    @Test
    void preservesOrderPerKeyDespiteRandomFailures() throws Exception {
        publish(2000, 7);
        var received = new HashMap<String, List<Integer>>();
        var random = new Random(1);
        try (ExecutorService broker = Executors.newFixedThreadPool(4)) {
            run(
                    record ->
                            CompletableFuture.supplyAsync(
                                    () -> {
                                        synchronized (received) {
                                            if (random.nextInt(5) == 0) {
                                                return SendResult.failed("busy");
                                            }
                                            received.computeIfAbsent(
                                                            String.valueOf(
                                                                    RecordFields.toValue(
                                                                            record.key())),
                                                            key -> new ArrayList<>())
                                                    .add(Integer.valueOf(text(record)));
                                            return SendResult.ACCEPTED;
                                        }
                                    },
                                    broker),
                    POLICY);
        }

        assertThat(received).hasSize(7);
        received.forEach((key, numbers) -> assertThat(numbers).isSorted().doesNotHaveDuplicates());
        assertThat(received.values().stream().mapToInt(List::size).sum()).isEqualTo(2000);
        assertThat(stats.delivered.sum()).isEqualTo(2000);
        assertThat(stats.retried.sum()).isPositive();
    }

    @Test
    @Timeout(60)
    void countsFailedTimeAcrossWindowsThatWereGivenUp() throws Exception {
        for (String value : List.of("0", "1")) {
            outbox.add(
                    List.of(
                            new QueuedEvent(
                                    "topic",
                                    1,
                                    1,
                                    Dict.EMPTY,
                                    Payload.of(0L, value, "x".repeat(900_000)))));
        }
        OutboxDispatcher dispatcher =
                newDispatcher(
                        record ->
                                CompletableFuture.completedStage(
                                        text(record).equals("0")
                                                ? SendResult.failed("500")
                                                : SendResult.ACCEPTED),
                        new DeliveryPolicy(
                                true, POLICY.backoff(), Duration.ofMillis(1500), Duration.ZERO));
        var holder = new BufferAccount("holder");
        TurnQueue.Turn waiter = TurnQueue.OUTBOUND.newTurn(() -> {});
        long limit = NodeMemory.SHARED.bridges().limit();
        try {
            holder.tryAdd(limit, TurnQueue.OUTBOUND.newTurn(() -> {}), false);
            holder.add(1 - limit); // keeps the turn
            new BufferAccount("waiter").tryAdd(limit, waiter, true);
            for (long nanos = 0;
                    deadLetters.size() == 0 && !Thread.interrupted();
                    nanos = dispatcher.poll()) {
                LockSupport.parkNanos(nanos);
            }
        } finally {
            waiter.stopWaiting();
            holder.add(-holder.bytes());
            dispatcher.drain();
        }
        assertThat(deadLetters.size()).isEqualTo(1);
    }

    @Test
    void honorsRequestedDelayAfterGivingUpMemory() throws Exception {
        publish(2000, 1);
        var attempts = new AtomicInteger();
        var throttled = SendResult.throttled("429", Duration.ofHours(1));
        OutboxDispatcher dispatcher =
                newDispatcher(
                        record -> {
                            attempts.incrementAndGet();
                            return CompletableFuture.completedStage(throttled);
                        },
                        POLICY);
        var holder = new BufferAccount("holder");
        TurnQueue.Turn waiter = TurnQueue.OUTBOUND.newTurn(() -> {});
        var budget = NodeMemory.SHARED.bridges();
        try {
            while (dispatcher.poll() == 0) {
                Thread.onSpinWait();
            }
            holder.tryAdd(budget.limit(), TurnQueue.OUTBOUND.newTurn(() -> {}), false);
            new BufferAccount("waiter").tryAdd(budget.limit(), waiter, false);
            long used = budget.used();
            while (budget.used() >= used) {
                LockSupport.parkNanos(dispatcher.poll());
            }
            dispatcher.poll();
            dispatcher.poll();
            assertThat(attempts).hasValue(1);
        } finally {
            waiter.stopWaiting();
            holder.add(-holder.bytes());
            dispatcher.drain();
        }
    }

    @Test
    void pipelinesRecordsAndResendsFromFirstFailure() throws Exception {
        publish(500, 1);
        var received = new ArrayList<Integer>();
        var batch = new ArrayList<CompletableFuture<SendResult>>();
        var records = new ArrayList<BridgeRecord>();
        int[] maxBatchSize = {0};
        Sink sink =
                new Sink() {
                    private int flushes;

                    @Override
                    public CompletionStage<SendResult> send(BridgeRecord record) {
                        records.add(record);
                        batch.add(new CompletableFuture<>());
                        return batch.getLast();
                    }

                    @Override
                    public void flush() {
                        maxBatchSize[0] = Math.max(maxBatchSize[0], batch.size());
                        int accepted = flushes++ < 3 ? batch.size() / 2 : batch.size();
                        for (int i = 0; i < batch.size(); i++) {
                            if (i < accepted) {
                                received.add(Integer.valueOf(text(records.get(i))));
                            }
                            batch.get(i)
                                    .complete(
                                            i < accepted
                                                    ? SendResult.ACCEPTED
                                                    : SendResult.failed("aborted"));
                        }
                        batch.clear();
                        records.clear();
                    }

                    @Override
                    public boolean supportsPipelining() {
                        return true;
                    }
                };

        run(sink, POLICY);

        assertThat(maxBatchSize[0]).isGreaterThan(1);
        assertThat(received).isEqualTo(IntStream.range(0, 500).boxed().toList());
    }

    @Test
    @Timeout(120) // the maximum backoff would block the test
    void lateResultDoesNotExtendBackoff() throws Exception {
        publish(2, 1);
        var first = new CompletableFuture<SendResult>();
        var policy =
                new DeliveryPolicy(
                        true,
                        new Backoff(Duration.ofMillis(1), Duration.ofDays(1)),
                        Duration.ofHours(1),
                        Duration.ZERO);

        run(
                pipelined(
                        record -> {
                            if (text(record).equals("0")) {
                                return first;
                            }
                            var result = new CompletableFuture<SendResult>();
                            result.complete(
                                    first.isDone()
                                            ? SendResult.ACCEPTED
                                            : SendResult.failed("busy"));
                            first.completeAsync(() -> SendResult.ACCEPTED);
                            return result;
                        }),
                policy);

        assertThat(stats.retried.sum()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void deadLettersRejectedRecordsAndContinues(boolean supportsPipelining) throws Exception {
        publish(10, 2);
        Sink rejectingSink =
                record -> {
                    if (text(record).equals("3")) {
                        return CompletableFuture.completedStage(SendResult.invalid("too large"));
                    }
                    if (text(record).equals("4")) {
                        throw new InvalidOptionException("qos", 7, "0 to 2");
                    }
                    return CompletableFuture.completedStage(SendResult.ACCEPTED);
                };

        run(supportsPipelining ? pipelined(rejectingSink) : rejectingSink, POLICY);

        assertThat(stats.delivered.sum()).isEqualTo(8);
        assertThat(deadLetters.list(-1, 10))
                .extracting(DeadLetter::cause)
                .containsExactlyInAnyOrder("too large", "option 'qos' is 7, expected 0 to 2");
    }

    @Test
    void deadLettersEventAfterRetryTimeout() throws Exception {
        publish(3, 1);
        var policy =
                new DeliveryPolicy(true, POLICY.backoff(), Duration.ofMillis(10), Duration.ZERO);

        run(
                record -> {
                    if (text(record).equals("1")) {
                        throw new IllegalStateException("no route");
                    }
                    return CompletableFuture.completedStage(SendResult.ACCEPTED);
                },
                policy);

        assertThat(stats.delivered.sum()).isEqualTo(2);
        assertThat(deadLetters.list(-1, 10).getFirst().cause())
                .isEqualTo("the key has failed for retry.timeout: IllegalStateException: no route");
    }

    @Test
    void waitsWhileDeadLettersAreFull() throws Exception {
        deadLetters.close();
        deadLetters = new DeadLetterQueue(directory.resolve("small"), OWNER, 1000);
        publish(100, 100);
        OutboxDispatcher dispatcher =
                newDispatcher(
                        record -> CompletableFuture.completedStage(SendResult.invalid("400")),
                        POLICY);
        var purged = new HashSet<Long>();

        while (outbox.size() > 0) {
            while (dispatcher.poll() == 0) {
                assertThat(deadLetters.size()).isLessThan(20);
            }
            assertThat(outbox.size() == 0 || !deadLetters.hasRoomAfter(0)).isTrue();
            purged.addAll(deadLetters.ids());
            deadLetters.remove(deadLetters.ids());
        }

        assertThat(purged).hasSize(100);
    }

    @Test
    void skipsEventWhoseConversionKeepsFailing() throws Exception {
        publish(1, 1);
        topicOf =
                uri -> {
                    throw new NoClassDefFoundError("codec");
                };
        OutboxDispatcher dispatcher =
                newDispatcher(
                        record -> CompletableFuture.completedStage(SendResult.ACCEPTED), POLICY);
        while (stats.retried.sum() == 0) {
            dispatcher.poll();
        }

        CompletableFuture<Integer> skipped = dispatcher.skip();
        dispatcher.poll();

        assertThat(skipped).isCompletedWithValue(1);
        assertThat(deadLetters.list(-1, 1).getFirst().cause())
                .startsWith("skipped")
                .contains("codec");
    }

    @Test
    void skipsEventsDroppedWhileWaiting() throws Exception {
        publish(3, 1);
        var sent = new ArrayList<String>();

        run(
                record -> {
                    sent.add(text(record));
                    if (sent.size() == 1) {
                        dropAllButLast();
                        return CompletableFuture.completedStage(SendResult.failed("not now"));
                    }
                    return CompletableFuture.completedStage(SendResult.ACCEPTED);
                },
                POLICY);

        assertThat(sent).containsExactly("0", "2");
    }

    private void dropAllButLast() {
        try {
            assertThat(outbox.dropOldest(outbox.bytes() * 2 / 3)).isEqualTo(2);
            stats.droppedFull.add(2);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void dropsExpiredEvents() throws Exception {
        outbox.add(
                List.of(
                        new QueuedEvent(
                                "com.example.topic", 1, 1000, Dict.EMPTY, Payload.of("k", "v"))));
        var policy =
                new DeliveryPolicy(
                        true, POLICY.backoff(), POLICY.retryTimeout(), Duration.ofDays(1));

        run(record -> CompletableFuture.completedStage(SendResult.ACCEPTED), policy);

        assertThat(stats.droppedExpired.sum()).isEqualTo(1);
        assertThat(stats.delivered.sum()).isZero();
    }

    @Test
    void doesNotRetryWithAtMostOnceDelivery() throws Exception {
        publish(3, 1);
        var policy =
                new DeliveryPolicy(false, POLICY.backoff(), POLICY.retryTimeout(), Duration.ZERO);

        run(record -> CompletableFuture.completedStage(SendResult.failed("busy")), policy);

        assertThat(stats.droppedAtMostOnce.sum()).isEqualTo(3);
        assertThat(stats.retried.sum()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void repeatsInterruptedAttemptsInOrderWithoutCountingThem(boolean isAtLeastOnce)
            throws Exception {
        publish(5, 1);
        var sent = new ArrayList<String>();
        var batch = new CompletableFuture<SendResult>();

        run(
                pipelined(
                        record -> {
                            if (batch.isDone()) {
                                sent.add(text(record));
                                return CompletableFuture.completedStage(SendResult.ACCEPTED);
                            }
                            if (text(record).equals("2")) {
                                batch.complete(SendResult.interrupted("another record"));
                            }
                            return batch;
                        }),
                new DeliveryPolicy(
                        isAtLeastOnce, POLICY.backoff(), POLICY.retryTimeout(), Duration.ZERO));

        assertThat(sent).containsExactly("0", "1", "2", "3", "4");
        assertThat(stats.retried.sum()).isZero();
    }

    @Test
    void deadLettersEventWhenConversionFails() throws Exception {
        outbox.add(
                List.of(
                        new QueuedEvent(
                                "com.example.topic", 1, 1000, Dict.EMPTY, Payload.of("k"))));

        run(record -> CompletableFuture.completedStage(SendResult.ACCEPTED), POLICY);

        assertThat(stats.delivered.sum()).isZero();
        assertThat(deadLetters.list(-1, 10).getFirst().cause())
                .startsWith("/action/value: event.args");
    }

    @Test
    void retriesConversionInOrderAfterEnvironmentFailure() throws Exception {
        publish(3, 1);
        var calls = new AtomicInteger();
        topicOf =
                uri -> {
                    int call = calls.incrementAndGet();
                    if (call >= 2 && call <= 5) {
                        throw new NoClassDefFoundError("codec");
                    }
                    return "topic";
                };
        var sent = new ArrayList<String>();

        run(
                record -> {
                    sent.add(text(record));
                    return CompletableFuture.completedStage(SendResult.ACCEPTED);
                },
                new DeliveryPolicy(true, POLICY.backoff(), Duration.ZERO, Duration.ZERO));

        assertThat(sent).containsExactly("0", "1", "2");
        assertThat(deadLetters.size()).isZero();
    }

    @Test
    void countsEventOnceIfDroppedWhileInFlight() throws Exception {
        publish(3, 1);

        run(
                record -> {
                    if (text(record).equals("0")) {
                        dropAllButLast();
                    }
                    return CompletableFuture.completedStage(SendResult.ACCEPTED);
                },
                POLICY);

        assertThat(stats.delivered.sum()).isEqualTo(1);
    }
}
