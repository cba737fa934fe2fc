package io.patchbay.support.health;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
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

    /** Returns a snapshot of all problems, the most severe first. */
    public static List<Problem> problems() {
        return REPORTERS.stream()
                .flatMap(reporter -> reporter.problems().stream())
                .sorted(MOST_SEVERE_FIRST)
                .toList();
    }

    /** Returns the messages of the problems that keep the node from becoming ready, if any. */
    public static Optional<String> fatalProblems() {
        return problems().stream()
                .filter(problem -> problem.kind().severity() == ProblemKind.Severity.FATAL)
                .map(Problem::message)
                .reduce((first, second) -> first + "; " + second);
    }
}
