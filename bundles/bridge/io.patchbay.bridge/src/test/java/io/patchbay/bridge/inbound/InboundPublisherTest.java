package io.patchbay.bridge.inbound;

import static io.patchbay.bridge.BridgeInvariant.assertCountersAddUp;
import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.session.WampException;
import io.patchbay.bridge.FakeRealm;
import io.patchbay.bridge.convert.BridgeRecordCodec;
import io.patchbay.bridge.convert.ConversionContext;
import io.patchbay.bridge.convert.InboundConverter;
import io.patchbay.bridge.convert.LoopDetector;
import io.patchbay.bridge.convert.TemplateContext;
import io.patchbay.bridge.delivery.DeliveryContext;
import io.patchbay.bridge.delivery.FailureTimes;
import io.patchbay.bridge.mapping.RealmSessionTracker;
import io.patchbay.bridge.queue.DeadLetterQueue;
import io.patchbay.bridge.queue.FormatLookup;
import io.patchbay.bridge.spec.MappingSpec;
import io.patchbay.bridge.support.DeliveryPolicy;
import io.patchbay.bridge.support.MappingStats;
import io.patchbay.serializer.json.JsonSerializer;
import io.patchbay.support.concurrent.Backoff;
import io.patchbay.support.disk.DataOwner;
import io.patchbay.support.memory.NodeMemory;
import io.patchbay.testsupport.Timeouts;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.format.ValueReader;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.stream.Stream;

class InboundPublisherTest {
    private static final DataOwner OWNER = new DataOwner(DataOwner.Kind.QUEUE, "shop", "orders");
    private static final FormatLookup FORMATS = name -> Optional.of(new JsonSerializer());

    private static final Map<String, Object> PUBLISH =
            Map.of("type", "wamp_publish", "realm", FakeRealm.NAME);
    static final Map<String, Object> CALL =
            Map.of("type", "wamp_call", "realm", FakeRealm.NAME, "procedure", "com.example");

    @TempDir Path directory;

    private final FakeRealm realm = new FakeRealm();
    private final MappingStats stats = new MappingStats();
    private final RealmSessionTracker sessionTracker =
            new RealmSessionTracker(
                    realm, FakeRealm.NAME, RealmSessionTracker.BRIDGE_IDENTITY, new LongAdder());
    private DeadLetterQueue deadLetters;
    private InboundPublisher publisher;
    private volatile boolean isRoutingReady = true;

    private volatile Function<String, Uri> uriOf = Uri::of;

    /** Creates a converter that filters out records with the value {@code false}. */
    static InboundConverter newConverter(
            Map<String, Object> action, MappingStats stats, Function<String, Uri> uriOf)
            throws Exception {
        MappingSpec spec =
                MappingSpec.read(
                        Map.of(
                                "name",
                                "test",
                                "link",
                                "test",
                                "from",
                                Map.of("topics", "#"),
                                "filter",
                                "{{record.value}}",
                                "action",
                                action));
        var loopDetector = new LoopDetector(() -> "o", "test");
        return new InboundConverter(
                spec,
                new ConversionContext(
                        new TemplateContext(Map.of(), Uri::toString, uriOf, false),
                        loopDetector,
                        FORMATS,
                        stats));
    }

    private void open(Map<String, Object> action) throws Exception {
        deadLetters = new DeadLetterQueue(directory.resolve("dead-letters"), OWNER, 1 << 20);
        var backoff = new Backoff(Duration.ofMillis(1), Duration.ofMillis(5));
        var policy = new DeliveryPolicy(true, backoff, Duration.ofHours(1), Duration.ZERO);
        publisher =
                new InboundPublisher(
                                newConverter(action, stats, topic -> uriOf.apply(topic)),
                                sessionTracker,
                                new DeliveryContext(
                                        policy,
                                        stats,
                                        deadLetters,
                                        new FailureTimes(),
                                        System::nanoTime),
                                () -> isRoutingReady)
                        .start();
    }

    @AfterEach
    void close() throws IOException {
        assertCountersAddUp(stats, publisher::pendingCount);
        publisher.close();
        realm.publications.forEach(
                it -> it.result().completeExceptionally(new IOException("closed")));
        publisher.awaitSettled();
        assertCountersAddUp(stats, () -> 0);
        sessionTracker.close();
        deadLetters.close();
    }

    private CompletableFuture<Void> accept(String value) {
        return accept("com.example", value);
    }

    private CompletableFuture<Void> accept(String topic, String value) {
        return publisher
                .accept(
                        new BridgeRecord(
                                "1",
                                topic,
                                null,
                                List.of(),
                                value.getBytes(UTF_8),
                                null,
                                0,
                                Dict.EMPTY))
                .toCompletableFuture();
    }

    private FakeRealm.Publication next() throws InterruptedException {
        return realm.publications.poll(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS);
    }

