package io.patchbay.bridge.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.bridge.SendResult;
import io.patchbay.api.bridge.SendResult.Failure;
import io.patchbay.api.bridge.SendResult.Kind;
import io.patchbay.bridge.queue.DeadLetter;
import io.patchbay.bridge.queue.DeadLetterQueue;
import io.patchbay.bridge.support.DeliveryPolicy;
import io.patchbay.bridge.support.MappingStats;
import io.patchbay.support.concurrent.Backoff;
import io.patchbay.support.disk.DataOwner;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Runs one direction of a mapping in simulated time, against a destination that fails per record,
 * per key, partly and completely, while the mapping is restarted, edited and rebalanced. It checks
 * the rules of {@code bridge-failures.md} at every attempt and every dead letter. Record {@code n}
 * has the key {@code n % KEYS}.
 */
public abstract class DeliverySimulation {
    protected static final int KEYS = 8;
    protected static final DataOwner OWNER = new DataOwner(DataOwner.Kind.QUEUE, "shop", "orders");

    private static final long SECOND = 1_000_000_000;
    private static final long TICK = SECOND / 10;
    private static final long DEAD_LETTER_BYTES = 4000;
    private static final List<Failure> FAILURES =
            List.of(
                    SendResult.invalid("400"),
                    SendResult.unavailable("503"),
                    SendResult.throttled("429", Duration.ZERO),
                    SendResult.failed("500"),
                    SendResult.refused("403"),
                    SendResult.timedOut("timeout"));

    protected final MappingStats stats = new MappingStats();
    protected final Random random;

    private final boolean isPipelined;
    private final DeadLetterQueue deadLetters;
    private final List<Key> keys = IntStream.range(0, KEYS).mapToObj(i -> new Key()).toList();
    private final List<Attempt> inFlight = new ArrayList<>();
    private final List<Fault> faults = new ArrayList<>();
    private final Set<Integer> accepted = new HashSet<>();
    private final Set<Integer> dead = new HashSet<>();
    private final Map<Integer, SendResult> lastResults = new HashMap<>();

    /** The records that the running mapping must not send again. */
    private final Set<Integer> givenUp = new HashSet<>();

    private long now;
    private long timeoutNanos;
    private int published;
    private long lastDeadLetterId = -1;
    private int storedDeadLetters;
    private int purgedDeadLetters;

    private record Fault(IntPredicate affects, Failure failure, long endNanos) {}

    private record Attempt(
            int number, SendResult result, long dueNanos, CompletableFuture<SendResult> future) {}

    /** What the destination has seen of a key. */
    private static final class Key {
        int lastAccepted = -1;
        int lastAcceptedOnce = -1;

        /** The most and the least that the mapping can have counted as failed time. */
        long maxFailedNanos;

        long minFailedNanos;
        long lastResultNanos;
        boolean isFailing;
        boolean isSureToCount;
    }

    protected DeliverySimulation(Path directory, long seed, boolean isPipelined)
            throws IOException {
        this.random = new Random(seed);
        this.isPipelined = isPipelined;
        this.deadLetters = new DeadLetterQueue(directory.resolve("dead"), OWNER, DEAD_LETTER_BYTES);
    }

    protected abstract void start(DeliveryContext context) throws Exception;

    /** Stores a record at the source. */
    protected abstract void publish(int number) throws Exception;

    /** Lets the mapping do the work that is due, and passes its attempts to {@link #send}. */
    protected abstract void poll() throws Exception;

    protected abstract void stop(boolean isCrash) throws Exception;

    /** Moves keys to another owner, if the direction has several. Returns whether it has. */
    protected abstract boolean rebalance();

    protected abstract void skip();

    /** Returns the number of records that the mapping has received and not finished. */
    protected abstract long queued();

    protected abstract int numberOf(DeadLetter deadLetter) throws IOException;

    public final void run() throws Exception {
        try (deadLetters) {
            startEdited();
            while (now < 600 * SECOND) {
                disturb();
                tick();
            }
            faults.clear();
            while (now < 900 * SECOND) {
                purge();
                tick();
            }
            assertOutcome();
            stop(false);
        }
    }

