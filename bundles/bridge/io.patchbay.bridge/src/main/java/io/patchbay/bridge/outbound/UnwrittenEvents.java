package io.patchbay.bridge.outbound;

import io.patchbay.bridge.queue.QueuedEvent;
import io.patchbay.bridge.support.BridgeMemory;
import io.patchbay.bridge.support.BufferAccount;
import io.patchbay.support.memory.MemoryPolicy;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Limits the events that wait for the disk in all mappings. An event that matches several mappings
 * is charged once. Thread-safe.
 */
final class UnwrittenEvents {
    static final UnwrittenEvents SHARED = new UnwrittenEvents();

    private static final long MAX_BYTES =
            Math.max(2 * MemoryPolicy.BRIDGE_UNWRITTEN.bytes(), MemoryPolicy.BRIDGES.bytes() / 2);

    /** What each mapping adds to a shared event. */
    private static final int REFERENCE_BYTES = 48;

    private final BufferAccount memory = new BufferAccount("the unwritten events of the mappings");
    private final Map<Long, Charge> byPublication = new HashMap<>();

    private static final class Charge {
        final long bytes;
        int references;

        Charge(long bytes) {
            this.bytes = bytes;
        }
    }

    /**
     * Charges an event, unless its mapping exceeds both its guarantee and what is free.
     *
     * @param batchBytes the size of the batch that the event would join
     */
    synchronized boolean tryAdd(QueuedEvent event, long bytes, long batchBytes) {
        if (batchBytes > MAX_BYTES - memory.bytes()
                && batchBytes + bytes > BridgeMemory.guaranteedBytes()) {
            return false;
        }
        add(event, bytes);
        return true;
    }

    synchronized void add(QueuedEvent event, long bytes) {
        Charge charge = byPublication.computeIfAbsent(event.publication(), id -> new Charge(bytes));
        memory.add(REFERENCE_BYTES + (charge.references++ == 0 ? bytes : 0));
    }

    synchronized void remove(List<QueuedEvent> events) {
        long bytes = (long) REFERENCE_BYTES * events.size();
        for (QueuedEvent event : events) {
            Charge charge = Objects.requireNonNull(byPublication.get(event.publication()));
            if (--charge.references == 0) {
                byPublication.remove(event.publication());
                bytes += charge.bytes;
            }
        }
        memory.add(-bytes);
    }
}
