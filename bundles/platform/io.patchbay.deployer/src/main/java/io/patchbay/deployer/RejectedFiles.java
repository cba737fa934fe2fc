package io.patchbay.deployer;

import io.patchbay.support.health.NodeHealth;
import io.patchbay.support.health.Problem;
import io.patchbay.support.health.ProblemKind;

import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * The configuration files that have become invalid. A running component keeps their last valid
 * content, which it would lose in an update.
 */
record RejectedFiles(List<Problem> problems) {
    static RejectedFiles current() {
        return new RejectedFiles(
                NodeHealth.problems().stream()
                        .filter(problem -> problem.kind() == ProblemKind.CONFIG_REJECTED)
                        .toList());
    }

    /** Returns a file that any component reads. No component reads the properties files. */
    Optional<Problem> findAny() {
        return problems.stream()
                .filter(problem -> !problem.subject().endsWith(".properties"))
                .findFirst();
    }

    /** Returns a file of one of the given configuration PIDs, or of an instance of one. */
    Optional<Problem> find(Collection<String> pids) {
        return problems.stream()
                .filter(
                        problem ->
                                pids.stream().anyMatch(pid -> configures(problem.subject(), pid)))
                .findFirst();
    }

    private static boolean configures(String file, String pid) {
        return file.equals(pid + ".cfg")
                || file.startsWith(pid + "-")
                || file.startsWith(pid + "~");
    }
}
