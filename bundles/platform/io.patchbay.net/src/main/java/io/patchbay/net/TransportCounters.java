package io.patchbay.net;

import io.patchbay.api.metrics.MetricSource.Sink;
import io.patchbay.support.metrics.ScopedSink;

import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** The metrics of a transport on one listener. Thread-safe. */
public final class TransportCounters {
    private final String transport;
    private final TrafficCounters traffic;
    private final LongAdder accepted = new LongAdder();
    private final Map<String, LongAdder> rejected = new ConcurrentHashMap<>();

    /** Keyed by error code. */
    private final Map<String, LongAdder> violations = new ConcurrentHashMap<>();

    /**
     * Creates the counters.
     *
     * @param reasons the rejection reasons to report even while their count is zero
     */
    public TransportCounters(EventLoops loops, String transport, Enum<?>... reasons) {
        this.transport = transport;
        this.traffic = new TrafficCounters(loops);
        for (Enum<?> reason : reasons) {
            rejected.put(labelValue(reason.name()), new LongAdder());
        }
    }

    private static String labelValue(String name) {
        return name.toLowerCase(Locale.ROOT);
    }

    public TrafficCounters traffic() {
        return traffic;
    }

    public void accepted() {
        accepted.increment();
    }

    /**
     * Counts a connection rejected during the handshake.
     *
     * @param reason a low-cardinality label value, reported in lowercase
     */
    public void rejected(String reason) {
        rejected.computeIfAbsent(labelValue(reason), key -> new LongAdder()).increment();
    }

    /**
     * Counts a protocol violation by a peer.
     *
     * @param code a low-cardinality error code, or an empty string if the protocol has none
     */
    public void protocolViolation(String code) {
        violations.computeIfAbsent(code, key -> new LongAdder()).increment();
    }

    /**
     * Reports all metrics to the sink.
     *
     * @param open the number of open connections
     */
    public void collect(Sink sink, String listener, int open) {
        var metrics =
                new ScopedSink(
                        sink, "patchbay_transport_", "transport", transport, "listener", listener);
        metrics.gauge("connections", "Open connections", open);
        metrics.counter(
                "connections_accepted_total", "Connections accepted", accepted.doubleValue());
        for (var entry : rejected.entrySet()) {
            metrics.counter(
                    "connections_rejected_total",
                    "Connections rejected during the handshake",
                    entry.getValue().doubleValue(),
                    "reason",
                    entry.getKey());
        }
        for (var entry : violations.entrySet()) {
            metrics.counter(
                    "violations_total",
                    "Connections that violated the framing protocol; `code` is the"
                            + " WebSocket close code",
                    entry.getValue().doubleValue(),
                    "code",
                    entry.getKey());
        }
        metrics.counter("bytes_received_total", "Bytes received", (double) traffic.bytesReceived());
        metrics.counter("bytes_sent_total", "Bytes sent", (double) traffic.bytesSent());
        metrics.counter(
                "frames_received_total", "Frames received", (double) traffic.framesReceived());
        metrics.counter("frames_sent_total", "Frames sent", (double) traffic.framesSent());
    }
}
