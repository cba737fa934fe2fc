package io.patchbay.relay.link;

import io.patchbay.support.health.ProblemKind;
import io.patchbay.support.health.ProblemReporter;
import io.patchbay.support.log.RateLimitedLog;
import io.patchbay.wamp.Uri;

import org.slf4j.LoggerFactory;

import java.util.TreeMap;

/**
 * Logs each new rejection by a router and reports it as a failure of the link. Modified only on the
 * link's event loop.
 */
final class RejectionLog {
    private static final RateLimitedLog LOG =
            new RateLimitedLog(LoggerFactory.getLogger(RejectionLog.class), 20, 200);
    private static final int MAX_ENTRIES = 20;

    private final String linkName;
    private final TreeMap<String, String> rejections = new TreeMap<>();
    private final ProblemReporter problems;

    RejectionLog(String linkName, ProblemReporter problems) {
        this.problems = problems;
        this.linkName = linkName;
    }

    void add(String subject, Uri error) {
        if (summary().isEmpty()) {
            rejections.clear(); // they have expired
        }
        String reason = error.toString();
        if (!reason.equals(rejections.get(subject)) && rejections.size() < MAX_ENTRIES) {
            rejections.put(subject, reason);
            LOG.atWarn(linkName)
                    .log(
                            "Relay {}: a router rejected the request for {}: {}",
                            linkName,
                            subject,
                            reason);
        }
        report();
    }

    /** Removes a rejection after the request has succeeded. */
    void remove(String subject) {
        if (rejections.remove(subject) != null && !summary().isEmpty()) {
            report();
        }
    }

    boolean isEmpty() {
        return rejections.isEmpty();
    }

    private void report() {
        if (rejections.isEmpty()) {
            problems.clear(ProblemKind.RELAY_REJECTED, linkName);
        } else {
            problems.reportFailure(ProblemKind.RELAY_REJECTED, linkName, "rejected: " + rejections);
        }
    }

    /** Returns the current rejections, or an empty string if there are none. Thread-safe. */
    String summary() {
        return problems.message(ProblemKind.RELAY_REJECTED, linkName).orElse("");
    }
}
