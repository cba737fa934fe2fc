package io.patchbay.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.bridge.Parcel;
import io.patchbay.bridge.queue.DeadLetters;
import io.patchbay.bridge.queue.Formats;
import io.patchbay.bridge.spec.MappingSpec;
import io.patchbay.serializer.json.JsonSerializer;
import io.patchbay.wamp.Dict;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

class ImporterTest {
    private static final Formats FORMATS = name -> Optional.of(new JsonSerializer());

    @TempDir Path folder;

    private final LocalRealm realm = new LocalRealm();
    private final Figures figures = new Figures();
    private final Feed feed = new Feed(realm, LocalRealm.NAME);
    private DeadLetters letters;
    private Importer importer;
    private volatile boolean isRoutingReady = true;

    /** Wants all records but those that are {@code false}. */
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
                                Map.of("type", "wamp_publish", "realm", LocalRealm.NAME)));
        var route = new Route(() -> "o", "test");
        var maker = new EventMaker(spec, "json", Vocabulary.PLAIN, route, FORMATS, figures);
        letters = new DeadLetters(folder, 1 << 20);
        importer =
                new Importer(
                        maker,
                        feed,
                        new Terms(true, Backoff.OF_LINKS, 0, Duration.ZERO),
                        figures,
                        letters,
                        () -> isRoutingReady);
    }

    @AfterEach
    void close() throws IOException {
        importer.close();
        feed.close();
        letters.close();
    }

    private CompletableFuture<Void> take(String value) {
        return importer.take(
                        new Parcel(
                                "1",
                                "com.example",
                                null,
                                Map.of(),
                                value.getBytes(UTF_8),
                                null,
                                0,
                                Dict.EMPTY))
                .toCompletableFuture();
    }

    @Test
    void recordsOfAKeyArePublishedOneAfterAnother() {
        take("true");
        CompletableFuture<Void> second = take("\"second\"");
        assertThat(realm.publications).hasSize(1);

        realm.publications.remove().answer().complete(1L);

        LocalRealm.Publication next = realm.publications.remove();
        assertThat(next.payload().args()).containsExactly("second");
        assertThat(second).isNotDone();
        next.answer().complete(2L);
        assertThat(second).isCompleted();
        assertThat(importer.held()).isZero();
    }

    @Test
    void anyNumberOfRecordsThatNobodyWantsMayFollowOneThatIsUnderWay() {
        take("true");
        for (int i = 0; i < 100_000; i++) {
            take("false");
        }
        CompletableFuture<Void> last = take("true");

        realm.publications.remove().answer().complete(1L);
        realm.publications.remove().answer().complete(2L);

        assertThat(last).isCompleted();
        assertThat(figures.filtered.sum()).isEqualTo(100_000);
        assertThat(importer.held()).isZero();
    }

    @Test
    void whatFollowsARecordThatWasNotTakenIsNotTakenEither() {
        take("true");
        CompletableFuture<Void> second = take("\"second\"");
        importer.close();
        realm.publications.remove().answer().completeExceptionally(new IOException("not now"));

        assertThat(second).isCompletedExceptionally();
        assertThat(realm.publications).isEmpty();
    }

    @Test
    void holdsRecordsUntilRoutingIsReady() throws Exception {
        isRoutingReady = false;
        take("true");
        assertThat(realm.publications).isEmpty();

        isRoutingReady = true;

        assertThat(realm.publications.poll(1, TimeUnit.MINUTES)).isNotNull();
        assertThat(figures.retried.sum()).isZero();
    }

    @Test
    void publishesNothingAfterSettling() {
        take("true");
        CompletableFuture<Void> buffered = take("true");
        importer.close();
        importer.awaitSettled();

        realm.publications.remove().answer().complete(1L);

        assertThat(buffered).isCompletedExceptionally();
        assertThat(realm.publications).isEmpty();
    }

    @Test
    void aDeadLetterThatCannotBeWrittenIsWrittenLater() {
        Thread.currentThread().interrupt(); // closes the file
        CompletableFuture<Void> unreadable = take("{");
        assertThat(Thread.interrupted()).isTrue();

        assertThat(unreadable).succeedsWithin(Duration.ofMinutes(1));
        assertThat(letters.size()).isEqualTo(1);
    }
}
