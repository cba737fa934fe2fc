package io.patchbay.bridge;

import io.patchbay.bridge.mapping.MappingHealth;
import io.patchbay.bridge.mapping.RunningMapping;
import io.patchbay.bridge.queue.DeadLetterQueue;
import io.patchbay.support.health.ProblemKind;
import io.patchbay.support.health.ProblemReporter;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** Gives every mapping that is not running, or whose dead letters fill up, a problem. */
final class MappingProblems {
    private static final Logger LOG = LoggerFactory.getLogger(MappingProblems.class);

    private MappingProblems() {}

    /**
     * Replaces the problems of all mappings.
     *
     * @param downLinks the links that are down, each of which is one problem for all its mappings
     * @param otherErrors the errors that the mappings do not know themselves, by mapping name
     */
    static void report(
            Collection<RunningMapping.Snapshot> snapshots,
            Set<String> downLinks,
            Map<String, String> otherErrors,
            ProblemReporter problems) {
        var blocked = new HashMap<>(otherErrors);
        var degraded = new HashMap<String, String>();
        var paused = new HashMap<String, String>();
        for (RunningMapping.Snapshot snapshot : snapshots) {
            RunningMapping mapping = snapshot.mapping();
            String name = mapping.spec().name();
            MappingHealth health = snapshot.health();
            switch (health.state()) {
                case STARTING, RUNNING -> {}
                case PAUSED ->
                        paused.put(
                                name,
                                "the mapping delivers nothing"
                                        + (health.error().isEmpty() ? "" : "; " + health.error()));
                case DEGRADED -> degraded.put(name, health.error());
                case FAILING -> {
                    if (health.isLasting() && !downLinks.contains(mapping.spec().link())) {
                        blocked.put(name, health.error());
                    }
                }
            }
        }
        problems.replaceAll(ProblemKind.BRIDGE_MAPPING_BLOCKED, blocked);
        problems.replaceAll(ProblemKind.BRIDGE_MAPPING_DEGRADED, degraded);
        problems.replaceAll(ProblemKind.BRIDGE_MAPPING_PAUSED, paused);
        reportDeadLetters(
                snapshots.stream().map(RunningMapping.Snapshot::mapping).toList(), problems);
    }

    private static void reportDeadLetters(
            Collection<RunningMapping> mappings, ProblemReporter problems) {
        var filling = new HashMap<String, String>();
        for (RunningMapping mapping : mappings) {
            DeadLetterQueue queue = mapping.deadLetters;
            if (queue.isHalfFull()) {
                String name = mapping.spec().name();
                String message =
                        "the dead letters take more than half of their limit; the mapping stops when they reach it";
                filling.put(name, message);
                if (problems.raise(ProblemKind.BRIDGE_DEAD_LETTERS_FILLING, name, message)) {
                    LOG.warn("Mapping {}: {}", name, message);
                }
            }
        }
        problems.replaceAll(ProblemKind.BRIDGE_DEAD_LETTERS_FILLING, filling);
    }
}
