package io.patchbay.security.repository;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.security.merge.Fact;
import io.patchbay.security.merge.RecordFacts;
import io.patchbay.security.record.GrantRecord;
import io.patchbay.security.record.PrincipalNames;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordJsonCodec;
import io.patchbay.security.record.RecordView;
import io.patchbay.security.record.SourceRecord;
import io.patchbay.security.record.UserRecord;
import io.patchbay.spi.realm.HistoryRule;
import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.WriteOrigin;
import io.patchbay.support.spec.UnknownFields;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A view of the records with uncommitted changes overlaid. It remembers the stored values that it
 * has read, so that its commit fails if another writer has changed them. Not thread-safe.
 */
public final class RecordTransaction implements RecordView {

    /** See {@link Change#key}. */
    private static final int MAX_KEY_LENGTH = 1024;

    private final Overlay stored;
    private final RecordWriter writer;
    private final List<RecordId> orphans = new ArrayList<>();
    private final Map<RecordId, byte[]> discarded = new LinkedHashMap<>();
    private boolean isSelfService;
    private boolean isPartial;

    RecordTransaction(
            StoredRecords base, WriteOrigin origin, InstantSource clock, RandomGenerator random) {
        this.stored = new Overlay(base);
        this.writer = new RecordWriter(stored, origin, clock, random);
    }

    /** Runs an operation whose changes are discarded if it throws an exception. */
    public <T> T runNested(Function<RecordTransaction, T> operation) {
        var nested =
                new RecordTransaction(stored, writer.origin(), writer.clock(), writer.random());
        T result = operation.apply(nested);
        stored.writes.putAll(nested.stored.writes);
        stored.writtenIds.addAll(nested.stored.writtenIds);
        nested.stored.writes.keySet().forEach(stored.fallbacks::remove);
        stored.fallbacks.putAll(nested.stored.fallbacks);
        stored.view = null;
        orphans.addAll(nested.orphans);
        discarded.putAll(nested.discarded);
        return result;
    }

    /** Makes a password change in this transaction lose to a concurrent reset on another node. */
    public void markSelfService() {
        isSelfService = true;
    }

    /** Writes a record. The users that own records must be written before those records. */
    public void put(RecordId id, byte[] value) {
        // Writing an unchanged alias would compete with its concurrent transfer to another user.
        if (!id.map().equals(RecordId.ALIASES) || !hasValue(id, value)) {
            write(id, writer.put(id, withUnknownFields(id, value), Set.of(), isSelfService));
        }
    }

    /** Keeps the fields of a newer release in a record that has no {@link RecordFacts}. */
    private byte[] withUnknownFields(RecordId id, byte[] value) {
        return switch (id.map()) {
            case RecordId.SOURCES -> withUnreadFields(id, value, SourceRecord::readStored);
            case RecordId.GRANTS -> withUnreadFields(id, value, GrantRecord::readStored);
            default -> value;
        };
    }

    private byte[] withUnreadFields(RecordId id, byte[] value, Consumer<ConfigReader> parser) {
        Function<ConfigReader, byte[]> carryOver =
                previous -> {
                    parser.accept(previous);
                    Map<String, Object> next = RecordView.parse(id, value, ConfigReader::asMap);
                    return RecordJsonCodec.write(UnknownFields.carryOver(previous, next));
                };
        return find(id, carryOver).orElse(value);
    }

    public void put(RecordId id, Map<String, Object> json) {
        put(id, RecordJsonCodec.write(json));
    }

    /**
     * Records that a request has assigned fields of a realm, user or group. Their whole values then
     * compete with the changes that this node has not received, even if nothing changed here.
     */
    public void markAssigned(RecordId id, Stream<String> fields) {
        // A list of history rules says nothing about the rules that its author has not seen.
        reassertFacts(
                id,
                fields.filter(field -> !field.equals(Fact.HISTORY))
                        .map(Fact::assignmentOf)
                        .collect(Collectors.toSet()));
    }

    /**
     * Records the presence or absence of list elements as changed. A repeated removal then wins
     * over a concurrent addition on another node. If the transaction has already changed the
     * record, {@link #shrink} keeps only that change.
     */
    public void reassert(RecordId id, String field, Collection<String> names) {
        if (names.isEmpty()) {
            return;
        }
        boolean isChanged =
                new CurrentRecords(stored.base)
                        .bytes(id)
                        .filter(old -> !hasValue(id, old))
                        .isPresent();
        Optional<byte[]> fallback = isChanged ? stored.read(id) : Optional.empty();
        reassertFacts(
                id,
                names.stream()
                        .map(name -> Fact.name(field, PrincipalNames.normalize(name)))
                        .collect(Collectors.toSet()));
        fallback.ifPresent(value -> stored.fallbacks.put(id, value));
    }

    /** Confirms the limits of history rules, which puts them in force after a restore. */
    public void reassertHistoryRules(RecordId realm, List<HistoryRule> rules) {
        reassertFacts(realm, rules.stream().map(Fact::nameOf).collect(Collectors.toSet()));
    }

