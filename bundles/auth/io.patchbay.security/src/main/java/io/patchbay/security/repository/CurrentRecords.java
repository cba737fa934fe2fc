package io.patchbay.security.repository;

import io.patchbay.security.merge.Fact;
import io.patchbay.security.merge.RecordEnvelope;
import io.patchbay.security.merge.RecordEnvelope.Lineage;
import io.patchbay.security.merge.RecordFacts;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordView;
import io.patchbay.security.record.UserRecord;
import io.patchbay.security.repository.Incarnation.Reference;
import io.patchbay.wamp.Uri;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * The stored records without deletion markers, orphans and dangling references. Every node derives
 * the same view from the same records, so no repair needs to be written after a merge.
 *
 * <p>An instance caches the state of realms and groups and must not be used after a write. Not
 * thread-safe.
 */
final class CurrentRecords implements RecordView {

    private final StoredRecords stored;
    private final Map<Uri, Incarnation> realms = new HashMap<>();
    private final Map<Uri, Optional<Uri>> prototypes = new HashMap<>();
    private final Map<RecordId, Incarnation> groups = new HashMap<>();

    /** The last user only: there may be millions, and a scan visits their children in order. */
    private final Map<RecordId, Incarnation> lastUser = new HashMap<>();

    CurrentRecords(StoredRecords stored) {
        this.stored = stored;
    }

    @Override
    public Optional<byte[]> bytes(RecordId id) {
        return stored.read(id).flatMap(value -> view(id, value));
    }

    @Override
    public void forEach(String map, String prefix, BiConsumer<RecordId, byte[]> visitor) {
        stored.scan(
                map,
                prefix,
                (id, value) -> view(id, value).ifPresent(payload -> visitor.accept(id, payload)));
    }

    /** Decodes no groups, because their references do not affect whether they are visible. */
    @Override
    public List<RecordId> ids(String map, String prefix) {
        if (!map.equals(RecordId.GROUPS)) {
            return RecordView.super.ids(map, prefix);
        }
        var ids = new ArrayList<RecordId>();
        stored.scan(
                map,
                prefix,
                (id, value) -> {
                    if (isLive(id, RecordEnvelope.decodeWithoutHistory(value))) {
                        ids.add(id);
                    }
                });
        return ids;
    }

    private boolean isLive(RecordId id, RecordEnvelope record) {
        return !record.isDeleted() && checkParents(id, record) == Reference.CURRENT;
    }

    /** Returns what readers see of a stored value. */
    Optional<byte[]> view(RecordId id, byte[] value) {
        if (!id.isRealmScoped()) {
            return Optional.of(value);
        }
        RecordEnvelope record = RecordEnvelope.decodeWithoutHistory(value);
        if (!isLive(id, record)) {
            return Optional.empty();
        }
        if (id.map().equals(RecordId.ALIASES)) {
            return Optional.of(record.payload()).filter(payload -> isAliasInUse(id, payload));
        }
        if (!RecordFacts.appliesTo(id.map())
                || RecordFacts.references(id, record).stream()
                        .allMatch(fact -> check(id, fact) == Reference.CURRENT)) {
            return Optional.of(record.payload());
        }
        return RecordFacts.of(id, record)
                .filter(facts -> dropReferences(id, facts, state -> state != Reference.CURRENT))
                .map(RecordFacts::payload)
                .or(() -> Optional.of(record.payload()));
    }

    /** Returns whether a stored value was revoked in bulk, or its realm or owner was deleted. */
    boolean isOrphan(RecordId id, byte[] value) {
        return id.isRealmScoped()
                && checkParents(id, RecordEnvelope.decode(value)) == Reference.OBSOLETE;
    }

    /** Returns the state of a record's references to its realm and its owner. */
    Reference checkParents(RecordId id, RecordEnvelope record) {
        if (id.map().equals(RecordId.REALMS) || record.isMalformed()) {
            return Reference.CURRENT;
        }
        Lineage lineage = record.lineage();
        Reference realm = incarnation(RecordId.realm(id.realm())).check(lineage.realm());
        if (realm == Reference.CURRENT && isRevoked(id, record)) {
            return Reference.OBSOLETE;
        }
        if (realm != Reference.CURRENT
                || (lineage.owner() == Lineage.NO_OWNER && id.hasOptionalOwner())) {
            return realm;
        }
        return id.owner(record.payload())
                .map(owner -> incarnation(owner).check(Math.max(0, lineage.owner())))
                .orElse(Reference.CURRENT);
    }

    private boolean isRevoked(RecordId id, RecordEnvelope record) {
        if (RecordFacts.appliesTo(id.map())) {
            return false;
        }
        for (Map.Entry<String, Long> known : record.targets().entrySet()) {
            long epoch = epoch(id.revocation(known.getKey()));
            if (epoch != 0 && epoch != known.getValue()) {
                return true;
            }
        }
        return false;
    }

