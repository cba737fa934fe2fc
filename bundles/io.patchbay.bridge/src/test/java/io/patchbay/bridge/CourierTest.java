package io.patchbay.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.bridge.Delivery;
import io.patchbay.api.bridge.Parcel;
import io.patchbay.api.bridge.Sender;
import io.patchbay.bridge.queue.DeadLetter;
import io.patchbay.bridge.queue.DeadLetters;
import io.patchbay.bridge.queue.DurableOutbox;
import io.patchbay.bridge.queue.Event;
import io.patchbay.bridge.queue.EventCodec;
import io.patchbay.bridge.queue.Formats;
import io.patchbay.bridge.queue.Outbox;
import io.patchbay.bridge.spec.MappingSpec;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.InvalidOption;
import io.patchbay.wamp.Payload;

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
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;

/** Senders here are what connectors give; all else is real. */
class CourierTest {
    private static final Formats NO_FORMATS = name -> Optional.empty();
    private static final Terms TERMS =
            new Terms(
                    true,
                    new Backoff(Duration.ofMillis(1), Duration.ofMillis(5)),
                    0,
                    Duration.ZERO);

    @TempDir Path folder;

    private final Figures figures = new Figures();
    private Outbox outbox;
    private DeadLetters letters;

    @BeforeEach
    void open() throws IOException {
        outbox = new DurableOutbox(folder.resolve("queue"), NO_FORMATS);
        letters = new DeadLetters(folder.resolve("dead"), 1 << 20);
    }

    @AfterEach
    void close() throws IOException {
        outbox.close();
        letters.close();
    }

    /** Publishes that many events, in turn with some keys. */
    private void publish(int count, int keys) throws IOException {
        outbox.add(
                IntStream.range(0, count)
                        .mapToObj(
                                i ->
                                        new Event(
                                                "com.example.topic",
                                                i,
                                                System.currentTimeMillis(),
                                                Dict.EMPTY,
                                                Payload.of((long) i % keys, (long) i)))
                        .toList());
    }

    /** Works until nothing is left in the outbox. */
    private void run(Sender sender, Terms terms) throws Exception {
        MappingSpec spec =
                MappingSpec.read(
                        Map.of(
                                "name",
                                "test",
                                "bridge",
                                "test",
                                "match",
                                Map.of("realm", "realm1", "topic", "com.example.topic"),
                                "action",
                                Map.of(
                                        "key", "{{event.args |> head}}",
                                        "value", "{{event.args |> nth(2)}}",
                                        "options", Map.of("encoding", "string"))));
        var maker =
                new ParcelMaker(
                        spec, Vocabulary.PLAIN, new Route(() -> "o", "test"), NO_FORMATS, figures);
        var failures = new Failures(outbox, letters, new EventCodec(NO_FORMATS));
        var courier = new Courier(outbox, maker, sender, terms, figures, failures);
        courier.run(() -> outbox.size() == 0);
    }

    private static String text(Parcel parcel) {
        return new String(parcel.payload(), UTF_8);
    }

    private static Sender inOrder(Sender sender) {
        return new Sender() {
            @Override
            public CompletionStage<Delivery> send(Parcel parcel) {
                return sender.send(parcel);
            }

            @Override
            public boolean keepsOrder() {
                return true;
            }
        };
    }

    @Test
    void everyEventArrivesInOrderForItsKeyWhateverFailsMeanwhile() throws Exception {
        publish(2000, 7);
        var arrived = new HashMap<String, List<Integer>>();
        var chance = new Random(1);
        try (ExecutorService broker = Executors.newFixedThreadPool(4)) {
            run(
                    parcel ->
                            CompletableFuture.supplyAsync(
                                    () -> {
                                        synchronized (arrived) {
                                            if (chance.nextInt(5) == 0) {
                                                return Delivery.retry("busy");
                                            }
                                            arrived.computeIfAbsent(
                                                            String.valueOf(parcel.key()),
                                                            key -> new ArrayList<>())
                                                    .add(Integer.valueOf(text(parcel)));
                                            return Delivery.ACCEPTED;
                                        }
                                    },
                                    broker),
                    TERMS);
        }

        assertThat(arrived).hasSize(7);
        arrived.forEach((key, numbers) -> assertThat(numbers).isSorted().doesNotHaveDuplicates());
        assertThat(arrived.values().stream().mapToInt(List::size).sum()).isEqualTo(2000);
        assertThat(figures.out.sum()).isEqualTo(2000);
        assertThat(figures.retried.sum()).isPositive();
    }

