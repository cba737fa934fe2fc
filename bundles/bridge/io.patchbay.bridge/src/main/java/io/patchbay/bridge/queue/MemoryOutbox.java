package io.patchbay.bridge.queue;

import io.patchbay.bridge.support.BufferAccount;
import io.patchbay.support.memory.MemoryPolicy;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongPredicate;

/** An in-memory outbox for mappings with at-most-once delivery. */
public final class MemoryOutbox implements Outbox {
    private static final long MAX_BYTES = MemoryPolicy.BRIDGE_MEMORY_QUEUE.bytes();

    private final String idPrefix = Long.toHexString(ThreadLocalRandom.current().nextLong());
    private final Deque<QueuedEvent> pending = new ArrayDeque<>();
    private final SequencedSet<Entry> inFlight = new LinkedHashSet<>();
    private Runnable capacityListener = () -> {};
    private long sequence;
    private long size;
    private final BufferAccount memory = new BufferAccount("an at-most-once queue");

    @Override
    public synchronized void add(List<QueuedEvent> events) {
        for (QueuedEvent event : events) {
            pending.addLast(event);
            memory.add(event.memoryBytes());
        }
        size += events.size();
    }

    @Override
    public synchronized long capacity(long maxBytes) {
        return memory.currentCapacity(Math.min(maxBytes, MAX_BYTES));
    }

    @Override
    public synchronized boolean acceptsOversized(long bytes) {
        return !memory.isExhausted(bytes);
    }

    @Override
    public synchronized @Nullable Entry next(LongPredicate admission) {
        if (pending.isEmpty() || !admission.test(pending.getFirst().memoryBytes())) {
            return null;
        }
        QueuedEvent event = pending.removeFirst();
        var entry = new Entry(idPrefix + "-" + ++sequence, sequence, sequence, event);
        inFlight.add(entry);
        return entry;
    }

    @Override
    public synchronized int rewind() {
        List<Entry> lost = List.copyOf(inFlight);
        lost.forEach(this::acknowledge);
        return lost.size();
    }

    @Override
    public synchronized boolean acknowledge(Entry entry) {
        if (!inFlight.remove(entry)) {
            return false;
        }
        entry.isAcknowledged = true;
        size--;
        memory.add(-entry.event().memoryBytes());
        capacityListener.run();
        return true;
    }

    @Override
    public synchronized void setCapacityListener(Runnable listener) {
        capacityListener = listener;
    }

    @Override
    public void checkpoint() {}

    @Override
    public synchronized int dropOldest(long bytesToFree) {
        long targetBytes = memory.bytes() - bytesToFree;
        int dropped = 0;
        while (memory.bytes() > targetBytes && size > 0) {
            acknowledge(
                    inFlight.isEmpty()
                            ? Objects.requireNonNull(next(bytes -> true))
                            : inFlight.getFirst());
            dropped++;
        }
        return dropped;
    }

    @Override
    public synchronized long bytes() {
        return memory.bytes();
    }

    @Override
    public synchronized long oldestTimestamp() {
        if (!inFlight.isEmpty()) {
            return inFlight.iterator().next().event().timestamp();
        }
        return pending.isEmpty() ? 0 : pending.getFirst().timestamp();
    }

    @Override
    public synchronized long size() {
        return size;
    }

    @Override
    public synchronized void close() {
        memory.add(-memory.bytes());
    }
}
