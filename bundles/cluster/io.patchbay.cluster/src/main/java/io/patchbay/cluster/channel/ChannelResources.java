package io.patchbay.cluster.channel;

import io.patchbay.api.metrics.MetricSource.Sink;
import io.patchbay.cluster.config.LinkSettings;
import io.patchbay.cluster.wire.UnknownDataCounters;
import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.MemoryBudget;
import io.patchbay.support.memory.MemoryBudget.Use;
import io.patchbay.support.memory.NodeMemory;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/** The limits, memory account and counters that all channels of a node share. Thread-safe. */
public final class ChannelResources {
    public final UnknownDataCounters skipped = new UnknownDataCounters();
    final LinkSettings settings;
    final LongAdder resumes = new LongAdder();
    final LongAdder discardedMessages = new LongAdder();
    private final MemoryAccount account;
    private final AtomicLong chargedBytes = new AtomicLong();

    private final AtomicLong queuedBytes = new AtomicLong();

    public ChannelResources(LinkSettings settings, MemoryBudget budget) {
        this.settings = settings;
        this.account = budget.openUnsheddable("the channel buffers");
    }

    /**
     * Adjusts the unsent bytes of all channels, and returns whether the node's budget holds them.
     */
    boolean addQueued(long bytes) {
        return queuedBytes.addAndGet(bytes) <= NodeMemory.SHARED.limit();
    }

    /** Charges or releases memory that flow control bounds. */
    void adjust(long bytes) {
        chargedBytes.addAndGet(bytes);
        account.adjust(bytes);
    }

    /** Charges memory unless that exceeds the replay buffer limit or the memory budget. */
    boolean tryCharge(long bytes) {
        if (chargedBytes.addAndGet(bytes) <= settings.resumeBufferBytes()
                && account.tryReserve(bytes, Use.TRAFFIC)) {
            return true;
        }
        chargedBytes.addAndGet(-bytes);
        return false;
    }

    public void collect(Sink sink) {
        skipped.collect(sink);
        sink.gauge(
                "patchbay_cluster_channel_buffer_bytes",
                "Memory of the replay buffers and partial messages of all channels",
                (double) chargedBytes.get());
        sink.counter(
                "patchbay_cluster_channel_resumes_total",
                "Times that a channel continued on a new connection or indirect path",
                resumes.doubleValue());
        sink.counter(
                "patchbay_cluster_messages_discarded_total",
                "Messages that were unacknowledged when their channel closed",
                discardedMessages.doubleValue());
    }
}