    private void reassertFacts(RecordId id, Set<String> facts) {
        if (!facts.isEmpty()) {
            bytes(id).ifPresent(value -> write(id, writer.put(id, value, facts, false)));
        }
    }

    /** Rejects a record that could not be read again, or that would fail the whole commit. */
    private void write(RecordId id, byte @Nullable [] value) {
        if (id.key().length() > MAX_KEY_LENGTH) {
            throw new ConfigException(
                    "the names in a record of %s exceed %d characters together"
                            .formatted(id.map(), MAX_KEY_LENGTH));
        }
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(id.key())) {
            throw new ConfigException(
                    "a name in a record of " + id.map() + " is not valid Unicode");
        }
        if (value != null && id.isRealmScoped()) {
            RecordJsonCodec.checkSize(id.toString(), value);
        }
        stored.write(id, value);
    }

    /** Returns whether a record exists, even if it is oversized, invalid or corrupt. */
    public boolean isStored(RecordId id) {
        return contains(id) || stored.corruptIds(id.map()).contains(id);
    }

    /** Like {@link #ids}, but includes corrupt records. */
    public List<RecordId> storedIds(String map, String prefix) {
        return Stream.concat(
                        ids(map, prefix).stream(),
                        stored.corruptIds(map).stream().filter(id -> id.key().startsWith(prefix)))
                .toList();
    }

    /** Removes a record. Removing a realm, user or group also removes its children. */
    public void remove(RecordId id) {
        if (RecordFacts.appliesTo(id.map())) {
            writer.deletionMarker(id).ifPresent(marker -> removeParent(id, marker));
        } else if (isOrphan(id)) {
            orphans.add(id);
        } else {
            stored.write(id, null);
        }
    }

    /**
     * Removes a record without children in a {@link WriteOrigin#CLEANUP} after the commit, unless
     * it has changed by then. Has no effect in a transaction without writes.
     */
    public void discard(RecordId id) {
        stored.read(id).ifPresent(value -> discarded.put(id, value));
    }

    /**
     * Removes a record without children even if it is absent, so that the removal also wins over a
     * creation that this node has not received.
     */
    public void revoke(RecordId id) {
        write(id, null);
    }

    /**
     * Voids the records in the scope of a {@linkplain RecordId#revocation marker}, including those
     * that other nodes write until they receive it. Remove the known records first.
     */
    public void revokeScope(RecordId marker) {
        write(marker, writer.revocationMarker(marker));
    }

    private void removeParent(RecordId id, byte[] marker) {
        if (id.map().equals(RecordId.USERS)) {
            find(id, UserRecord::readStored).stream()
                    .flatMap(user -> user.aliases().stream())
                    .forEach(alias -> orphans.add(RecordId.alias(id.realm(), alias)));
            RecordId shadowedAlias = RecordId.alias(id.realm(), id.name());
            stored.read(shadowedAlias).ifPresent(value -> stored.write(shadowedAlias, null));
        }
        stored.write(id, marker);
        orphans.addAll(RecordWriter.children(stored, id));
        for (RecordId prefix : id.childPrefixes()) {
            stored.corruptIds(prefix.map()).stream()
                    .filter(child -> child.key().startsWith(prefix.key()))
                    .forEach(child -> stored.write(child, null));
        }
    }

    void apply(Change change) {
        byte[] value = change.value();
        if (value == null) {
            remove(RecordId.of(change));
        } else {
            put(RecordId.of(change), value);
        }
    }

    private boolean isOrphan(RecordId id) {
        return stored.read(id)
                .filter(value -> new CurrentRecords(stored).isOrphan(id, value))
                .isPresent();
    }

    /** Removes a stored value if it satisfies the condition, without leaving a deletion marker. */
    void purgeIf(RecordId id, BiPredicate<CurrentRecords, byte[]> condition) {
        if (stored.read(id)
                .filter(value -> condition.test(new CurrentRecords(stored), value))
                .isPresent()) {
            stored.write(id, null);
        }
    }

    /**
     * Reduces what a transaction that removes records or list elements adds to the store, after a
     * quota has refused it. Drops the tombstones, markers and history that only concern what this
     * node does not have, and removes the discarded records in the same commit, so that a new token
     * can replace them.
     *
     * @return whether the transaction has changed
     */
    public boolean shrink() {
        Map<RecordId, byte[]> fallbacks = Map.copyOf(stored.fallbacks);
        fallbacks.forEach(stored::write);
        isPartial = !fallbacks.isEmpty();
        return shrinkRemovals() || isPartial;
    }

    /** Returns whether {@link #shrink} has dropped a part of a revocation. */
    public boolean isPartial() {
        return isPartial;
    }

    private boolean shrinkRemovals() {
        boolean hasDiscarded = !discarded.isEmpty();
        discarded.keySet().forEach(id -> stored.write(id, null));
        discarded.clear();
        var removed = new TreeSet<RecordId>();
        var droppable = new HashSet<RecordId>();
        stored.writes.forEach(
                (id, value) -> {
                    if (value.isEmpty()) {
                        boolean exists =
                                stored.base.read(id).isPresent()
                                        || stored.base.corruptIds(id.map()).contains(id);
                        (exists ? removed : droppable).add(id);
                    }
                });
        if (removed.isEmpty()) {
            return false;
        }
        stored.writes.keySet().stream()
                .filter(id -> id.map().equals(RecordId.REVOCATIONS) && !hasChildIn(id, removed))
                .forEach(droppable::add);
        stored.view = null;
        stored.writtenIds.removeAll(droppable);
        isPartial |= stored.writes.keySet().removeAll(droppable);
        return isPartial || hasDiscarded;
    }

    private static boolean hasChildIn(RecordId marker, NavigableSet<RecordId> ids) {
        RecordId prefix = marker.childPrefixes().getFirst();
        RecordId next = ids.ceiling(prefix);
        return next != null
                && next.map().equals(prefix.map())
                && next.key().startsWith(prefix.key());
    }

    WriteOrigin origin() {
        return writer.origin();
    }

    /** Returns the changes to the store. */
    List<Change> writes() {
        return toChanges(stored.writes);
    }

    /** Returns the stored values on which the changes depend. */
    List<Change> reads() {
        return toChanges(stored.reads);
    }

    /** Returns the records that have probably become orphans. */
    List<RecordId> orphans() {
        return orphans;
    }

    /** Returns the stored values to remove after the commit. */
    Map<RecordId, byte[]> discarded() {
        return discarded;
    }

    private static List<Change> toChanges(Map<RecordId, Optional<byte[]>> values) {
        var changes = new ArrayList<Change>();
        values.forEach((id, value) -> changes.add(value.map(id::put).orElseGet(id::remove)));
        return changes;
    }

    @Override
    public Optional<byte[]> bytes(RecordId id) {
        return stored.view().bytes(id);
    }

    @Override
    public void forEach(String map, String prefix, BiConsumer<RecordId, byte[]> visitor) {
        new CurrentRecords(stored).forEach(map, prefix, visitor);
    }

    @Override
    public List<RecordId> ids(String map, String prefix) {
        return new CurrentRecords(stored).ids(map, prefix);
    }

    /** Uncommitted stored values over repeatable reads. */
    private static final class Overlay implements StoredRecords {
        private final StoredRecords base;
        private final Map<RecordId, Optional<byte[]>> writes = new LinkedHashMap<>();
        private final Map<RecordId, Optional<byte[]>> reads = new HashMap<>();

        /** The keys of the writes, sorted so that a scan visits only those with its prefix. */
        private final NavigableSet<RecordId> writtenIds = new TreeSet<>();

        /** Smaller values for some of the writes, in case a quota refuses them. */
        private final Map<RecordId, byte[]> fallbacks = new HashMap<>();

        private @Nullable CurrentRecords view;

        Overlay(StoredRecords base) {
            this.base = base;
        }

        /** Lookups between two writes share a view, so that each group is resolved only once. */
        CurrentRecords view() {
            if (view == null) {
                view = new CurrentRecords(this);
            }
            return view;
        }

        void write(RecordId id, byte @Nullable [] value) {
            reads.computeIfAbsent(id, base::read);
            writes.put(id, Optional.ofNullable(value));
            writtenIds.add(id);
            fallbacks.remove(id);
            view = null;
        }

        @Override
        public Optional<byte[]> read(RecordId id) {
            Optional<byte[]> written = writes.get(id);
            return written == null ? reads.computeIfAbsent(id, base::read) : written;
        }

        @Override
        public void scan(String map, String prefix, BiConsumer<RecordId, byte[]> visitor) {
            base.scan(
                    map,
                    prefix,
                    (id, value) -> {
                        if (!writes.containsKey(id)) {
                            // Operations rewrite the groups and grants that they list, but not the
                            // users, of which there may be millions.
                            if (map.equals(RecordId.GROUPS) || map.equals(RecordId.GRANTS)) {
                                reads.putIfAbsent(id, Optional.of(value));
                            }
                            visitor.accept(id, value);
                        }
                    });
            for (RecordId id : writtenIds.tailSet(new RecordId(map, prefix), true)) {
                if (!id.map().equals(map) || !id.key().startsWith(prefix)) {
                    break;
                }
                read(id).ifPresent(bytes -> visitor.accept(id, bytes));
            }
        }

        @Override
        public String clusterId() {
            return base.clusterId();
        }

        @Override
        public String historyId() {
            return base.historyId();
        }

        @Override
        public Set<RecordId> corruptIds(String map) {
            return base.corruptIds(map).stream()
                    .filter(id -> !writes.containsKey(id))
                    .collect(Collectors.toSet());
        }
    }
}
