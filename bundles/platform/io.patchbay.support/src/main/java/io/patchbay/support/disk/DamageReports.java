package io.patchbay.support.disk;

import io.patchbay.support.health.ProblemKind;
import io.patchbay.support.health.ProblemReporter;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Logs and counts the damage to this node's journals, and raises {@link ProblemKind#DATA_DAMAGED}.
 * The problem ends with a repair, or else after a day. It outlasts the damaged data, which a queue
 * may skip at once. Thread-safe.
 */
public final class DamageReports {
    private static final Logger LOG = LoggerFactory.getLogger(DamageReports.class);
    private static final ProblemReporter PROBLEMS = new ProblemReporter();
    private static final Map<Path, Report> REPORTS = new LinkedHashMap<>();
    private static final Map<DataOwner.Kind, Totals> TOTALS = new EnumMap<>(DataOwner.Kind.class);

    private record Report(DataOwner owner, String message, CompletableFuture<Void> expiry) {}

    /**
     * The damage since the node has started.
     *
     * @param incidents the number of damaged ranges, and of losses whose size is unknown
     */
    public record Totals(long incidents, long damagedBytes, long repairedBytes) {
        private Totals plus(Totals other) {
            return new Totals(
                    incidents + other.incidents,
                    damagedBytes + other.damagedBytes,
                    repairedBytes + other.repairedBytes);
        }
    }

    private DamageReports() {}

    /**
     * Reports damage. A journal does so itself for its own files.
     *
     * @param path the damaged file or directory; its previous report is replaced
     * @param bytes the size of the new damage, or 0 if it is unknown
     */
    public static synchronized void report(DataOwner owner, Path path, long bytes, String message) {
        TOTALS.merge(owner.kind(), new Totals(1, bytes, 0), Totals::plus);
        var report = new Report(owner, message, new CompletableFuture<>());
        Report previous = REPORTS.put(path, report);
        if (previous == null) {
            LOG.error("Found damage in {} at {}: {}", owner.subject(), path, message);
        } else {
            previous.expiry.cancel(false);
        }
        report.expiry.completeOnTimeout(null, 1, TimeUnit.DAYS).thenRun(() -> remove(path, report));
        updateProblems();
    }

    /** Withdraws the report for a path, if any, because other nodes have supplied its data. */
    public static synchronized void resolve(Path path) {
        Report report = REPORTS.get(path);
        if (report != null) {
            LOG.info("Repaired {} at {} from another copy", report.owner.subject(), path);
            report.expiry.complete(null);
        }
    }

    /** Counts bytes that were restored from another copy. */
    public static synchronized void countRepair(DataOwner owner, long bytes) {
        TOTALS.merge(owner.kind(), new Totals(0, 0, bytes), Totals::plus);
    }

    private static synchronized void remove(Path path, Report report) {
        REPORTS.remove(path, report);
        updateProblems();
    }

    private static void updateProblems() {
        var messages = new LinkedHashMap<String, String>();
        REPORTS.values().forEach(report -> messages.put(report.owner.subject(), report.message));
        PROBLEMS.replaceAll(ProblemKind.DATA_DAMAGED, messages);
    }

    public static synchronized Totals totals(DataOwner.Kind kind) {
        return TOTALS.getOrDefault(kind, new Totals(0, 0, 0));
    }
}