    private void startEdited() throws Exception {
        timeoutNanos = (2 + random.nextInt(20)) * SECOND;
        var policy =
                new DeliveryPolicy(
                        true,
                        new Backoff(Duration.ofMillis(100), Duration.ofSeconds(5)),
                        Duration.ofNanos(timeoutNanos),
                        Duration.ZERO,
                        16,
                        0);
        start(new DeliveryContext(policy, stats, deadLetters, new FailureTimes(), () -> now));
    }

    private boolean happensEvery(int seconds) {
        return random.nextLong(seconds * SECOND / TICK) == 0;
    }

    private void disturb() throws Exception {
        faults.removeIf(fault -> now >= fault.endNanos);
        if (happensEvery(20)) {
            faults.add(newFault());
        }
        if (happensEvery(2)) {
            for (int count = 1 + random.nextInt(2 * KEYS) / KEYS * KEYS; count > 0; count--) {
                publish(published++);
            }
        }
        if (happensEvery(20)) {
            purge();
        }
        if (happensEvery(60) && deadLetters.hasRoomAfter(0)) {
            skip();
        }
        if (happensEvery(60) && rebalance()) {
            forgetFailedTimes();
        }
        if (happensEvery(100)) {
            boolean isCrash = random.nextBoolean();
            // A crash loses the responses, but not their effect at the destination.
            List.copyOf(inFlight)
                    .forEach(
                            it ->
                                    complete(
                                            it,
                                            isCrash ? SendResult.unavailable("lost") : it.result));
            stop(isCrash);
            checkDeadLetters();
            forgetFailedTimes();
            startEdited();
        }
    }

    private Fault newFault() {
        int chosen = published + random.nextInt(KEYS);
        IntPredicate affects =
                switch (random.nextInt(4)) {
                    case 0 -> number -> number == chosen;
                    case 1 -> number -> number % KEYS == chosen % KEYS;
                    case 2 -> number -> random.nextBoolean();
                    default -> number -> true;
                };
        Failure failure = FAILURES.get(random.nextInt(FAILURES.size()));
        return new Fault(affects, failure, now + (1 + random.nextInt(60)) * SECOND);
    }

    private void forgetFailedTimes() {
        givenUp.clear();
        for (Key key : keys) {
            key.minFailedNanos = 0;
            key.isSureToCount = false;
        }
    }

    private void purge() throws IOException {
        assertThat(deadLetters.size())
                .as("rule 3")
                .isEqualTo(storedDeadLetters - purgedDeadLetters);
        if (deadLetters.size() > 0) {
            purgedDeadLetters += deadLetters.remove(deadLetters.ids());
        }
    }

    private void tick() throws Exception {
        now += TICK;
        inFlight.removeIf(attempt -> attempt.future.isCancelled());
        List.copyOf(inFlight).stream()
                .filter(attempt -> attempt.dueNanos <= now)
                .forEach(attempt -> complete(attempt, attempt.result));
        poll();
        checkDeadLetters();
        if (!deadLetters.hasRoomAfter(DEAD_LETTER_BYTES / 2)) {
            keys.forEach(key -> key.isSureToCount = false); // the mapping may be waiting for room
        }
    }

    /** Receives an attempt. The caller cancels the result if the mapping gives the attempt up. */
    protected final CompletableFuture<SendResult> send(int number) throws IOException {
        List<Attempt> sameKey =
                inFlight.stream()
                        .filter(it -> it.number % KEYS == number % KEYS && !it.future.isCancelled())
                        .toList();
        SendResult result;
        if (sameKey.stream().anyMatch(it -> isRetried(it.result)) && isPipelined) {
            result = SendResult.interrupted("an earlier record has failed");
        } else {
            checkAttempt(number, sameKey);
            result = process(number);
        }
        long due = sameKey.isEmpty() ? now + random.nextInt(5) * TICK : sameKey.getLast().dueNanos;
        inFlight.add(new Attempt(number, result, due, new CompletableFuture<>()));
        return inFlight.getLast().future;
    }

    private static boolean isRetried(SendResult result) {
        return result instanceof Failure failure && failure.kind() != Kind.INVALID;
    }

