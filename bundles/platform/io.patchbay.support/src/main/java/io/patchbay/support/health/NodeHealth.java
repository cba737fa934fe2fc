package io.patchbay.support.health;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The current problems of this process. They are held in memory, so they can be read while the disk
 * is full. Thread-safe.
 */
public final class NodeHealth {
    /** The reporters that have problems. Others are omitted, so that they can be collected. */
    static final Set<ProblemReporter> REPORTERS = ConcurrentHashMap.newKeySet();

    private static final Comparator<Problem> MOST_SEVERE_FIRST =
            Comparator.comparing((Problem problem) -> problem.kind().severity())
                    .thenComparing(Problem::kind)
                    .thenComparing(Problem::subject);

    private NodeHealth() {}

    /**
     * Returns a snapshot of all problems, the most severe first, and each subject once per kind.
     */
    public static List<Problem> problems() {
        var merged = new TreeMap<Problem, Problem>(MOST_SEVERE_FIRST);
        REPORTERS.stream()
                .flatMap(reporter -> reporter.problems().stream())
                .sorted(Comparator.comparing(Problem::since))
                .forEach(problem -> merged.merge(problem, problem, NodeHealth::combine));
        return List.copyOf(merged.values());
    }

    /** The launcher and a component may both reject a file, often for the same reason. */
    private static Problem combine(Problem earlier, Problem later) {
        if (earlier.message().contains(later.message())) {
            return earlier;
        }
        String message =
                later.message().contains(earlier.message())
                        ? later.message()
                        : earlier.message() + "; " + later.message();
        return new Problem(earlier.kind(), earlier.subject(), message, earlier.since());
    }

    /** Returns the messages of the problems that keep the node from becoming ready, if any. */
    public static Optional<String> fatalProblems() {
        return problems().stream()
                .filter(problem -> problem.kind().severity() == ProblemKind.Severity.FATAL)
                .map(Problem::message)
                .reduce((first, second) -> first + "; " + second);
    }
}
