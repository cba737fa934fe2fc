package io.patchbay.bridge.inbound;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.bridge.FakeRealm;
import io.patchbay.bridge.convert.ConversionContext;
import io.patchbay.bridge.convert.InboundConverter;
import io.patchbay.bridge.convert.LoopDetector;
import io.patchbay.bridge.convert.TemplateContext;
import io.patchbay.bridge.mapping.RealmSessionTracker;
import io.patchbay.bridge.queue.DeadLetterQueue;
import io.patchbay.bridge.queue.FormatLookup;
import io.patchbay.bridge.spec.MappingSpec;
import io.patchbay.bridge.support.DeliveryPolicy;
import io.patchbay.bridge.support.MappingStats;
import io.patchbay.serializer.json.JsonSerializer;
import io.patchbay.support.retry.Backoff;
import io.patchbay.wamp.Dict;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

class InboundPublisherTest {
    private static final FormatLookup FORMATS = name -> Optional.of(new JsonSerializer());

    @TempDir Path directory;

    private final FakeRealm realm = new FakeRealm();
    private final MappingStats stats = new MappingStats();
    private final RealmSessionTracker sessionTracker =
            new RealmSessionTracker(realm, FakeRealm.NAME);
    private DeadLetterQueue deadLetters;
    private InboundPublisher publisher;
    private volatile boolean isRoutingReady = true;

    /** Creates a publisher that filters out records with the value {@code false}. */
    @BeforeEach
    void open() throws Exception {
        MappingSpec spec =
                MappingSpec.read(
                        Map.of(
                                "name",
                                "test",
                                "bridge",
                                "test",
                                "from",
                                Map.of("topics", "#"),
                                "filter",
                                "{{record.value}}",
                                "action",
                                Map.of("type", "wamp_publish", "realm", FakeRealm.NAME)));
        var loopDetector = new LoopDetector(() -> "o", "test");
        var converter =
                new InboundConverter(
                        spec,
                        new ConversionContext(TemplateContext.EMPTY, loopDetector, FORMATS, stats));
        deadLetters = new DeadLetterQueue(directory, 1 << 20);
        publisher =
                new InboundPublisher(
                        converter,
                        sessionTracker,
                        new DeliveryPolicy(true, Backoff.RECONNECT, 0, Duration.ZERO),
                        stats,
                        deadLetters,
                        () -> isRoutingReady);
    }

    @AfterEach
    void close() throws IOException {
        publisher.close();
        sessionTracker.close();
        deadLetters.close();
    }

    private CompletableFuture<Void> accept(String value) {
        return publisher
                .accept(
                        new BridgeRecord(
                                "1",
                                "com.example",
                                null,
                                List.of(),
                                value.getBytes(UTF_8),
                                null,
                                0,
                                Dict.EMPTY))
                .toCompletableFuture();
    }

    @Test
    void publishesRecordsOfOneKeySequentially() {
        accept("true");
        CompletableFuture<Void> second = accept("\"second\"");
        assertThat(realm.publications).hasSize(1);

        realm.publications.remove().result().complete(1L);

        FakeRealm.Publication next = realm.publications.remove();
        assertThat(next.payload().args()).containsExactly("second");
        assertThat(second).isNotDone();
        next.result().complete(2L);
        assertThat(second).isCompleted();
        assertThat(publisher.pendingCount()).isZero();
    }

    @Test
    void drainsManyFilteredRecordsBehindInFlightRecord() {
        accept("true");
        for (int i = 0; i < 100_000; i++) {
            accept("false");
        }
        CompletableFuture<Void> last = accept("true");

        realm.publications.remove().result().complete(1L);
        realm.publications.remove().result().complete(2L);

        assertThat(last).isCompleted();
        assertThat(stats.filtered.sum()).isEqualTo(100_000);
        assertThat(publisher.pendingCount()).isZero();
    }

    @Test
    void failsRecordsQueuedBehindFailedRecord() {
        accept("true");
        CompletableFuture<Void> second = accept("\"second\"");
        publisher.close();
        realm.publications.remove().result().completeExceptionally(new IOException("not now"));

        assertThat(second).isCompletedExceptionally();
        assertThat(realm.publications).isEmpty();
    }

    @Test
    void holdsRecordsUntilRoutingIsReady() throws Exception {
        isRoutingReady = false;
        accept("true");
        assertThat(realm.publications).isEmpty();

        isRoutingReady = true;

        assertThat(realm.publications.poll(1, TimeUnit.MINUTES)).isNotNull();
        assertThat(stats.retried.sum()).isZero();
    }

    @Test
    void publishesNothingAfterSettling() {
        accept("true");
        CompletableFuture<Void> buffered = accept("true");
        publisher.close();
        publisher.awaitSettled();

        realm.publications.remove().result().complete(1L);

        assertThat(buffered).isCompletedExceptionally();
        assertThat(realm.publications).isEmpty();
    }

    @Test
    void retriesFailedDeadLetterWrite() {
        Thread.currentThread().interrupt(); // closes the file
        CompletableFuture<Void> unreadable = accept("{");
        assertThat(Thread.interrupted()).isTrue();

        assertThat(unreadable).succeedsWithin(Duration.ofMinutes(1));
        assertThat(deadLetters.size()).isEqualTo(1);
    }
}
