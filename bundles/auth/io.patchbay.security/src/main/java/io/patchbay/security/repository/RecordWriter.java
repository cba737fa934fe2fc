package io.patchbay.security.repository;

import io.patchbay.security.merge.Fact;
import io.patchbay.security.merge.FactHistory;
import io.patchbay.security.merge.RecordEnvelope;
import io.patchbay.security.merge.RecordEnvelope.Lineage;
import io.patchbay.security.merge.RecordFacts;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordView;
import io.patchbay.security.record.UserRevision;
import io.patchbay.security.repository.Incarnation.Reference;
import io.patchbay.spi.realm.HistoryRule;
import io.patchbay.spi.store.WriteOrigin;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/** Converts writes and removals to stored changes that carry merge metadata. */
record RecordWriter(
        StoredRecords stored, WriteOrigin origin, InstantSource clock, RandomGenerator random) {

    /** The number of random bits below the milliseconds of a change ID or user generation. */
    private static final int RANDOM_BITS = 20;

    /** The minimum distance between two change IDs of a fact. */
    private static final long CHANGE_STEP = 1L << 28;

    /** Leaves room for the sum of concurrent epochs. */
    private static final long MAX_EPOCH = 1L << 48;

    /** The lowest generation that is derived from the clock. */
    static final long MIN_TIME_GENERATION = 1L << 32;

    /**
     * Returns the value to store for a record.
     *
     * @param reasserted the facts that count as changed even if they are equal
     * @param isSelfService whether a user requested the change with the old password
     */
    byte[] put(RecordId id, byte[] payload, Set<String> reasserted, boolean isSelfService) {
        if (!id.isRealmScoped()) {
            return payload;
        }
        var current = new CurrentRecords(stored);
        if (!RecordFacts.appliesTo(id.map())) {
            var epochs = new HashMap<String, Long>();
            id.revocationScopes(payload)
                    .forEach(scope -> epochs.put(scope, current.epoch(id.revocation(scope))));
            Lineage lineage = childLineage(current, id, payload);
            return new RecordEnvelope(lineage, epochs, FactHistory.EMPTY, 0, payload).encode();
        }
        RecordEnvelope previous = live(current, id).orElse(null);
        Lineage lineage = previous == null ? newLineage(current, id) : previous.lineage();
        RecordEnvelope plain = RecordEnvelope.of(lineage, payload);
        RecordFacts next = RecordFacts.known(id, plain).orElse(null);
        if (next == null) {
            return plain.encode();
        }
        next.all().forEach(fact -> next.put(bind(current, id, fact)));
        RecordFacts facts = previous == null ? null : RecordFacts.of(id, previous).orElse(null);
        if (previous == null || facts == null) {
            return create(id, lineage, next).encode();
        }
        RecordFacts seen = RecordFacts.known(id, previous).orElseThrow();
        Set<String> changed = update(current, id, facts, seen, next, reasserted);
        FactHistory history = record(previous.history(), changed, isSelfService);
        if (id.map().equals(RecordId.REALMS)) {
            history = confirmLimits(history, rulesOf(id, previous), rulesOf(id, plain), reasserted);
        }
        return facts.toEnvelope(lineage, history).encode();
    }

    private static List<HistoryRule> rulesOf(RecordId realm, RecordEnvelope envelope) {
        return RecordView.parse(realm, envelope.payload(), RealmRecord::read).rules().history();
    }

    /**
     * Records the {@link HistoryRule#confirmedRevision} of the rules that are new, lowered or
     * reasserted. The management API and the realm file have asked for confirmation by now.
     */
    private FactHistory confirmLimits(
            FactHistory history,
            List<HistoryRule> before,
            List<HistoryRule> after,
            Set<String> reasserted) {
        Map<String, HistoryRule> previous = byFactName(before);
        var byFact = new HashMap<>(history.byFact());
        byFactName(after)
                .forEach(
                        (name, rule) -> {
                            HistoryRule old = previous.get(name);
                            if (old == null
                                    || rule.hasLowerLimitThan(old)
                                    || reasserted.contains(name)) {
                                String entry = Fact.confirmationOf(rule, stored.clusterId());
                                long revision = history.of(name).latest();
                                byFact.put(entry, history.of(entry).followedBy(revision));
                            }
                        });
        return new FactHistory(byFact, history.prunedUpTo());
    }

    /** Of two rules for one pattern, the first is in force. */
    private static Map<String, HistoryRule> byFactName(List<HistoryRule> rules) {
        return rules.stream()
                .collect(Collectors.toMap(Fact::nameOf, rule -> rule, (first, second) -> first));
    }

    /**
     * Binds a reference. A group that is declared together with its members may be written later.
     */
    private Fact bind(CurrentRecords current, RecordId id, Fact fact) {
        String member = fact.member();
        if (member != null && fact.isMembership()) {
            return fact.withTarget(
                    current.incarnation(RecordId.group(id.realm(), member)).generation());
        }
        return fact.referencedRealm()
                .map(
                        realm ->
                                fact.withTarget(
                                        current.incarnation(RecordId.realm(realm)).generation()))
                .orElse(fact);
    }

    private Optional<RecordEnvelope> live(CurrentRecords current, RecordId id) {
        return stored.envelope(id)
                .filter(record -> !record.isDeleted() && !record.isMalformed())
                .filter(record -> current.checkParents(id, record) == Reference.CURRENT);
    }

    private RecordEnvelope create(RecordId id, Lineage lineage, RecordFacts facts) {
        if (id.map().equals(RecordId.USERS)
                && lineage.generation() > 0
                && facts.get(UserRevision.ID) == null) {
            facts.set(UserRevision.ID, Long.toHexString(lineage.generation()));
        }
        if (id.map().equals(RecordId.USERS)) {
            facts.set(UserRevision.NAME_OWNED_SINCE, nameOwnedSince(lineage));
        }
        // Keys are additions, so that those of a concurrent creation stay valid too.
        Set<String> keys =
                facts.all().stream()
                        .filter(
                                fact ->
                                        fact.member() != null
                                                && Fact.REALM_KEYS.contains(fact.field()))
                        .map(Fact::name)
                        .collect(Collectors.toCollection(TreeSet::new));
        return facts.toEnvelope(lineage, record(FactHistory.EMPTY, keys, false));
    }

    /**
     * A predecessor without a deletion marker was deleted before the marker's lifetime. The first
     * file user of a name has no time, because it must be the same record on every node.
     */
    private long nameOwnedSince(Lineage lineage) {
        if (lineage.predecessors() > 0) {
            return clock.millis();
        }
        return origin == WriteOrigin.USER
                ? Math.max(0, clock.millis() - OrphanCleaner.MARKER_LIFETIME.toMillis())
                : 0;
    }

    /**
     * Applies the differences between what the writer saw and wrote, and returns the changed facts.
     * The writer could not see unknown fields, which are kept, and pending references, which only
     * an assignment of their field removes.
     */
    private Set<String> update(
            CurrentRecords current,
            RecordId id,
            RecordFacts facts,
            RecordFacts seen,
            RecordFacts next,
            Set<String> reasserted) {
        current.dropReferences(id, facts, state -> state == Reference.OBSOLETE);
        List<String> unassigned =
                seen.names().stream()
                        .filter(name -> reasserted.contains(Fact.assignmentOf(name)))
                        .filter(name -> next.get(name) == null)
                        .toList();
        current.dropReferences(id, seen, state -> state != Reference.CURRENT);
        var changed = new TreeSet<>(seen.names());
        changed.addAll(next.names());
        changed.removeIf(name -> Objects.equals(seen.get(name), next.get(name)));
        changed.addAll(reasserted);
        changed.addAll(unassigned);
        changed.remove(UserRevision.ID);
        changed.remove(UserRevision.NAME_OWNED_SINCE);
        for (String name : changed) {
            Fact fact = next.get(name);
            if (fact == null) {
                facts.remove(name);
            } else {
                facts.put(fact);
            }
        }
        changed.removeAll(UserRevision.CREDENTIAL_FIELDS);
        if (origin == WriteOrigin.GENERATED) {
            changed.remove(Fact.PASSWORD); // a rehash must not compete with a new password
        }
        return changed;
    }

    /** A self-service change advances the ID minimally, so that a concurrent reset wins. */
    private FactHistory record(FactHistory history, Set<String> changed, boolean isSelfService) {
        var byFact = new HashMap<>(history.byFact());
        for (String name : changed) {
            FactHistory.Changes changes = history.of(name);
            long latest = changes.heads().isEmpty() ? history.prunedUpTo() : changes.latest();
            long id =
                    isSelfService
                            ? randomize(changes.latest() + 1)
                            : randomize(Math.max(latest + CHANGE_STEP, time()));
            byFact.put(name, changes.followedBy(id));
        }
        return new FactHistory(byFact, history.prunedUpTo());
    }

    private long time() {
        return clock.millis() << RANDOM_BITS;
    }

    private long randomize(long number) {
        return number + random.nextInt(1 << RANDOM_BITS);
    }

    private static long realmGeneration(CurrentRecords current, RecordId id) {
        return id.map().equals(RecordId.REALMS)
                ? 0
                : current.incarnation(RecordId.realm(id.realm())).generation();
    }

    private static Lineage childLineage(CurrentRecords current, RecordId id, byte[] payload) {
        long owner =
                id.owner(payload)
                        .map(current::incarnation)
                        .filter(
                                found ->
                                        id.hasOptionalOwner()
                                                ? found.exists()
                                                : found.generation() > 0)
                        .map(Incarnation::generation)
                        .orElse(Lineage.NO_OWNER);
        long generation = id.map().equals(RecordId.SOURCES) ? lastDeletion(current, id) : 0;
        return new Lineage(realmGeneration(current, id), owner, generation);
    }

    /** A source that follows a deletion must win over a concurrent one that the deletion voids. */
    private static long lastDeletion(CurrentRecords current, RecordId source) {
        return source.revocationScopes(new byte[0]).stream()
                .mapToLong(scope -> current.revokedAt(source.revocation(scope)))
                .max()
                .orElse(0);
    }

    private Lineage newLineage(CurrentRecords current, RecordId id) {
        return new Lineage(
                realmGeneration(current, id),
                Lineage.NO_OWNER,
                newGeneration(current, id),
                id.map().equals(RecordId.USERS) ? current.incarnation(id).generation() : 0);
    }

    /** Returns a marker of {@link RecordId#REVOCATIONS} with a new epoch and a later time. */
    byte[] revocationMarker(RecordId id) {
        var current = new CurrentRecords(stored);
        long realm = realmGeneration(current, id);
        var lineage = new Lineage(realm, Lineage.NO_OWNER, random.nextLong(1, MAX_EPOCH));
        long millis = Math.max(clock.millis(), current.revokedAt(id) + 1);
        return RecordEnvelope.deletionMarker(lineage, millis).encode();
    }

    /**
     * Realms, groups and file users get the same generation on all nodes, so that concurrent
     * creations share their children. Users that are added concurrently are different accounts.
     */
    private long newGeneration(CurrentRecords current, RecordId id) {
        Incarnation name = current.incarnation(id);
        if (origin == WriteOrigin.USER && id.map().equals(RecordId.USERS)) {
            return randomize(Math.max(name.generation(), time()));
        }
        if (isUnreadable(id)) {
            return Math.max(name.generation(), highestChildGeneration(id).orElse(0));
        }
        if (origin == WriteOrigin.USER && id.map().equals(RecordId.REALMS)) {
            // A namesake may have vanished without a marker, while its logs and queues remain.
            return name.generation() + (stored.historyId().hashCode() & Integer.MAX_VALUE);
        }
        return name.generation();
    }

    private boolean isUnreadable(RecordId id) {
        return stored.envelope(id)
                .map(RecordEnvelope::isMalformed)
                .orElseGet(() -> stored.corruptIds(id.map()).contains(id));
    }

    private OptionalLong highestChildGeneration(RecordId parent) {
        boolean isRealm = parent.map().equals(RecordId.REALMS);
        return children(stored, parent).stream()
                .flatMap(child -> stored.envelope(child).stream())
                .map(RecordEnvelope::lineage)
                .mapToLong(lineage -> isRealm ? lineage.realm() : Math.max(0, lineage.owner()))
                .max();
    }

    /** Returns the deletion marker for a realm, user or group; empty if it does not exist. */
    Optional<byte[]> deletionMarker(RecordId id) {
        var current = new CurrentRecords(stored);
        return live(current, id)
                .map(RecordEnvelope::lineage)
                .or(
                        () ->
                                isUnreadable(id)
                                        ? Optional.of(newLineage(current, id))
                                        : Optional.empty())
                .map(lineage -> RecordEnvelope.deletionMarker(lineage, clock.millis()).encode());
    }

    /** Returns the stored children of all incarnations of a parent, except a user's aliases. */
    static List<RecordId> children(StoredRecords stored, RecordId parent) {
        var children = new ArrayList<RecordId>();
        for (RecordId prefix : parent.childPrefixes()) {
            stored.scan(prefix.map(), prefix.key(), (id, value) -> children.add(id));
        }
        return children;
    }
}
