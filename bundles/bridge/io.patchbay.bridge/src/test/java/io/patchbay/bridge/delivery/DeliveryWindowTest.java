package io.patchbay.bridge.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.bridge.SendResult;
import io.patchbay.api.bridge.SendResult.Kind;
import io.patchbay.bridge.support.DeliveryPolicy;
import io.patchbay.bridge.support.MappingStats;
import io.patchbay.support.concurrent.Backoff;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.IntToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Runs a window with the default settings against a destination in simulated time. */
class DeliveryWindowTest implements DeliveryWindow.Owner<Integer> {
    private static final long MILLI = 1_000_000;
    private static final long TIMEOUT = 60_000 * MILLI;
    private static final int UNIQUE = Integer.MAX_VALUE;

    private record Answer(long time, long order, Delivery<Integer> delivery, SendResult result) {}

    private final Queue<Answer> answers =
            new PriorityQueue<>(
                    Comparator.comparingLong(Answer::time).thenComparingLong(Answer::order));
    private final List<Integer> accepted = new ArrayList<>();
    private final List<Integer> delivered = new ArrayList<>();
    private final List<Integer> deadLetters = new ArrayList<>();
    private IntFunction<SendResult> destination = record -> SendResult.ACCEPTED;
    private IntToLongFunction latency = record -> MILLI;
    private DeliveryWindow<Integer> window;
    private boolean hasRoom = true;
    private int keys;
    private int maxWaiting;
    private int published;
    private int read;
    private int attempts;
    private long now;

    @Override
    public void onDelivered(Integer record) {
        delivered.add(record);
    }

    @Override
    public void onDeadLetter(Integer record, String cause) {
        deadLetters.add(record);
    }

    @Override
    public void onDropped(Integer record) {
        throw new AssertionError("dropped " + record);
    }

    @Override
    public String destinationOf(Integer record) {
        return "topic t" + record % keys;
    }

    @Override
    public boolean isBufferFull() {
        return false;
    }

    @Override
    public int maxWaitingRecords() {
        return maxWaiting;
    }

    @Override
    public boolean hasRoomForDeadLetters() {
        return hasRoom;
    }

