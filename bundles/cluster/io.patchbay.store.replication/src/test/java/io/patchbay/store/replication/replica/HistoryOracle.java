package io.patchbay.store.replication.replica;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Records all acknowledged writes of a simulation and derives the expected final state from each
 * writer's causal context, independently of the merge logic under test.
 */
final class HistoryOracle {
    /** A write and the writes to the same record that causally precede it. */
    record Write(
            RecordKey recordKey,
            RecordVersion version,
            byte @Nullable [] value,
            Set<VersionDot> predecessors) {}

    private final ConflictPriority priority;
    private final Map<VersionDot, Write> writes = new HashMap<>();
    private final Map<RecordKey, List<Write>> byKey = new HashMap<>();
    private final Set<VersionDot> possiblyLost = new HashSet<>();

    HistoryOracle(ConflictPriority priority) {
        this.priority = priority;
    }

    /**
     * @param context the writer's causal context
     */
    void add(
            RecordKey recordKey,
            RecordVersion version,
            byte @Nullable [] value,
            CausalContext context,
            CausalContext extraContext) {
        var predecessors = new HashSet<VersionDot>();
        for (Write other : byKey.getOrDefault(recordKey, List.of())) {
            VersionDot dot = other.version().dot();
            if (!dot.equals(version.dot()) && (context.covers(dot) || extraContext.covers(dot))) {
                predecessors.add(dot);
                predecessors.addAll(other.predecessors());
            }
        }
        var change = new Write(recordKey, version, value, predecessors);
        Write duplicate = writes.put(version.dot(), change);
        check(
                duplicate == null,
                "%s was used for %s and again for %s",
                version.dot(),
                duplicate,
                recordKey);
        byKey.computeIfAbsent(recordKey, key -> new ArrayList<>()).add(change);
    }

    boolean contains(VersionDot dot) {
        return writes.containsKey(dot);
    }

    /** Marks the writes that no surviving storage covers as possibly lost. */
    void onStorageLost(Collection<SimulatedStorage> surviving) {
        List<CausalContext> contexts = surviving.stream().map(SimulatedStorage::context).toList();
        writes.keySet().stream()
                .filter(dot -> contexts.stream().noneMatch(context -> context.covers(dot)))
                .forEach(possiblyLost::add);
    }

    /** Verifies the final state of a storage. */
    void check(SimulatedStorage storage) {
        CausalContext context = storage.context();
        for (VersionDot dot : writes.keySet()) {
            check(context.covers(dot) || possiblyLost.contains(dot), "%s is lost", writes.get(dot));
        }
        byKey.forEach(
                (recordKey, changes) -> {
                    Write expected =
                            winner(changes.stream().filter(c -> isCovered(context, c)).toList());
                    byte[] value = expected == null ? null : expected.value();
                    byte[] actual = storage.read(recordKey.map(), recordKey.key());
                    check(
                            Arrays.equals(value, actual),
                            "%s is %s, but expected %s from %s",
                            recordKey,
                            text(actual),
                            text(value),
                            expected);
                });
    }

    private static boolean isCovered(CausalContext context, Write change) {
        return context.covers(change.version().dot());
    }

    private @Nullable Write winner(List<Write> changes) {
        return changes.stream()
                .filter(c -> changes.stream().noneMatch(o -> happensBefore(c, o)))
                .max(
                        Comparator.<Write>comparingInt(this::priorityOf)
                                .thenComparing(Write::version, RecordVersion.BY_TIMESTAMP))
                .orElse(null);
    }

    private static boolean happensBefore(Write change, Write other) {
        return other.predecessors().contains(change.version().dot());
    }

    private int priorityOf(Write change) {
        return priority.priorityOf(
                change.recordKey().map(), change.recordKey().key(), change.value());
    }

    private static @Nullable String text(byte @Nullable [] value) {
        return value == null ? null : new String(value, StandardCharsets.UTF_8);
    }

    static void check(boolean condition, String message, @Nullable Object... arguments) {
        if (!condition) {
            throw new AssertionError(message.formatted(arguments));
        }
    }
}
