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
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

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

/** Runs the failure model with the default settings against a destination in simulated time. */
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
    public boolean mayMakeRoom() {
        return true;
    }

    private void open(int keyCount, int maxRate) {
        keys = keyCount;
        var backoff = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(30));
        window =
                new DeliveryWindow<>(
                        this,
                        new DeliveryPolicy(true, backoff, 0, Duration.ZERO, 16, maxRate),
                        false,
                        new MappingStats(),
                        () -> now);
    }

    private void failWith(Kind kind, IntPredicate isAffected) {
        destination =
                record ->
                        isAffected.test(record)
                                ? new SendResult.Failure(kind, "broken", Duration.ZERO)
                                : SendResult.ACCEPTED;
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

    private static Stream<Arguments> withKeys(Kind... kinds) {
        return Stream.of(kinds)
                .flatMap(kind -> Stream.of(1, 7, UNIQUE).map(count -> Arguments.of(kind, count)));
    }

    static Stream<Arguments> allFailures() {
        return withKeys(Kind.values());
    }

    static Stream<Arguments> recordFailures() {
        return withKeys(Kind.REJECTED, Kind.REFUSED, Kind.RETRIABLE, Kind.TIMED_OUT);
    }

    @ParameterizedTest
    @MethodSource("allFailures")
    void keepsDataWhileEverythingFails(Kind kind, int keyCount) {
        open(keyCount, 0);
        run(10, 1);
        failWith(kind, record -> true);
        run(300, 600);
        assertThat(window.stall().isPartial()).isFalse();
        assertThat(window.stall().description()).matches("topic t\\d+: broken");

        repair();
        run(0, 60);
        assertThat(deadLetters).hasSize(kind == Kind.REJECTED ? FailureModel.MAX_REJECTIONS : 0);
        assertThat(delivered).hasSize(published - deadLetters.size());
        assertThat(window.stall()).isNull();
    }

    @ParameterizedTest
    @MethodSource("recordFailures")
    void deadLettersOneBadRecord(Kind kind, int keyCount) {
        open(keyCount, 0);
        failWith(kind, record -> record == 3);
        run(150, 1);
        run(150, 120);
        assertThat(deadLetters).containsExactly(3);
        assertAcceptedOnceAndInOrder();
        assertThat(window.stall()).isNull();
    }

    @ParameterizedTest
    @MethodSource("recordFailures")
    void getsPastRunOfBadRecords(Kind kind, int keyCount) {
        open(keyCount, 0);
        failWith(kind, record -> record < 200);
        run(600, 300);
        assertThat(deadLetters).hasSize(200).allMatch(record -> record < 200);
        assertAcceptedOnceAndInOrder();
    }

    @ParameterizedTest
    @MethodSource("recordFailures")
    void keepsPaceWithBacklogDespiteScatteredBadRecords(Kind kind, int keyCount) {
        open(keyCount, 0);
        failWith(kind, record -> record % 14 == 0);
        run(30_000, 120);
        assertThat(read).isEqualTo(published);
        assertThat(deadLetters).allMatch(record -> record % 14 == 0);
    }

    @Test
    void getsPastRunThatExceedsTheWindow() {
        open(1, 0);
        failWith(Kind.REJECTED, record -> record < DeliveryWindow.MAX_RECORDS + 5000);
        run(DeliveryWindow.MAX_RECORDS + 5008, 1200);
        assertThat(delivered).hasSize(8);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, UNIQUE})
    void deadLettersRecordThatCrashesItsReceiver(int keyCount) {
        open(keyCount, 0);
        long[] downUntil = {0};
        destination =
                record -> {
                    if (now < downUntil[0]) {
                        return SendResult.unavailable("restarting");
                    }
                    downUntil[0] = record == 0 ? now + 2000 * MILLI : 0;
                    return record == 0 ? SendResult.retry("crashed") : SendResult.ACCEPTED;
                };
        run(20, 900);
        assertThat(deadLetters).containsExactly(0);
        assertAcceptedOnceAndInOrder();
    }

    @Test
    void staysBlockedAfterRestart() {
        open(1, 0);
        window.distrustIfBlockedBefore(FailureModel.MAX_REJECTIONS);
        failWith(Kind.REJECTED, record -> true);
        run(100, 1);
        assertThat(window.stall().isPartial()).isFalse();
        assertThat(deadLetters).isEmpty();
    }

    @Test
    void namesDestinationThatIsAPrefixOfAWordInTheCause() {
        open(1, 0);
        destination = record -> SendResult.unavailable("topic t01 is offline");
        run(1, 1);
        assertThat(window.stall().description()).isEqualTo("topic t0: topic t01 is offline");
    }

    @Test
    void sendsProbeAgainIfItOvertookValidRecords() {
        open(1, 0);
        failWith(Kind.RETRIABLE, record -> record == 0 && accepted.isEmpty());
        run(3, 60);
        assertThat(accepted).containsExactly(1, 0, 1, 2);
    }

    @Test
    void keepsDataIfOneRecordSucceedsDuringAnOutage() {
        open(UNIQUE, 0);
        failWith(Kind.RETRIABLE, record -> record != 200);
        run(300, 600);
        assertThat(deadLetters).isEmpty();
    }

    @Test
    void makesNoDeadLettersForFlakyDestination() {
        open(UNIQUE, 0);
        var random = new Random(1);
        failWith(Kind.RETRIABLE, record -> random.nextInt(10) < 3);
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
        failWith(Kind.TIMED_OUT, record -> true);
        run(100, 1);
        repair();
        latency = record -> 300 * MILLI;
        run(2000, 60);
        assertThat(delivered).hasSize(published);
    }

    @Test
    void deadLettersSeveralRecordsThatHang() {
        open(97, 0);
        latency = record -> record % 300 == 0 ? 2 * TIMEOUT : 20 * MILLI;
        for (int second = 0; second < 1800; second++) {
            run(10, 1);
        }
        assertThat(deadLetters).hasSizeGreaterThan(50).allMatch(record -> record % 300 == 0);
        assertThat(delivered).hasSizeGreaterThan(17_000);
    }

    @ParameterizedTest
    @ValueSource(ints = {100, UNIQUE})
    void keepsRecordsThatAQuotaRefuses(int keyCount) {
        open(keyCount, 0);
        var used = new int[4000];
        failWith(Kind.REFUSED, record -> used[(int) (now / MILLI / 1000)]++ >= 20);
        run(2000, 3000);
        assertThat(delivered).hasSize(published);
    }

    @Test
    void reportsTopicWhoseRecordsAllBecomeDeadLetters() {
        open(2, 0);
        failWith(Kind.REJECTED, record -> record % 2 == 0);
        run(7, 1);
        run(1, 5);
        assertThat(window.stall())
                .isEqualTo(new Stall("topic t0: broken; its records become dead letters", true));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, UNIQUE})
    void reportsFewDeadLettersInARowUntilARecordSucceeds(int keyCount) {
        open(keyCount, 0);
        failWith(Kind.REJECTED, record -> true);
        run(2, 1);
        assertThat(window.stall()).isNull();

        run(1, 600);
        assertThat(deadLetters).hasSize(3);
        assertThat(window.stall().isPartial()).isTrue();
        assertThat(window.stall().description()).contains("broken", "dead letters");

        window.add(new OrderingKey("t0", null), read++, published++);
        window.succeed(window.next());
        assertThat(window.stall()).isNull();
    }

    @Test
    void reportsNoLastingStallForBadRecordsAmongValidOnes() {
        open(UNIQUE, 0);
        failWith(Kind.RETRIABLE, record -> record < 5);
        run(50, 1);
        run(50, 600);
        assertThat(deadLetters).hasSize(5);
        assertThat(window.stall()).isNull();
    }

    @Test
    void keepsRecordsThatHangByChance() {
        open(UNIQUE, 0);
        var random = new Random(1);
        latency = record -> random.nextInt(100) < 6 ? 2 * TIMEOUT : 20 * MILLI;
        for (int second = 0; second < 20_000; second++) {
            run(2, 1);
        }
        assertThat(deadLetters).isEmpty();
    }

    @Test
    void reportsDeadLettersWithoutFurtherPolling() {
        open(2, 0);
        for (; read < 30; read++) {
            window.add(new OrderingKey("t" + read % 2, null), read, read);
            if (read % 2 == 0) {
                window.fail(window.next(), SendResult.rejected("broken"));
            } else {
                window.succeed(window.next());
            }
        }
        assertThat(window.stall()).isNotNull();
    }

    @Test
    void deadLettersRejectionsThatArriveBeforeTheSuccessesAroundThem() {
        open(UNIQUE, 0);
        failWith(Kind.REJECTED, record -> record % 5 != 0);
        latency = record -> record % 5 == 0 ? 50 * MILLI : MILLI;
        run(51, 10);
        assertThat(deadLetters).hasSize(40);
        assertThat(window.stall()).isNull();
    }

    @Test
    void limitsRate() {
        open(UNIQUE, 100);
        run(5000, 10);
        assertThat(attempts).isBetween(990, 1010);
    }
}
