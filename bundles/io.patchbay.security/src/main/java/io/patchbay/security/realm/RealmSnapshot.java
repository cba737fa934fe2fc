package io.patchbay.security.realm;

import io.patchbay.security.record.GrantRecord;
import io.patchbay.security.record.GroupRecord;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.security.record.SourceRecord;

import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * An immutable snapshot of a realm's records, excluding users.
 *
 * @param groups the groups by name
 * @param grants the grants, each with its own store key
 */
record RealmSnapshot(
        RealmRecord realm,
        Map<String, GroupRecord> groups,
        Set<SourceRecord> sources,
        Set<GrantRecord> grants) {

    static RealmSnapshot of(
            RealmRecord realm,
            Collection<GroupRecord> groups,
            Collection<SourceRecord> sources,
            Collection<GrantRecord> grants) {
        Map<String, GroupRecord> byName =
                groups.stream()
                        .collect(Collectors.toUnmodifiableMap(GroupRecord::name, group -> group));
        return new RealmSnapshot(realm, byName, Set.copyOf(sources), Set.copyOf(grants));
    }
}
