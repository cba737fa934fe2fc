package io.patchbay.core.runtime;

import io.patchbay.api.metrics.MetricSource;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.support.memory.MemoryPolicy;
import io.patchbay.wamp.Uri;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ObjLongConsumer;

/**
 * A reference-counted registry of the event loops in use. Unused event loops are dropped, because
 * their provider may have stopped, but their message counts are preserved. Thread-safe.
 */
public final class LoopRegistry {
    private final Map<EventLoopExecutor, LoopEntry> entries = new HashMap<>();
    private final MessageCounts releasedCounts = new MessageCounts();
    private final ObjLongConsumer<Uri> taskTimeListener;

    private final class LoopEntry {
        final LoopState state;
        int referenceCount;

        LoopEntry(EventLoopExecutor loop) {
            state = new LoopState(loop);
            state.incrementalTasks().setTimeListener(taskTimeListener);
        }
    }

    /**
     * @param taskTimeListener gets the nanoseconds that a realm uses of any event loop
     */
    public LoopRegistry(ObjLongConsumer<Uri> taskTimeListener) {
        this.taskTimeListener = taskTimeListener;
    }

    /** Acquires a reference to the event loop's state, creating it if necessary. */
    public synchronized LoopState acquire(EventLoopExecutor loop) {
        LoopEntry entry = entries.computeIfAbsent(loop, LoopEntry::new);
        if (entry.referenceCount++ == 0) {
            divideBacklog();
        }
        return entry.state;
    }

    /**
     * Releases a reference. Must be called on that event loop, after the last message has been
     * counted.
     */
    public synchronized void release(LoopState state) {
        EventLoopExecutor loop = state.controlExecutor();
        LoopEntry entry = entries.get(loop);
        if (entry != null && --entry.referenceCount == 0) {
            entries.remove(loop);
            // The event loop outlives this bundle.
            entry.state.incrementalTasks().removeTimeListener(taskTimeListener);
            divideBacklog();
            releasedCounts.add(entry.state.counts());
        }
    }

    private void divideBacklog() {
        entries.values()
                .forEach(
                        entry ->
                                entry.state.limitBacklog(
                                        MemoryPolicy.LOOP_QUEUES.bytes() / entries.size()));
    }

    public synchronized List<LoopState> all() {
        return entries.values().stream().map(entry -> entry.state).toList();
    }

    /** Reports the total message counts of all current and released event loops. */
    public synchronized void collect(MetricSource.Sink sink) {
        var sum = new MessageCounts();
        sum.add(releasedCounts);
        entries.values().forEach(entry -> sum.add(entry.state.counts()));
        sum.collect(sink);
    }
}
