package io.patchbay.cluster.wire;

import io.patchbay.api.metrics.MetricSource.Sink;
import io.patchbay.spi.cluster.UnknownData;

import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** Counts the input from newer nodes that this node has skipped. Thread-safe. */
public final class UnknownDataCounters {
    private record Key(String protocol, UnknownData data) {}

    private final Map<Key, LongAdder> counts = new ConcurrentHashMap<>();

    /**
     * @param protocol a local name; never one that a peer has chosen
     */
    public void increment(String protocol, UnknownData data) {
        counts.computeIfAbsent(new Key(protocol, data), absent -> new LongAdder()).increment();
    }

    public void collect(Sink sink) {
        counts.forEach(
                (key, count) ->
                        sink.counter(
                                "patchbay_cluster_unknown_skipped_total",
                                "Messages from a newer release that were skipped (`message`), or"
                                        + " processed without their unknown fields (`field`)",
                                count.doubleValue(),
                                "protocol",
                                key.protocol(),
                                "kind",
                                key.data().name().toLowerCase(Locale.ROOT)));
    }
}