    /**
     * Answers the next request as the router does, and returns its argument unless it was skipped.
     */
    private Object route(Throwable failure) throws InterruptedException {
        FakeRealm.Publication request = next();
        if (!request.condition().getAsBoolean()) {
            request.result().completeExceptionally(new CancellationException());
            return "skipped";
        }
        // The publisher's callback must run before the next request is routed.
        await().pollInterval(Duration.ofMillis(1))
                .until(() -> request.result().getNumberOfDependents() > 0);
        if (failure == null) {
            request.result().complete(1L);
        } else {
            request.result().completeExceptionally(failure);
        }
        return request.payload().args().getFirst();
    }

    private void awaitRequests(int count) {
        await().until(() -> realm.publications.size() == count);
    }

    @Test
    void pipelinesPublicationsAndRetriesInOrderAfterRefusal() throws Exception {
        open(PUBLISH);
        List<CompletableFuture<Void>> results = Stream.of("1", "2", "3").map(this::accept).toList();
        awaitRequests(3);

        assertThat(route(null)).isEqualTo(1L);
        assertThat(route(new WampException(WampException.QUOTA_EXCEEDED, Payload.EMPTY)))
                .isEqualTo(2L);
        assertThat(route(null)).isEqualTo("skipped");
        assertThat(results.get(1)).isNotDone();

        assertThat(route(null)).isEqualTo(2L);
        assertThat(route(null)).isEqualTo(3L);
        assertThat(results).allSatisfy(result -> assertThat(result).succeedsWithin(Timeouts.WAIT));
        assertThat(stats.retried.sum()).isEqualTo(1);
    }

    @Test
    void refusesReplayAtOnceWhileItsKeyIsStuck() throws Exception {
        open(PUBLISH);
        var unused = accept("1");
        route(new WampException(WampException.QUOTA_EXCEEDED, Payload.EMPTY));
        awaitRequests(1);
        var record =
                new BridgeRecord(
                        "2",
                        "com.example",
                        null,
                        List.of(),
                        "2".getBytes(UTF_8),
                        null,
                        0,
                        Dict.EMPTY);

        assertThat(publisher.replay(record))
                .failsWithin(Timeouts.WAIT)
                .withThrowableThat()
                .withMessageContaining("is being retried");
    }

    @Test
    void callsSequentiallyAndDrainsFilteredRecords() throws Exception {
        open(CALL);
        accept("1");
        for (int i = 0; i < 100_000; i++) {
            accept("false");
        }
        CompletableFuture<Void> last = accept("2");
        awaitRequests(1);
        assertThat(stats.filtered.sum()).isZero();

        assertThat(route(null)).isEqualTo(1L);
        assertThat(route(null)).isEqualTo(2L);

        assertThat(last).succeedsWithin(Timeouts.WAIT);
        assertThat(stats.filtered.sum()).isEqualTo(100_000);
    }

    @ParameterizedTest
    @ValueSource(strings = {"com.example.bad", "wamp.error.no_such_procedure"})
    void skipsRecordAndCancelsItsCall(String error) throws Exception {
        open(CALL);
        CompletableFuture<Void> poison = accept("1");
        accept("2");
        assertThat(route(new WampException(Uri.of(error), Payload.EMPTY))).isEqualTo(1L);
        FakeRealm.Publication retry = next();

        assertThat(publisher.skip()).succeedsWithin(Timeouts.WAIT).isEqualTo(1);

        assertThat(poison).isCompleted();
        assertThat(retry.result()).isCancelled();
        assertThat(route(null)).isEqualTo(2L);
        assertThat(BridgeRecordCodec.read(deadLetters.list(-1, 1).getFirst().content()).payload())
                .asString(UTF_8)
                .isEqualTo("1");
    }

    @Test
    void cancelsAndRetriesUnansweredCall() throws Exception {
        var action = new HashMap<>(CALL);
        action.put("options", Map.of("timeout", 1L));
        open(action);
        accept("1");
        FakeRealm.Publication first = next();
        next();
        assertThat(first.result()).isCancelled();
        assertThat(stats.lastError().cause()).contains("wamp.error.timeout");
    }

    @Test
    void failsRecordsQueuedBehindFailedRecord() throws Exception {
        open(CALL);
        accept("true");
        CompletableFuture<Void> second = accept("2");
        awaitRequests(1);
        publisher.close();

        route(new IOException("not now"));

        assertThat(second)
                .failsWithin(Timeouts.WAIT)
                .withThrowableThat()
                .withMessageContaining("stopped");
        assertThat(realm.publications).isEmpty();
    }

