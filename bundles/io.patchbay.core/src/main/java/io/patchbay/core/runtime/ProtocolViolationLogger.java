package io.patchbay.core.runtime;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Logs protocol violations of clients, rate-limited per address and in total. Thread-safe. */
public final class ProtocolViolationLogger {
    private static final Logger LOG = LoggerFactory.getLogger(ProtocolViolationLogger.class);
    private static final long WINDOW_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int MAX_LINES_PER_ADDRESS = 10;
    private static final int MAX_LINES = 100;

    private final Map<Object, Integer> linesByAddress = new HashMap<>();
    private long windowStartNanos;
    private int lines;
    private long suppressed;

    /**
     * Logs a violation unless a limit has been reached in the current window.
     *
     * @param reason may quote client input; control characters are replaced
     */
    public synchronized void log(SocketAddress peer, String reason, long nowNanos) {
        if (lines == 0 || nowNanos - windowStartNanos >= WINDOW_NANOS) {
            windowStartNanos = nowNanos;
            lines = 0;
            linesByAddress.clear();
        }
        Object address = peer instanceof InetSocketAddress inet ? inet.getHostString() : peer;
        if (lines >= MAX_LINES
                || linesByAddress.merge(address, 1, Integer::sum) > MAX_LINES_PER_ADDRESS) {
            suppressed++;
            return;
        }
        lines++;
        LOG.warn(
                "Closing connection from {} after a protocol violation: {}{}",
                peer,
                reason.replaceAll("\\p{Cc}", "?"),
                suppressed == 0 ? "" : " (" + suppressed + " earlier violations were not logged)");
        suppressed = 0;
    }
}
