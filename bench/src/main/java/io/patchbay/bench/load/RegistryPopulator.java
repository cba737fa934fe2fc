package io.patchbay.bench.load;

import java.util.List;

/**
 * Creates many registrations or subscriptions with bounded concurrency and reports the router's
 * cost per entry.
 */
final class RegistryPopulator {
    private static final int MAX_IN_FLIGHT = 64;

    private final LoadRun run;
    private final UriFamily family;
    private final int count;
    private final boolean measuresHeap;
    private int requested;
    private int acknowledged;

    RegistryPopulator(LoadRun run, UriFamily family, int count, boolean measuresHeap) {
        this.run = run;
        this.family = family;
        this.count = count;
        this.measuresHeap = measuresHeap;
    }

    /** Records a REGISTERED or SUBSCRIBED message. */
    void onAcknowledged() {
        acknowledged++;
    }

    /**
     * Creates all entries, distributed round-robin across {@code owners}.
     *
     * @param messageType {@link MessageType#REGISTER} or {@link MessageType#SUBSCRIBE}
     */
    void populate(List<LoadSession> owners, int messageType) {
        HeapGrowth growth = measuresHeap ? new HeapGrowth(run.router()) : null;
        RouterProcess.Usage before = run.router().usage();
        long begin = System.nanoTime();
        run.await("entries", () -> sendNextRequests(owners, messageType));
        double seconds = (System.nanoTime() - begin) / 1e9;
        RouterProcess.Usage after = run.router().usage();
        Report report = run.report().put("setup_s", seconds).put("setup_per_s", count / seconds);
        report.put("setup_cpu_us_per_entry", after.since(before).cpuNanos() / 1e3 / count);
        double residentGrowth = after.residentBytes() - before.residentBytes();
        report.put("resident_bytes_per_entry", residentGrowth / count);
        if (growth != null) {
            growth.report(report, "heap_bytes_per_entry", count);
        }
    }

    /** Fills the request window and returns whether all entries have been acknowledged. */
    private boolean sendNextRequests(List<LoadSession> owners, int messageType) {
        while (requested < count && requested - acknowledged < MAX_IN_FLIGHT) {
            LoadSession owner = owners.get(requested % owners.size());
            owner.send(messageType, owner.nextId(), family.options(), family.pattern(requested));
            requested++;
        }
        return acknowledged == count;
    }
}
