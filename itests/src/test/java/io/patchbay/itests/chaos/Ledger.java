package io.patchbay.itests.chaos;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The writes that a cluster has acknowledged, and the rules for what readers must find of them. IDs
 * are positive, and ascend in the order in which the writes began. Thread-safe.
 */
final class Ledger {
    /** Stands for a gap error among the IDs that a reader of the history has received. */
    static final long GAP = -1;

    private static final int MAX_LISTED = 10;

    enum Kind {
        HISTORY,
        QUEUE,
        RETAINED,
        RECORD
    }

    /** What may become of a write of which no good copy needs to exist. */
    enum Tolerance {
        REPORTED_LOSS,
        ANY_LOSS
    }

    record Write(Kind kind, int node, long id) {}

    private record Exemption(Tolerance tolerance, Predicate<Write> writes) {}

    private final Map<Long, Write> begun = new HashMap<>();
    private final List<Write> acknowledged = new ArrayList<>();
    private final List<Exemption> exemptions = new ArrayList<>();

    /** Begins a write. Those of one kind and node must not overlap. */
    synchronized Write begin(Kind kind, int node) {
        var write = new Write(kind, node, begun.size() + 1L);
        begun.put(write.id, write);
        return write;
    }

    synchronized void acknowledge(Write write) {
        acknowledged.add(write);
    }

    synchronized long lastId() {
        return begun.size();
    }

    synchronized List<Write> acknowledged(Kind kind) {
        return acknowledged.stream().filter(write -> write.kind == kind).toList();
    }

    /** Exempts some of the writes that have begun so far. */
    synchronized void tolerate(Tolerance tolerance, Predicate<Write> writes) {
        long last = lastId();
        exemptions.add(new Exemption(tolerance, writes.and(write -> write.id <= last)));
    }

    private boolean tolerates(Tolerance tolerance, Write write) {
        return exemptions.stream()
                .anyMatch(each -> each.tolerance == tolerance && each.writes.test(write));
    }

    /**
     * Returns the violations in what a node or destination holds.
     *
     * @param expected the writes that were acknowledged before it was read
     * @param isReported whether the loss of a write was reported
     */
    synchronized List<String> check(
            List<Write> expected, Set<Long> found, Predicate<Write> isReported) {
        var lost = new ArrayList<Long>();
        var silent = new ArrayList<Long>();
        for (Write write : expected) {
            if (found.contains(write.id) || tolerates(Tolerance.ANY_LOSS, write)) {
                continue;
            }
            if (!isReported.test(write)) {
                silent.add(write.id);
            } else if (!tolerates(Tolerance.REPORTED_LOSS, write)) {
                lost.add(write.id);
            }
        }
        var violations = new ArrayList<String>();
        report(violations, "lost although a good copy existed", lost);
        report(violations, "lost silently", silent);
        report(
                violations,
                "never written",
                found.stream().filter(id -> !begun.containsKey(id)).toList());
        return violations;
    }

    /**
     * Returns the violations in what a reader of the history has received. A gap reports only the
     * events that belong between its neighbors from the same node, and events may repeat after it.
     */
    synchronized List<String> checkHistory(List<Write> expected, List<Long> received) {
        var ordered = new HashSet<>(expected);
        var latest = new HashMap<Integer, Long>();
        var nodesSinceGap = new HashSet<Integer>();
        var reported = new HashSet<Write>();
        var disordered = new ArrayList<Long>();
        boolean hasGap = false;
        for (long id : received) {
            Write write = begun.get(id);
            if (id == GAP) {
                hasGap = true;
                nodesSinceGap.clear();
            } else if (ordered.contains(write)) {
                long previous = latest.getOrDefault(write.node, 0L);
                latest.put(write.node, id);
                if (nodesSinceGap.add(write.node) && hasGap) {
                    expected.stream()
                            .filter(
                                    each ->
                                            each.node == write.node
                                                    && each.id > previous
                                                    && each.id < id)
                            .forEach(reported::add);
                } else if (id <= previous) {
                    disordered.add(id);
                }
            }
        }
        if (hasGap) {
            expected.stream()
                    .filter(
                            each ->
                                    !nodesSinceGap.contains(each.node)
                                            && each.id > latest.getOrDefault(each.node, 0L))
                    .forEach(reported::add);
        }
        var found = new HashSet<>(received);
        found.remove(GAP);
        var violations = new ArrayList<>(check(expected, found, reported::contains));
        report(violations, "repeated or out of order", disordered);
        return violations;
    }

    /** Returns a violation if only some nodes hold a write. Its loss is then never tolerable. */
    synchronized List<String> checkAgreement(List<Write> expected, List<Set<Long>> nodes) {
        var violations = new ArrayList<String>();
        report(
                violations,
                "on some nodes only",
                expected.stream()
                        .map(Write::id)
                        .filter(
                                id ->
                                        nodes.stream()
                                                        .map(held -> held.contains(id))
                                                        .distinct()
                                                        .count()
                                                > 1)
                        .toList());
        return violations;
    }

    private void report(List<String> violations, String text, List<Long> ids) {
        if (!ids.isEmpty()) {
            List<String> first =
                    ids.stream()
                            .limit(MAX_LISTED)
                            .map(
                                    id ->
                                            id
                                                    + (begun.containsKey(id)
                                                            ? " of n" + begun.get(id).node
                                                            : ""))
                            .toList();
            violations.add("%d %s: %s".formatted(ids.size(), text, first));
        }
    }
}