    private void checkAttempt(int number, List<Attempt> sameKey) throws IOException {
        checkDeadLetters();
        assertThat(isPipelined || sameKey.isEmpty()).as("rule 1: %d is alone", number).isTrue();
        for (int earlier = number % KEYS; earlier < number; earlier += KEYS) {
            int record = earlier;
            if (!accepted.contains(record) && !dead.contains(record)) {
                // A pipeline sends the next record before a dead letter is known or stored.
                assertThat(
                                isPipelined
                                        && (lastResults.containsKey(record)
                                                || sameKey.stream()
                                                        .anyMatch(it -> it.number == record)))
                        .as("rule 1: %d is finished before %d", record, number)
                        .isTrue();
            }
        }
        assertThat(givenUp.contains(number)).as("rule 2: %d is not retried", number).isFalse();
    }

    private SendResult process(int number) {
        for (Fault fault : faults) {
            if (fault.affects.test(number)) {
                return fault.failure;
            }
        }
        Key key = keys.get(number % KEYS);
        key.lastAccepted = number;
        key.lastAcceptedOnce = accepted.add(number) ? number : key.lastAcceptedOnce;
        return SendResult.ACCEPTED;
    }

    private void complete(Attempt attempt, SendResult result) {
        inFlight.remove(attempt);
        Kind kind = result instanceof Failure failure ? failure.kind() : null;
        if (attempt.future.complete(result) && kind != Kind.INTERRUPTED) {
            lastResults.put(attempt.number, result);
            Key key = keys.get(attempt.number % KEYS);
            long elapsed = now - key.lastResultNanos;
            key.maxFailedNanos += key.isFailing ? elapsed : 0;
            key.minFailedNanos += key.isSureToCount && kind == Kind.FAILED ? elapsed : 0;
            key.lastResultNanos = now;
            if (kind == null) {
                key.maxFailedNanos = 0;
                key.minFailedNanos = 0;
            }
            if (kind == Kind.INVALID
                    || (kind == Kind.FAILED && key.minFailedNanos >= timeoutNanos)) {
                givenUp.add(attempt.number);
            }
            key.isFailing = kind == Kind.FAILED || (key.isFailing && kind == Kind.INVALID);
            key.isSureToCount = kind == Kind.FAILED;
        }
    }

    private void checkDeadLetters() throws IOException {
        if (deadLetters.size() == storedDeadLetters - purgedDeadLetters) {
            return;
        }
        for (DeadLetter deadLetter : deadLetters.list(lastDeadLetterId, 1000)) {
            int number = numberOf(deadLetter);
            Key key = keys.get(number % KEYS);
            Failure last = (Failure) lastResults.get(number);
            assertThat(
                            deadLetter.cause().startsWith("skipped")
                                    || last.kind() == Kind.INVALID
                                    || (last.kind() == Kind.FAILED
                                            && key.maxFailedNanos >= timeoutNanos))
                    .as("rule 2: %d became a dead letter after %s", number, last)
                    .isTrue();
            key.isSureToCount = false; // the key may have no further record
            dead.add(number);
            lastDeadLetterId = deadLetter.id();
            storedDeadLetters++;
        }
    }

    private void assertOutcome() {
        assertThat(IntStream.range(0, published))
                .as("rule 5")
                .allMatch(number -> accepted.contains(number) || dead.contains(number));
        assertThat(queued()).isZero();
        assertThat(stats.failed.sum()).isEqualTo(storedDeadLetters);
        assertThat(stats.received.sum() + stats.recovered.sum())
                .isEqualTo(stats.delivered.sum() + stats.failed.sum() + stats.returned.sum());
        for (int latest = published - KEYS; latest < published; latest++) {
            int key = latest % KEYS;
            if (!dead.contains(latest)) {
                assertThat(keys.get(key).lastAccepted).as("rule 4").isEqualTo(latest);
            }
            if (dead.stream().noneMatch(number -> number % KEYS == key)) {
                assertThat(keys.get(key).lastAcceptedOnce).as("the final value").isEqualTo(latest);
            }
        }
    }
}
