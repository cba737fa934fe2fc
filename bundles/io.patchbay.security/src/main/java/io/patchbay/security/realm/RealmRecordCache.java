package io.patchbay.security.realm;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.store.Change;
import io.patchbay.security.record.GrantRecord;
import io.patchbay.security.record.GroupRecord;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.RecordView;
import io.patchbay.security.record.SourceRecord;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** The parsed store records of one realm, excluding users. Not thread-safe. */
final class RealmRecordCache {
    private static final Logger LOG = LoggerFactory.getLogger(RealmRecordCache.class);

    private final Map<RecordId, GroupRecord> groups = new HashMap<>();
    private final Map<RecordId, SourceRecord> sources = new HashMap<>();
    private final Map<RecordId, GrantRecord> grants = new HashMap<>();
    private final Set<RecordId> unreadable = new HashSet<>();
    private @Nullable RealmRecord realm;

    void apply(Change change) {
        RecordId id = RecordId.of(change);
        byte[] value = change.value();
        unreadable.remove(id);
        remove(id);
        if (value == null) {
            return;
        }
        try {
            put(id, value);
        } catch (ConfigException e) {
            LOG.error("Invalid security record: {}; closing its realm", e.getMessage());
            markUnreadable(id);
        }
    }

    /** Marks a record as corrupt or unparsable. */
    void markUnreadable(RecordId id) {
        remove(id);
        unreadable.add(id);
    }

    private void remove(RecordId id) {
        switch (id.map()) {
            case RecordId.REALMS -> realm = null;
            case RecordId.GROUPS -> groups.remove(id);
            case RecordId.SOURCES -> sources.remove(id);
            default -> grants.remove(id);
        }
    }

    private void put(RecordId id, byte[] value) {
        switch (id.map()) {
            case RecordId.REALMS -> realm = RecordView.parse(id, value, RealmRecord::read);
            case RecordId.GROUPS -> groups.put(id, RecordView.parse(id, value, GroupRecord::read));
            case RecordId.SOURCES ->
                    sources.put(id, RecordView.parse(id, value, SourceRecord::readStored));
            default -> grants.put(id, RecordView.parse(id, value, GrantRecord::readStored));
        }
    }

    /** Returns the unreadable records. Without them, the realm's policy cannot be determined. */
    Set<RecordId> unreadable() {
        return unreadable;
    }

    boolean isEmpty() {
        return realm == null
                && groups.isEmpty()
                && sources.isEmpty()
                && grants.isEmpty()
                && unreadable.isEmpty();
    }

    /**
     * Returns a snapshot, or {@code null} if the realm does not exist or has unreadable records.
     */
    @Nullable RealmSnapshot state() {
        return realm == null || !unreadable.isEmpty()
                ? null
                : RealmSnapshot.of(realm, groups.values(), sources.values(), grants.values());
    }
}
