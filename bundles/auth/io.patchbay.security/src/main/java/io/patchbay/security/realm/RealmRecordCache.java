package io.patchbay.security.realm;

import io.patchbay.api.config.ConfigException;
import io.patchbay.security.record.GrantRecord;
import io.patchbay.security.record.GroupRecord;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordLimits;
import io.patchbay.security.record.RecordView;
import io.patchbay.security.record.SourceRecord;
import io.patchbay.security.repository.SecurityRepository;
import io.patchbay.spi.store.Change;
import io.patchbay.support.spec.Quarantine;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/** The parsed store records of one realm, excluding users. Not thread-safe. */
final class RealmRecordCache {
    private final Quarantine quarantine;
    private final SecurityRepository repository;

    private final Map<RecordId, GroupRecord> groups = new HashMap<>();

    // Sorted, so that all nodes build equal snapshots.
    private final Map<RecordId, SourceRecord> sources = new TreeMap<>();
    private final Map<RecordId, GrantRecord> grants = new TreeMap<>();
    private final Set<RecordId> unreadable = new HashSet<>();
    private final Map<RecordId, Long> sizes = new HashMap<>();
    private @Nullable RealmRecord realm;
    private long bytes;
    private boolean isEvicted;

    RealmRecordCache(Quarantine quarantine, SecurityRepository repository) {
        this.repository = repository;
        this.quarantine = quarantine;
    }

    void apply(Change change) {
        RecordId id = RecordId.of(change);
        byte[] value = change.value();
        unreadable.remove(id);
        remove(id);
        try {
            if (value != null) {
                long size = RecordLimits.heapSize(id, value);
                sizes.put(id, size);
                bytes += size;
                if (!isEvicted) {
                    put(id, value);
                }
            }
            quarantine.remove(id.toString());
        } catch (ConfigException e) {
            markUnreadable(id, e.getMessage().replace(id.toString(), "the record"));
        }
    }

    /** Marks a record as corrupt, oversized or invalid. */
    void markUnreadable(RecordId id, String reason) {
        remove(id);
        unreadable.add(id);
        quarantine.add(id.toString(), reason);
    }

    /** Returns the estimated heap bytes of the decoded records, even while they are evicted. */
    long bytes() {
        return bytes;
    }

    /** Returns the estimated heap bytes that are in use. */
    long cachedBytes() {
        return isEvicted ? 0 : bytes;
    }

    /** Drops the decoded records, and from now on only tracks their sizes. */
    void evict() {
        isEvicted = true;
        realm = null;
        groups.clear();
        sources.clear();
        grants.clear();
    }

    private void remove(RecordId id) {
        bytes -= Objects.requireNonNullElse(sizes.remove(id), 0L);
        switch (id.map()) {
            case RecordId.REALMS -> realm = null;
            case RecordId.GROUPS -> groups.remove(id);
            case RecordId.SOURCES -> sources.remove(id);
            default -> grants.remove(id);
        }
    }

    private void put(RecordId id, byte[] value) {
        switch (id.map()) {
            case RecordId.REALMS ->
                    realm =
                            repository.withRevisions(
                                    RecordView.parse(id, value, RealmRecord::read));
            case RecordId.GROUPS -> groups.put(id, RecordView.parse(id, value, GroupRecord::read));
            case RecordId.SOURCES ->
                    sources.put(id, RecordView.parse(id, value, SourceRecord::readStored));
            default -> grants.put(id, RecordView.parse(id, value, GrantRecord::readStored));
        }
    }

    /** Returns whether records are missing without which the policy might allow too much. */
    boolean isIncomplete() {
        return isEvicted || !unreadable.stream().allMatch(RecordId::onlyAllows);
    }

    boolean isEmpty() {
        return sizes.isEmpty() && unreadable.isEmpty();
    }

    /** Returns a snapshot, or {@code null} if the realm does not exist or is incomplete. */
    @Nullable RealmSnapshot state() {
        return realm == null || isIncomplete()
                ? null
                : RealmSnapshot.of(realm, groups.values(), sources.values(), grants.values());
    }
}
