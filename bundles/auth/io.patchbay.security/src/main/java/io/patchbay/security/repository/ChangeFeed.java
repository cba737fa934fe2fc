package io.patchbay.security.repository;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.security.merge.Fact;
import io.patchbay.security.merge.RecordEnvelope;
import io.patchbay.security.merge.RecordFacts;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.repository.Incarnation.Reference;
import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.Store;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Translates the store's commits into changes of the {@link CurrentRecords}. A change to a realm,
 * user or group can hide or reveal other records, which are then reported too. Thread-safe.
 */
final class ChangeFeed {

    private static final Logger LOG = LoggerFactory.getLogger(ChangeFeed.class);
    private static final List<String> POLICY_MAPS =
            List.of(RecordId.GROUPS, RecordId.SOURCES, RecordId.GRANTS);

    private final Store store;
    private final StoredRecords stored;
    private final Consumer<RecordId> orphanListener;
    private final List<Store.ChangeListener> listeners = new CopyOnWriteArrayList<>();
    private final Map<Uri, RealmLinks> realms = new HashMap<>();
    private @Nullable ListenerRegistration registration;

    /**
     * The parts of a realm's record that affect the visibility of records.
     *
     * @param referenced the prototype, the SSO realm and the realms of authenticators, as stored
     * @param broken those of them that were deleted
     */
    private record RealmLinks(Incarnation incarnation, Set<Uri> referenced, Set<Uri> broken) {
        static final RealmLinks UNKNOWN = new RealmLinks(Incarnation.UNKNOWN, Set.of(), Set.of());
    }

    /**
     * @param orphanListener receives orphans, and realms that may contain orphans
     */
    ChangeFeed(Store store, StoredRecords stored, Consumer<RecordId> orphanListener) {
        this.store = store;
        this.stored = stored;
        this.orphanListener = orphanListener;
    }

    synchronized ListenerRegistration listen(Store.ChangeListener listener) {
        if (registration == null) {
            registration = store.listen(this::onCommit);
            var current = new CurrentRecords(stored);
            realms.clear();
            stored.scan(
                    RecordId.REALMS, "", (id, value) -> realms.put(id.realm(), links(current, id)));
        }
        listeners.add(listener);
        return () -> remove(listener);
    }

    private synchronized void remove(Store.ChangeListener listener) {
        listeners.remove(listener);
        if (listeners.isEmpty() && registration != null) {
            registration.close();
            registration = null;
        }
    }

    private void onCommit(List<Change> changes) {
        var commit = new Translation();
        synchronized (this) {
            commit.translate(changes);
        }
        // The sessions of a realm that was replaced must end before its successor opens.
        if (!commit.closedRealms.isEmpty()) {
            notifyListeners(commit.closedRealms.stream().map(RecordId::remove).toList());
        }
        notifyListeners(List.copyOf(commit.visible.values()));
    }

    private void notifyListeners(List<Change> changes) {
        for (Store.ChangeListener listener : listeners) {
            try {
                listener.committed(changes);
            } catch (RuntimeException e) {
                LOG.error(
                        "Listener failed on a change to security records; the change is committed",
                        e);
            }
        }
    }

    private RealmLinks links(CurrentRecords current, RecordId id) {
        RecordFacts facts =
                stored.envelope(id)
                        .flatMap(record -> RecordFacts.of(id, record))
                        .orElseGet(() -> new RecordFacts(id));
        Set<Uri> referenced = referencedRealms(facts);
        current.dropReferences(id, facts, state -> state != Reference.CURRENT);
        var broken = new HashSet<>(referenced);
        broken.removeAll(referencedRealms(facts));
        return new RealmLinks(current.incarnation(id), referenced, broken);
    }

    private static Set<Uri> referencedRealms(RecordFacts facts) {
        return facts.all().stream()
                .flatMap(fact -> fact.referencedRealm().stream())
                .collect(Collectors.toSet());
    }

    private static boolean isMemberOfAny(RecordId group, byte[] value, Set<String> parents) {
        // Records are canonical JSON, so a group without parents need not be decoded.
        return new String(value, StandardCharsets.ISO_8859_1).contains('"' + Fact.GROUPS + "\":[\"")
                && RecordFacts.references(group, RecordEnvelope.decodeWithoutHistory(value))
                        .stream()
                        .filter(Fact::isMembership)
                        .anyMatch(fact -> parents.contains(Objects.requireNonNull(fact.member())));
    }

