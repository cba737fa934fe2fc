package io.patchbay.cluster.handshake;

import io.patchbay.api.metrics.MetricSource.Sink;
import io.patchbay.cluster.handshake.HandshakeRejectedException.Reason;
import io.patchbay.support.log.RateLimitedLog;

import org.slf4j.LoggerFactory;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;

/** Counts rejected connections and logs them at most once a minute per address. Thread-safe. */
public final class RejectionReporter {
    private static final int MAX_ADDRESSES = 1_000;

    private final Map<Reason, LongAdder> counts = new EnumMap<>(Reason.class);
    private final RateLimitedLog log =
            new RateLimitedLog(LoggerFactory.getLogger(RejectionReporter.class), 1, MAX_ADDRESSES);

    public RejectionReporter() {
        for (Reason reason : Reason.values()) {
            if (reason.isError()) {
                counts.put(reason, new LongAdder());
            }
        }
    }

    public void report(SocketAddress remote, HandshakeRejectedException rejection) {
        if (!rejection.reason().isError()) {
            return;
        }
        counts.computeIfAbsent(rejection.reason(), absent -> new LongAdder()).increment();
        String address =
                remote instanceof InetSocketAddress inet && inet.getAddress() != null
                        ? inet.getAddress().getHostAddress()
                        : String.valueOf(remote);
        log.atWarn(address)
                .log("Cluster: rejected connection from {}: {}", address, rejection.getMessage());
    }

    public void collect(Sink sink) {
        String name = "patchbay_cluster_handshakes_rejected_total";
        String help =
                "Inbound cluster connections rejected, by reason: `malformed`,"
                        + " `certificate`, `cluster`, `version`, `replayed`, `name_taken`,"
                        + " `timeout` or `too_many`";
        counts.forEach(
                (reason, count) ->
                        sink.counter(name, help, count.doubleValue(), "reason", reason.label()));
    }
}
