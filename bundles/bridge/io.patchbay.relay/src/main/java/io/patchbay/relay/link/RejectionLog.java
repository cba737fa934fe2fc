package io.patchbay.relay.link;

import io.patchbay.support.log.RateLimitedLog;
import io.patchbay.wamp.Uri;

import org.slf4j.LoggerFactory;

import java.util.TreeMap;

/**
 * Logs each new rejection by a router and retains it for the status report. Modified only on the
 * link's event loop.
 */
final class RejectionLog {
    private static final RateLimitedLog LOG =
            new RateLimitedLog(LoggerFactory.getLogger(RejectionLog.class), 20, 200);
    private static final int MAX_ENTRIES = 20;

    private final String linkName;
    private final TreeMap<String, String> rejections = new TreeMap<>();
    private volatile String summary = "";

    RejectionLog(String linkName) {
        this.linkName = linkName;
    }

    void add(String subject, Uri error) {
        String reason = error.toString();
        if (!reason.equals(rejections.get(subject)) && rejections.size() < MAX_ENTRIES) {
            rejections.put(subject, reason);
            LOG.atWarn(linkName)
                    .log(
                            "Relay {}: a router rejected the request for {}: {}",
                            linkName,
                            subject,
                            reason);
            updateSummary();
        }
    }

    /** Removes a rejection after the request has succeeded. */
    void remove(String subject) {
        if (rejections.remove(subject) != null) {
            updateSummary();
        }
    }

    private void updateSummary() {
        summary = rejections.isEmpty() ? "" : "rejected: " + rejections;
    }

    /** Returns the current rejections, or an empty string if there are none. Thread-safe. */
    String summary() {
        return summary;
    }
}
