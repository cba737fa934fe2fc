package io.patchbay.security.merge;

import io.patchbay.api.config.ConfigReader;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The recent changes of each fact of a record. It tells whether one version of a fact was written
 * with knowledge of another, without relying on clocks or node identities. Immutable.
 *
 * <p>A change ID is a Lamport timestamp with random low bits. The history is bounded; when it is
 * insufficient, versions count as concurrent, so that the more restrictive one wins.
 *
 * @param byFact the changes by fact name; a fact that is unchanged since creation has no entry
 * @param prunedUpTo the highest change ID of the entries that were pruned, or 0
 */
public record FactHistory(Map<String, Changes> byFact, long prunedUpTo) {

    public static final FactHistory EMPTY = new FactHistory(Map.of(), 0);

    /** The key in a record's header. It sorts last, so that readers can skip it. */
    static final String FIELD = "versions";

    private static final int MAX_ANCESTORS = 8;
    private static final int MAX_REMOVED_FACTS = 256;

    /**
     * The changes of one fact, in ascending order.
     *
     * @param heads the changes that no other change supersedes; several after a merge
     * @param ancestors the latest superseded changes
     */
    public record Changes(List<Long> heads, List<Long> ancestors) {
        static final Changes NONE = new Changes(List.of(), List.of());

        static Changes of(Stream<Long> heads, Stream<Long> ancestors) {
            List<Long> all = ancestors.distinct().sorted().toList();
            return new Changes(
                    heads.filter(id -> !all.contains(id)).distinct().sorted().toList(),
                    all.subList(Math.max(0, all.size() - MAX_ANCESTORS), all.size()));
        }

        public long latest() {
            return heads.isEmpty() ? 0 : heads.getLast();
        }

        public Changes followedBy(long id) {
            return of(Stream.of(id), Stream.concat(heads.stream(), ancestors.stream()));
        }

        Changes union(Changes other) {
            return of(
                    Stream.concat(heads.stream(), other.heads.stream()),
                    Stream.concat(ancestors.stream(), other.ancestors.stream()));
        }

        boolean includes(Changes other) {
            return other.heads.stream()
                    .allMatch(id -> heads.contains(id) || ancestors.contains(id));
        }

        /** Returns whether the other changes are older than all that a full history retains. */
        boolean outdates(Changes other) {
            return ancestors.size() == MAX_ANCESTORS && other.latest() < ancestors.getFirst();
        }
    }

    public Changes of(String fact) {
        return byFact.getOrDefault(fact, Changes.NONE);
    }

    /** Returns whether this version of the fact is known to be newer than the other version. */
    boolean supersedes(FactHistory other, String fact) {
        boolean mayBePruned =
                other.of(fact).heads().isEmpty() && of(fact).latest() <= other.prunedUpTo;
        return includes(other, fact) && !other.includes(this, fact) && !mayBePruned;
    }

    /** An old assignment must not count as concurrent, because it would remove every addition. */
    private boolean includes(FactHistory other, String fact) {
        Changes assignments = of(Fact.assignmentOf(fact));
        Changes others = other.of(Fact.assignmentOf(fact));
        return of(fact).includes(other.of(fact))
                && (assignments.includes(others) || assignments.outdates(others));
    }

    /** Returns the ID of the latest change of a fact or assignment of its field. */
    long latest(String fact) {
        return Math.max(of(fact).latest(), of(Fact.assignmentOf(fact)).latest());
    }

    FactHistory union(FactHistory other) {
        var merged = new HashMap<>(byFact);
        other.byFact.forEach((fact, changes) -> merged.merge(fact, changes, Changes::union));
        return new FactHistory(merged, Math.max(prunedUpTo, other.prunedUpTo));
    }

    /** Drops the oldest entries of the facts that the record no longer has. */
    FactHistory prune(Set<String> currentFacts) {
        List<String> expired =
                byFact.keySet().stream()
                        .filter(fact -> !currentFacts.contains(Fact.subjectOf(fact)))
                        .filter(fact -> !fact.equals(Fact.assignmentOf(fact)))
                        .sorted(
                                Comparator.<String>comparingLong(fact -> -of(fact).latest())
                                        .thenComparing(fact -> fact))
                        .skip(MAX_REMOVED_FACTS)
                        .toList();
        if (expired.isEmpty()) {
            return this;
        }
        var remaining = new HashMap<>(byFact);
        expired.forEach(remaining::remove);
        return new FactHistory(remaining, Math.max(prunedUpTo, of(expired.getFirst()).latest()));
    }

    static FactHistory read(ConfigReader header) {
        var byFact = new HashMap<String, Changes>();
        ConfigReader history = header.get(FIELD);
        for (String fact : history.asMap().keySet()) {
            ConfigReader changes = history.get(fact);
            byFact.put(fact, new Changes(ids(changes.get("heads")), ids(changes.get("ancestors"))));
        }
        return new FactHistory(byFact, RecordEnvelope.number(header, "pruned", 0));
    }

    private static List<Long> ids(ConfigReader list) {
        return list.optionalItems("an array of change IDs").stream()
                .map(ConfigReader::asLong)
                .toList();
    }

    void write(Map<String, Object> header) {
        var history = new HashMap<String, Object>();
        byFact.forEach(
                (fact, changes) ->
                        history.put(
                                fact,
                                Map.of(
                                        "heads",
                                        changes.heads(),
                                        "ancestors",
                                        changes.ancestors())));
        if (!history.isEmpty()) {
            header.put(FIELD, history);
        }
        if (prunedUpTo != 0) {
            header.put("pruned", prunedUpTo);
        }
    }
}
