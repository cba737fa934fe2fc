package io.patchbay.core.runtime;

import io.patchbay.support.log.LogThrottle;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetSocketAddress;
import java.net.SocketAddress;

/** Logs protocol violations of clients, rate-limited per address and in total. Thread-safe. */
public final class ProtocolViolationLogger {
    private static final Logger LOG = LoggerFactory.getLogger(ProtocolViolationLogger.class);
    private static final int MAX_LINES_PER_ADDRESS = 10;
    private static final int MAX_LINES = 100;

    private final LogThrottle logThrottle = new LogThrottle(MAX_LINES_PER_ADDRESS, MAX_LINES);

    /**
     * Logs a violation unless a limit has been reached in the current window.
     *
     * @param reason may quote client input; control characters are replaced
     */
    public void log(SocketAddress peer, String reason, long nowNanos) {
        Object address = peer instanceof InetSocketAddress inet ? inet.getHostString() : peer;
        if (!logThrottle.tryAcquire(address, nowNanos)) {
            return;
        }
        long suppressed = logThrottle.takeSuppressed();
        LOG.warn(
                "Closing connection from {} after a protocol violation: {}{}",
                peer,
                reason.replaceAll("\\p{Cc}", "?"),
                suppressed == 0 ? "" : " (" + suppressed + " earlier violations were not logged)");
    }
}
