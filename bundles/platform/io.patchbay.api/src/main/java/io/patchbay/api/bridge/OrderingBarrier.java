package io.patchbay.api.bridge;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Preserves record order for sinks that {@linkplain Sink#supportsPipelining support pipelining}:
 * once a record fails, the barrier fails the later records with the same topic and key, which the
 * bridge sends before it has seen that result. Other topics and keys are not affected.
 *
 * <p>A key is released when the bridge retries one of its failed records. The bridge may give up on
 * them instead, so a key is also released between two batches, once the bridge has had time to see
 * the failure.
 *
 * <p>Use one barrier per sink. The sink itself must discard the later records that its client has
 * already buffered. Thread-safe.
 */
public final class OrderingBarrier {
    /** The time for a result from another thread to reach the bridge. */
    private static final long HOLD_NS = TimeUnit.SECONDS.toNanos(1);

    private final Map<Key, Hold> holds = new HashMap<>();

    /** The thread that sends the current batch, or {@code null} between batches. */
    private @Nullable Thread sender;

    /** Comparable, because publishers can choose keys whose hashes collide. */
    private record Key(String topic, ByteBuffer key) implements Comparable<Key> {
        static Key of(BridgeRecord record) {
            byte[] key = record.key();
            return new Key(record.topic(), ByteBuffer.wrap(key == null ? new byte[0] : key));
        }

        @Override
        public int compareTo(Key other) {
            int order = topic.compareTo(other.topic);
            return order != 0 ? order : key.compareTo(other.key);
        }
    }

    private record Hold(SendResult.Failure result, long endNanos, Set<String> failedIds) {}

    /**
     * Fails the record if an earlier one of its topic and key has failed. Call it in {@link
     * Sink#send}, and again after waiting there.
     *
     * @return the failure to report for the record, or {@code null} if it may be sent
     */
    public synchronized SendResult.@Nullable Failure failIfTripped(BridgeRecord record) {
        if (sender == null) {
            long now = System.nanoTime();
            holds.values().removeIf(hold -> now - hold.endNanos() >= 0);
        }
        sender = Thread.currentThread();
        Hold hold = holds.isEmpty() ? null : holds.get(Key.of(record));
        if (hold == null) {
            return null;
        }
        if (hold.failedIds().add(record.id())) {
            return hold.result();
        }
        holds.remove(Key.of(record));
        return null;
    }

    /**
     * Trips the barrier for the record's topic and key, unless the record was accepted or invalid.
     * Call it before the bridge can see the result.
     *
     * @return the given result
     */
    public synchronized SendResult onResult(BridgeRecord record, SendResult result) {
        if (result instanceof SendResult.Failure failure
                && failure.kind() != SendResult.Kind.INVALID) {
            // The later records share the destination, but not a fault of this record.
            SendResult.Failure later =
                    failure.kind() == SendResult.Kind.FAILED && !failure.isRefused()
                            ? SendResult.unavailable(failure.cause())
                            : failure;
            long end = System.nanoTime() + (Thread.currentThread().equals(sender) ? 0 : HOLD_NS);
            holds.computeIfAbsent(Key.of(record), key -> new Hold(later, end, new HashSet<>()))
                    .failedIds()
                    .add(record.id());
        }
        return result;
    }

    /** Marks the end of a batch. Call it last in {@link Sink#flush}. */
    public synchronized void endBatch() {
        sender = null;
    }
}