    @Test
    void whoKeepsOrderGetsAllAtOnceAndWhatFollowsAFailureAgain() throws Exception {
        publish(500, 1);
        var arrived = new ArrayList<Integer>();
        var batch = new ArrayList<CompletableFuture<Delivery>>();
        var parcels = new ArrayList<Parcel>();
        int[] largest = {0};
        Sender sender =
                new Sender() {
                    private int flushes;

                    @Override
                    public CompletionStage<Delivery> send(Parcel parcel) {
                        parcels.add(parcel);
                        batch.add(new CompletableFuture<>());
                        return batch.getLast();
                    }

                    @Override
                    public void flush() {
                        largest[0] = Math.max(largest[0], batch.size());
                        int accepted = flushes++ < 3 ? batch.size() / 2 : batch.size();
                        for (int i = 0; i < batch.size(); i++) {
                            if (i < accepted) {
                                arrived.add(Integer.valueOf(text(parcels.get(i))));
                            }
                            batch.get(i)
                                    .complete(
                                            i < accepted
                                                    ? Delivery.ACCEPTED
                                                    : Delivery.retry("aborted"));
                        }
                        batch.clear();
                        parcels.clear();
                    }

                    @Override
                    public boolean keepsOrder() {
                        return true;
                    }
                };

        run(sender, TERMS);

        assertThat(largest[0]).isEqualTo(500);
        assertThat(arrived).isEqualTo(IntStream.range(0, 500).boxed().toList());
    }

    @Test
    @Timeout(120) // the maximum backoff would block the test
    void anAnswerThatIsLateMakesNoPauseLonger() throws Exception {
        publish(2, 1);
        var first = new CompletableFuture<Delivery>();
        var terms =
                new Terms(
                        true,
                        new Backoff(Duration.ofMillis(1), Duration.ofDays(1)),
                        0,
                        Duration.ZERO);

        run(
                inOrder(
                        parcel -> {
                            if (text(parcel).equals("0")) {
                                return first;
                            }
                            var answer = new CompletableFuture<Delivery>();
                            answer.complete(
                                    first.isDone() ? Delivery.ACCEPTED : Delivery.retry("busy"));
                            first.completeAsync(() -> Delivery.ACCEPTED);
                            return answer;
                        }),
                terms);

        assertThat(figures.retried.sum()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void whatIsRefusedBecomesADeadLetterAndHoldsUpNobody(boolean keepsOrder) throws Exception {
        publish(10, 2);
        Sender picky =
                parcel -> {
                    if (text(parcel).equals("3")) {
                        return CompletableFuture.completedStage(Delivery.refused("too large"));
                    }
                    if (text(parcel).equals("4")) {
                        throw new InvalidOption("qos", 7, "0 to 2");
                    }
                    return CompletableFuture.completedStage(Delivery.ACCEPTED);
                };

        run(keepsOrder ? inOrder(picky) : picky, TERMS);

        assertThat(figures.out.sum()).isEqualTo(8);
        assertThat(letters.list(-1, 10))
                .extracting(DeadLetter::cause)
                .containsExactlyInAnyOrder("too large", "option 'qos' is 7, expected 0 to 2");
    }

    @Test
    void anEventThatFailsTooOftenBecomesADeadLetter() throws Exception {
        publish(3, 1);
        var terms = new Terms(true, TERMS.retry(), 2, Duration.ZERO);

        run(
                parcel -> {
                    if (text(parcel).equals("1")) {
                        throw new IllegalStateException("no route");
                    }
                    return CompletableFuture.completedStage(Delivery.ACCEPTED);
                },
                terms);

        assertThat(figures.out.sum()).isEqualTo(2);
        assertThat(letters.list(-1, 10).getFirst().cause())
                .isEqualTo("tried 3 times: IllegalStateException: no route");
    }

    @Test
    void whatIsDroppedWhileItWaitsIsNotSent() throws Exception {
        publish(3, 1);
        var sent = new ArrayList<String>();

        run(
                parcel -> {
                    sent.add(text(parcel));
                    if (sent.size() == 1) {
                        drop();
                        return CompletableFuture.completedStage(Delivery.retry("not now"));
                    }
                    return CompletableFuture.completedStage(Delivery.ACCEPTED);
                },
                TERMS);

        assertThat(sent).containsExactly("0", "2");
    }

    /** All but the last. */
    private void drop() {
        try {
            assertThat(outbox.drop(outbox.bytes() * 2 / 3)).isEqualTo(2);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void eventsThatAreTooOldAreDropped() throws Exception {
        outbox.add(
                List.of(new Event("com.example.topic", 1, 1000, Dict.EMPTY, Payload.of("k", "v"))));
        var terms = new Terms(true, TERMS.retry(), 0, Duration.ofDays(1));

        run(parcel -> CompletableFuture.completedStage(Delivery.ACCEPTED), terms);

        assertThat(figures.droppedOld.sum()).isEqualTo(1);
        assertThat(figures.out.sum()).isZero();
    }

    @Test
    void whatIsSentAtMostOnceIsNotRepeated() throws Exception {
        publish(3, 1);
        var terms = new Terms(false, TERMS.retry(), 0, Duration.ZERO);

        run(parcel -> CompletableFuture.completedStage(Delivery.retry("busy")), terms);

        assertThat(figures.droppedOnce.sum()).isEqualTo(3);
        assertThat(figures.retried.sum()).isZero();
    }

    @Test
    void anEventOfWhichNoParcelCanBeMadeBecomesADeadLetter() throws Exception {
        outbox.add(List.of(new Event("com.example.topic", 1, 1000, Dict.EMPTY, Payload.of("k"))));

        run(parcel -> CompletableFuture.completedStage(Delivery.ACCEPTED), TERMS);

        assertThat(figures.out.sum()).isZero();
        assertThat(letters.list(-1, 10).getFirst().cause()).startsWith("/action/value: event.args");
    }
}
