package io.patchbay.core.runtime;

import io.patchbay.support.log.RateLimitedLog;

import org.slf4j.LoggerFactory;

import java.net.InetSocketAddress;
import java.net.SocketAddress;

/** Logs protocol violations of clients, rate-limited per address and in total. Thread-safe. */
public final class ProtocolViolationLogger {
    private static final int MAX_LINES_PER_ADDRESS = 10;
    private static final int MAX_LINES = 100;

    private final RateLimitedLog log =
            new RateLimitedLog(
                    LoggerFactory.getLogger(ProtocolViolationLogger.class),
                    MAX_LINES_PER_ADDRESS,
                    MAX_LINES);

    /**
     * Logs a violation unless a limit has been reached in the current window.
     *
     * @param reason may quote client input; control characters are replaced
     */
    public void log(SocketAddress peer, String reason) {
        Object address = peer instanceof InetSocketAddress inet ? inet.getHostString() : peer;
        log.atWarn(address)
                .log(
                        "Closing connection from {} after a protocol violation: {}",
                        peer,
                        reason.replaceAll("\\p{Cc}", "?"));
    }
}
