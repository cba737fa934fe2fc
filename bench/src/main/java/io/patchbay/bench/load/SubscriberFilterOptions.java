package io.patchbay.bench.load;

import picocli.CommandLine.Option;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Command-line options for the {@code exclude} and {@code eligible} session ID lists of a
 * publication.
 */
final class SubscriberFilterOptions {
    @Option(names = "--exclude", defaultValue = "0", description = "exclude the last N subscribers")
    private int excluded;

    @Option(
            names = "--eligible",
            defaultValue = "0",
            description = "make only the first N subscribers eligible")
    private int eligible;

    void report(Report report) {
        report.put("exclude", excluded).put("eligible", eligible);
    }

    /** Returns how many of the subscribers receive each event. */
    int receiverCount(int subscribers) {
        int included = Math.max(0, subscribers - excluded);
        return eligible == 0 ? included : Math.min(eligible, included);
    }

    /** Returns the PUBLISH options. */
    Map<String, Object> options(List<LoadSession> subscribers) {
        int total = subscribers.size();
        Map<String, Object> options = new LinkedHashMap<>();
        if (excluded > 0) {
            options.put("exclude", ids(subscribers.subList(Math.max(0, total - excluded), total)));
        }
        if (eligible > 0) {
            options.put("eligible", ids(subscribers.subList(0, Math.min(eligible, total))));
        }
        return options;
    }

    private static List<Long> ids(List<LoadSession> sessions) {
        return sessions.stream().map(LoadSession::id).toList();
    }
}