    private void open(int keyCount, int maxRate) {
        keys = keyCount;
        var backoff = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(30));
        var policy =
                new DeliveryPolicy(true, backoff, Duration.ofHours(1), Duration.ZERO, 16, maxRate);
        var context =
                new DeliveryContext(
                        policy, new MappingStats(), null, new FailureTimes(), () -> now);
        window = new DeliveryWindow<>(this, context, false);
    }

    private void failWith(Kind kind, IntPredicate isAffected) {
        var failure =
                new SendResult.Failure(kind, SendResult.Effect.UNKNOWN, "broken", Duration.ZERO);
        destination = record -> isAffected.test(record) ? failure : SendResult.ACCEPTED;
    }

    private void repair() {
        destination = record -> SendResult.ACCEPTED;
    }

    private void run(int newRecords, int seconds) {
        published += newRecords;
        long end = now + seconds * 1000 * MILLI;
        while (now < end) {
            while (!answers.isEmpty() && answers.element().time <= now) {
                Answer answer = answers.remove();
                if (answer.result instanceof SendResult.Failure failure) {
                    window.fail(answer.delivery, failure);
                } else {
                    window.succeed(answer.delivery);
                }
            }
            for (; read < published && !window.isFull(); read++) {
                window.add(new OrderingKey("t" + read % keys, null), read, read);
            }
            for (var delivery = window.next(); delivery != null; delivery = window.next()) {
                send(delivery);
            }
            assertThat(window.idleNanos()).as("the owner must not spin").isPositive();
            now =
                    Math.min(
                            now + window.idleNanos(),
                            answers.isEmpty() ? end : answers.element().time);
        }
    }

    private void send(Delivery<Integer> delivery) {
        long duration = latency.applyAsLong(delivery.record());
        SendResult result =
                duration > TIMEOUT
                        ? SendResult.timedOut("timeout")
                        : destination.apply(delivery.record());
        if (result == SendResult.ACCEPTED) {
            accepted.add(delivery.record());
        }
        answers.add(new Answer(now + Math.min(duration, TIMEOUT), attempts++, delivery, result));
    }

    private void assertAcceptedOnceAndInOrder() {
        assertThat(accepted).hasSize(published - deadLetters.size());
        assertThat(
                        accepted.stream()
                                .collect(Collectors.groupingBy(record -> record % keys))
                                .values())
                .allSatisfy(records -> assertThat(records).isSorted());
    }

    @AfterEach
    void everyRecordHasExactlyOneOutcome() {
        assertThat(
                        Stream.of(delivered, deadLetters, window.close())
                                .flatMap(List::stream)
                                .sorted()
                                .toList())
                .isEqualTo(IntStream.range(0, read).boxed().toList());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 7, UNIQUE})
    void retriesUnavailableRecordsWithoutLimit(int keyCount) {
        open(keyCount, 0);
        failWith(Kind.UNAVAILABLE, record -> true);
        run(30, 3 * 3600);
        assertThat(window.stall()).isEqualTo(new Stall("topic t0: broken", false));

        repair();
        run(0, 31);
        assertThat(deadLetters).isEmpty();
        assertAcceptedOnceAndInOrder();
        assertThat(window.stall()).isNull();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, UNIQUE})
    void deadLettersAnyNumberOfInvalidRecordsAtOnce(int keyCount) {
        open(keyCount, 0);
        failWith(Kind.INVALID, record -> record < 15_000);
        run(15_008, 20);
        assertThat(deadLetters).hasSize(15_000);
        assertThat(attempts).isEqualTo(published);
    }

    @Test
    void givesUpKeyAfterTimeoutUntilARecordSucceeds() {
        open(2, 0);
        failWith(Kind.FAILED, record -> record % 2 == 0);
        run(6, 3599);
        assertThat(deadLetters).isEmpty();
        assertThat(delivered).containsExactly(1, 3, 5);
        run(0, 2);
        assertThat(deadLetters).containsExactly(0, 2, 4);

        run(0, 3600);
        run(2, 1);
        assertThat(deadLetters).as("also after the key was idle").containsExactly(0, 2, 4, 6);

        failWith(Kind.FAILED, record -> record == 10);
        run(4, 3599);
        assertThat(delivered).contains(8);
        assertThat(deadLetters).hasSize(4);
    }

    @Test
    void doesNotCountTimeInWhichNothingCouldBeDelivered() {
        open(1, 0);
        failWith(Kind.FAILED, record -> true);
        run(1, 1800);
        failWith(Kind.UNAVAILABLE, record -> true);
        run(0, 7200);
        failWith(Kind.FAILED, record -> true);
        run(0, 900);
        hasRoom = false;
        run(0, 7200);
        hasRoom = true;
        run(0, 840);
        assertThat(deadLetters).isEmpty();
        run(0, 150);
        assertThat(deadLetters).containsExactly(0);
    }

    @Test
    void retriesUnavailableRecordOfKeyThatHasGivenUp() {
        open(1, 0);
        failWith(Kind.FAILED, record -> true);
        run(1, 3601);
        failWith(Kind.UNAVAILABLE, record -> true);
        run(1, 7200);
        assertThat(deadLetters).containsExactly(0);
    }

    @Test
    void skipsOnlyTheOldestRecordOfEachStuckKey() {
        open(3, 0);
        failWith(Kind.UNAVAILABLE, record -> record < 2);
        run(9, 600);

        assertThat(window.skip()).isEqualTo(2);

        run(0, 1);
        assertThat(deadLetters).containsExactly(0, 1);
        assertAcceptedOnceAndInOrder();
        assertThat(window.skip()).isZero();
    }

    @Test
    void namesKeyWithoutControlCharacters() {
        open(1, 0);
        window.add(
                new OrderingKey("t0", ByteBuffer.wrap(new byte[] {'a', '1'})), read++, published++);
        failWith(Kind.FAILED, record -> true);
        run(0, 1);

        assertThat(window.stall().description()).isEqualTo("key 'a1': topic t0: broken");
        assertThat(new OrderingKey("t", ByteBuffer.wrap(new byte[] {'a', '\n'})).describeKey())
                .isEqualTo("0x610a");
    }

    @Test
    void namesDestinationThatIsAPrefixOfAWordInTheCause() {
        open(1, 0);
        destination = record -> SendResult.unavailable("topic t01 is offline");
        run(1, 1);
        assertThat(window.stall().description()).isEqualTo("topic t0: topic t01 is offline");
    }

    @Test
    void makesNoDeadLettersForFlakyDestination() {
        open(UNIQUE, 0);
        var random = new Random(1);
        failWith(Kind.FAILED, record -> random.nextInt(10) < 3);
        run(30_000, 600);
        assertThat(delivered).hasSize(published);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, UNIQUE})
    void continuesPastPartialOutageUntilWindowIsUsedUp(int keyCount) {
        open(keyCount, 0);
        failWith(Kind.UNAVAILABLE, record -> record % keys == 0);
        run(100, 10);
        assertThat(window.stall()).isEqualTo(new Stall("topic t0: broken", true));
        run(DeliveryWindow.MAX_SPAN, 60);
        assertThat(read)
                .isEqualTo(
                        keyCount == 2
                                ? 2 * DeliveryWindow.MAX_RECORDS - 1
                                : DeliveryWindow.MAX_SPAN + 1);
        assertThat(window.stall().isPartial()).isFalse();

        repair();
        run(0, 120);
        assertThat(delivered).hasSize(published);
    }

    @Test
    void deadLettersWaitingRecordsIfSourceCannotWait() {
        open(2, 0);
        maxWaiting = 10;
        failWith(Kind.UNAVAILABLE, record -> record % 2 == 0);
        run(20, 10);
        assertThat(deadLetters).isEmpty();
        run(180, 2);
        assertThat(deadLetters).hasSize(90);
        assertThat(delivered).hasSize(100);
    }

    @Test
    void deadLettersRecordsBehindHangingAttemptIfSourceCannotWait() {
        open(2, 0);
        maxWaiting = 10;
        latency = record -> record % 2 == 0 ? 2 * TIMEOUT : MILLI;
        run(20, 70);
        assertThat(deadLetters).isEmpty();
        run(180, 2);
        assertThat(deadLetters).hasSize(90).allMatch(record -> record % 2 == 0);
        assertThat(delivered).hasSize(100);
    }

    @Test
    void hangingKeysThatHaveGivenUpLeaveSlotsToOthers() {
        open(21, 0);
        latency = record -> record % 21 == 0 ? MILLI : 2 * TIMEOUT;
        run(21 * 200, 2 * 3600);
        assertThat(deadLetters).isNotEmpty();
        assertThat(delivered).hasSize(200);

        run(21 * 100, 1);

        assertThat(delivered).hasSize(300);
    }

    @Test
    void keepsBacklogOfSlowReceiverThatFailsOnceIfSourceCannotWait() {
        open(1, 0);
        maxWaiting = 10;
        latency = record -> 5000 * MILLI;
        failWith(Kind.UNAVAILABLE, record -> attempts == 0);
        run(20, 200);
        assertThat(delivered).hasSize(20);
    }

    @Test
    void evictsTheOldestWaitingRecordInsteadOfOneThatFailedOnce() {
        open(UNIQUE, 0);
        maxWaiting = 10;
        int[] failures = {0};
        failWith(Kind.UNAVAILABLE, record -> record < 10 || failures[0]++ == 0);
        run(10, 10);
        run(1, 2);
        assertThat(deadLetters).hasSize(1);
        assertThat(delivered).containsExactly(10);
    }

    @Test
    void drainsBacklogAtThePaceOfSerialReceiver() {
        open(UNIQUE, 0);
        long[] busyUntil = {0};
        latency =
                record -> {
                    busyUntil[0] = Math.max(busyUntil[0], now) + 10_000 * MILLI;
                    return busyUntil[0] - now;
                };
        run(200, 2400);
        assertThat(delivered).hasSize(200);
    }

    @Test
    void regainsConcurrencyAfterBriefGatewayTimeouts() {
        open(UNIQUE, 0);
        destination = record -> SendResult.timedOut("504");
        run(100, 1);
        repair();
        latency = record -> 300 * MILLI;
        run(2000, 60);
        assertThat(delivered).hasSize(published);
    }

    @Test
    void limitsRate() {
        open(UNIQUE, 100);
        run(5000, 10);
        assertThat(attempts).isBetween(990, 1010);
    }
}