    /** Returns the epoch of a revocation marker, or 0 if there is none or it has expired. */
    long epoch(RecordId marker) {
        return marker(marker).map(record -> record.lineage().generation()).orElse(0L);
    }

    /** Returns the time of a revocation marker in epoch milliseconds, or 0 if there is none. */
    long revokedAt(RecordId marker) {
        return marker(marker).map(RecordEnvelope::deletedAt).orElse(0L);
    }

    private Optional<RecordEnvelope> marker(RecordId id) {
        return stored.envelope(id).filter(record -> checkParents(id, record) == Reference.CURRENT);
    }

    /** Returns the state of a realm, user or group. A group may be that of the prototype. */
    Incarnation incarnation(RecordId id) {
        if (id.map().equals(RecordId.REALMS)) {
            return realms.computeIfAbsent(
                    id.realm(),
                    uri ->
                            stored.read(id)
                                    .map(RecordEnvelope::decodeLineage)
                                    .map(Incarnation::of)
                                    .orElse(Incarnation.UNKNOWN));
        }
        if (id.map().equals(RecordId.GROUPS)) {
            return groups.computeIfAbsent(id, this::groupIncarnation);
        }
        lastUser.keySet().retainAll(Set.of(id));
        return lastUser.computeIfAbsent(id, this::ownIncarnation);
    }

    private Incarnation ownIncarnation(RecordId id) {
        Incarnation realm = incarnation(RecordId.realm(id.realm()));
        return stored.read(id)
                .map(RecordEnvelope::decodeLineage)
                .filter(record -> realm.check(record.lineage().realm()) == Reference.CURRENT)
                .map(Incarnation::of)
                .orElse(Incarnation.UNKNOWN);
    }

    /**
     * Adds the generations of both realms, so that a deletion in either ends the memberships. A
     * group that shadows the prototype's is created with this sum and therefore keeps the members.
     */
    private Incarnation groupIncarnation(RecordId id) {
        Incarnation own = ownIncarnation(id);
        Uri prototype = own.exists() ? null : prototype(id.realm()).orElse(null);
        if (prototype == null) {
            return own;
        }
        Incarnation inherited = ownIncarnation(RecordId.group(prototype, id.name()));
        return new Incarnation(own.generation() + inherited.generation(), inherited.exists());
    }

    private Optional<Uri> prototype(Uri realm) {
        return prototypes.computeIfAbsent(realm, uri -> realm(uri).map(RealmRecord::prototypeUri));
    }

    private Optional<Incarnation> target(RecordId id, Fact fact) {
        return fact.isMembership()
                ? Optional.of(
                        incarnation(
                                RecordId.group(id.realm(), Objects.requireNonNull(fact.member()))))
                : fact.referencedRealm().map(realm -> incarnation(RecordId.realm(realm)));
    }

    /**
     * Removes the references in the given states. A user who loses the SSO realm is disabled, and a
     * realm that loses its prototype is locked, because both lose restrictions.
     *
     * @return whether any reference was removed
     */
    boolean dropReferences(RecordId id, RecordFacts facts, Predicate<Reference> condition) {
        List<Fact> dropped =
                facts.all().stream().filter(fact -> condition.test(check(id, fact))).toList();
        for (Fact fact : dropped) {
            facts.remove(fact.name());
            if (fact.field().equals(Fact.PROTOTYPE)) {
                facts.set(Fact.ALLOW_CONNECTIONS, false);
            } else if (fact.field().equals(Fact.SSO) && id.map().equals(RecordId.USERS)) {
                facts.set(Fact.ENABLED, false);
            }
        }
        return !dropped.isEmpty();
    }

    private Reference check(RecordId id, Fact fact) {
        String member = fact.member();
        if (member != null && fact.field().equals(Fact.ALIASES)) {
            return ownsAlias(id, member) ? Reference.CURRENT : Reference.OBSOLETE;
        }
        Incarnation target = target(id, fact).orElse(null);
        if (target == null) {
            return Reference.CURRENT;
        }
        Reference state = target.check(fact.target());
        // While a referenced realm is missing, the realm is closed or the user cannot log in.
        boolean failsClosed =
                state == Reference.PENDING && !target.exists() && !fact.isMembership();
        return failsClosed ? Reference.CURRENT : state;
    }

    /** The alias record decides between users who list the same alias. A username beats both. */
    private boolean ownsAlias(RecordId user, String alias) {
        RecordId id = RecordId.alias(user.realm(), alias);
        return stored.envelope(id)
                        .filter(record -> id.owner(record.payload()).equals(Optional.of(user)))
                        .filter(record -> checkParents(id, record) == Reference.CURRENT)
                        .isPresent()
                && !ownIncarnation(RecordId.user(user.realm(), alias)).exists();
    }

    private boolean isAliasInUse(RecordId alias, byte[] payload) {
        return alias.owner(payload)
                .flatMap(owner -> find(owner, UserRecord::readStored))
                .filter(user -> user.aliases().contains(alias.name()))
                .isPresent();
    }
}
