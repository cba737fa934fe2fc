package io.patchbay.eventlog;

import io.patchbay.support.concurrent.FairQueue;

import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The logs that have work. Their realms share the time equally, however many logs each has.
 * Confined to the thread of the logs.
 */
final class DueLogs {
    /** Needs no capacity, because it holds each log at most once. */
    private final FairQueue<EventLog> queue = new FairQueue<>(0);

    private final Set<EventLog> due = new HashSet<>();

    void add(EventLog log) {
        if (due.add(log)) {
            queue.add(log.id().realm(), "", 0, log);
        }
    }

    void addAll(Collection<EventLog> logs) {
        logs.forEach(this::add);
    }

    void remove(EventLog log) {
        due.remove(log);
    }

    /** Runs logs until about that much time has passed, and returns whether any remain. */
    boolean runFor(long nanos, LongSupplier clock, Consumer<EventLog> runner) {
        long start = clock.getAsLong();
        long now = start;
        while (now - start < nanos) {
            EventLog log = queue.poll();
            if (log == null) {
                return false;
            }
            if (due.remove(log)) {
                runner.accept(log);
            }
            long before = now;
            now = clock.getAsLong();
            queue.charge(log.id().realm(), now - before);
        }
        return queue.size() > 0;
    }
}