    /** The translation of one commit. */
    private final class Translation {
        private final CurrentRecords current = new CurrentRecords(stored);
        private final Map<RecordId, Change> visible = new LinkedHashMap<>();
        private final Set<RecordId> closedRealms = new LinkedHashSet<>();

        void translate(List<Change> changes) {
            var changedRealms = new LinkedHashSet<Uri>();
            var changedGroups = new LinkedHashMap<Uri, Set<String>>();
            for (Change change : changes) {
                RecordId id = RecordId.of(change);
                report(id, change.value());
                switch (id.map()) {
                    case RecordId.REALMS -> changedRealms.add(id.realm());
                    case RecordId.GROUPS ->
                            changedGroups
                                    .computeIfAbsent(id.realm(), realm -> new HashSet<>())
                                    .add(id.name());
                    case RecordId.USERS, RecordId.REVOCATIONS -> reportChildren(id);
                    default -> {}
                }
            }
            changedRealms.forEach(this::onRealmChanged);
            changedGroups.forEach(
                    (realm, names) -> {
                        onGroupsChanged(realm, names);
                        dependents(realm).forEach(dependent -> onGroupsChanged(dependent, names));
                    });
        }

        private void report(RecordId id, byte @Nullable [] value) {
            byte[] payload = value == null ? null : current.view(id, value).orElse(null);
            visible.put(id, payload == null ? id.remove() : id.put(payload));
            if (value != null && payload == null && current.isOrphan(id, value)) {
                orphanListener.accept(id);
            }
        }

        /** Reports the children whose visibility may have changed with their owner. */
        private void reportChildren(RecordId owner) {
            for (RecordId prefix : owner.childPrefixes()) {
                stored.scan(
                        prefix.map(),
                        prefix.key(),
                        (id, value) -> {
                            if (!id.hasOptionalOwner() || current.view(id, value).isEmpty()) {
                                report(id, value);
                            }
                        });
            }
        }

        private void onGroupsChanged(Uri realm, Set<String> names) {
            stored.scan(
                    RecordId.GROUPS,
                    RecordId.prefix(realm),
                    (id, value) -> {
                        if (isMemberOfAny(id, value, names)) {
                            report(id, value);
                        }
                    });
            names.forEach(name -> reportChildren(RecordId.group(realm, name)));
        }

        private List<Uri> dependents(Uri realm) {
            return realms.entrySet().stream()
                    .filter(entry -> entry.getValue().referenced().contains(realm))
                    .map(Map.Entry::getKey)
                    .toList();
        }

        private void onRealmChanged(Uri realm) {
            if (updateLinks(realm)) {
                reportPolicy(realm);
                for (Uri dependent : dependents(realm)) {
                    updateLinks(dependent);
                    reportPolicy(dependent);
                }
            }
        }

        /** Updates the cached links of a realm and returns whether they have changed. */
        private boolean updateLinks(Uri realm) {
            RecordId id = RecordId.realm(realm);
            RealmLinks links = links(current, id);
            RealmLinks previous =
                    Objects.requireNonNullElse(realms.put(realm, links), RealmLinks.UNKNOWN);
            boolean isReplaced =
                    links.incarnation().generation() != previous.incarnation().generation();
            if (isReplaced) {
                orphanListener.accept(id);
            }
            if (previous.incarnation().exists()
                    && links.incarnation().exists()
                    && (isReplaced || !previous.broken().containsAll(links.broken()))) {
                closedRealms.add(id);
            }
            if (!links.broken().isEmpty() && !links.broken().equals(previous.broken())) {
                LOG.warn(
                        "Realm {} refers to the deleted realms {}; the references are ignored, and a realm"
                                + " that lost its prototype is locked until allow_connections is set",
                        realm,
                        links.broken());
            }
            return !links.equals(previous);
        }

        private void reportPolicy(Uri realm) {
            RecordId id = RecordId.realm(realm);
            stored.read(id).ifPresent(value -> report(id, value));
            POLICY_MAPS.forEach(map -> stored.scan(map, RecordId.prefix(realm), this::report));
        }
    }
}