    @Test
    void holdsRecordsUntilRoutingIsReady() throws Exception {
        isRoutingReady = false;
        open(PUBLISH);
        accept("true");
        await().until(() -> publisher.currentError().startsWith("waiting"));
        assertThat(realm.publications).isEmpty();

        isRoutingReady = true;

        assertThat(route(null)).isEqualTo(true);
        assertThat(stats.retried.sum()).isZero();
    }

    @Test
    void pausesWhileConversionFailsForLocalReason() throws Exception {
        uriOf =
                topic -> {
                    throw new UnsatisfiedLinkError("codec");
                };
        open(PUBLISH);
        accept("1");
        accept("2");
        await().until(() -> stats.retried.sum() > 20);
        assertThat(publisher.currentError()).contains("codec");

        uriOf = Uri::of;

        assertThat(route(null)).isEqualTo(1L);
        assertThat(route(null)).isEqualTo(2L);
        assertThat(publisher.currentError()).isEmpty();
        assertThat(deadLetters.size()).isZero();
    }

    @Test
    void boundsBufferInBytesAndChargesBudget() throws Exception {
        open(CALL);
        long before = NodeMemory.SHARED.bridges().used();
        int count = 0;
        while (!publisher.isFull()) {
            accept('"' + "x".repeat(400_000) + '"');
            count++;
        }

        assertThat(count * 400_000L).isLessThan(InboundBuffer.MAX_BYTES + 400_000);
        assertThat(NodeMemory.SHARED.bridges().used() - before).isGreaterThan(count * 400_000L);

        for (int i = 0; i < count; i++) {
            route(null);
        }
        await().until(() -> NodeMemory.SHARED.bridges().used() <= before);
        assertThat(publisher.isFull()).isFalse();
    }

    @Test
    void resumesSourceWhileStuckRecordsLeaveRoomInBuffer() throws Exception {
        open(CALL);
        String value = '"' + "x".repeat((int) (InboundBuffer.MAX_BYTES / 20)) + '"';
        for (int i = 0; i < 15; i++) {
            accept("absent", value);
        }
        FakeRealm.Publication stuck = next();
        while (!publisher.isFull()) {
            accept("present", value);
        }
        for (int left = publisher.pendingCount() - 15; left > 0; left--) {
            route(null);
        }
        await().until(() -> publisher.pendingCount() == 15);
        assertThat(publisher.isFull()).isTrue();

        stuck.result()
                .completeExceptionally(
                        new WampException(WampError.NO_SUCH_PROCEDURE, Payload.EMPTY));

        await().until(() -> !publisher.isFull());
    }

    @Test
    @Tag("slow")
    void publishesNothingAfterSettling() throws Exception {
        open(CALL);
        accept("true");
        CompletableFuture<Void> buffered = accept("true");
        FakeRealm.Publication first = next();

        publisher.close();
        publisher.awaitSettled();
        first.result().complete(1L);

        assertThat(buffered)
                .failsWithin(Timeouts.WAIT)
                .withThrowableThat()
                .withMessageContaining("stopped");
        assertThat(realm.publications).isEmpty();
    }

    @Test
    void retriesFailedDeadLetterWrite() throws Exception {
        open(PUBLISH);
        uriOf =
                topic -> {
                    Thread.currentThread().interrupt(); // closes the file
                    throw new IllegalArgumentException("invalid topic");
                };

        assertThat(accept("1")).succeedsWithin(Timeouts.WAIT);

        assertThat(stats.lastError().cause()).startsWith("failed to store dead letters");
        assertThat(deadLetters.size()).isEqualTo(1);
    }

    @Test
    void marksDeadLetterWithoutContentAsUnreadable() throws Exception {
        open(PUBLISH);
        var record = new BridgeRecord("1", "t", null, List.of(), null, null, 0, Dict.EMPTY);

        assertThat(publisher.deadLetter(record, "corrupt")).succeedsWithin(Timeouts.WAIT);

        assertThat(BridgeRecordCodec.hasContent(deadLetters.list(-1, 1).getFirst().content()))
                .isFalse();
        assertThat(BridgeRecordCodec.hasContent(BridgeRecordCodec.write(record))).isTrue();
    }

    @Test
    void deadLettersValueThatIsTooDeepForAMessage() throws Exception {
        open(PUBLISH);
        int maxDepth = ValueReader.MAX_DEPTH - 2; // within the message and its arguments

        for (int depth = maxDepth + 3; depth >= maxDepth; depth--) {
            accept("[".repeat(depth) + "]".repeat(depth));
        }

        new JsonSerializer().newWriter().write(List.of(List.of(route(null))));
        await().until(() -> deadLetters.size() == 3);
    }

    @Test
    void reopensSessionThatWasKilled() throws Exception {
        open(PUBLISH);
        realm.isSessionKilled = true;

        accept("1");

        assertThat(route(null)).isEqualTo(1L);
        assertThat(realm.isSessionKilled).isFalse();
    }
}
