package io.patchbay.security.realm;

import io.patchbay.security.record.GrantRecord;
import io.patchbay.security.record.GroupRecord;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.security.record.SourceRecord;

import java.util.Collection;
import java.util.List;
import java.util.Map;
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
        List<SourceRecord> sources,
        List<GrantRecord> grants) {

    static RealmSnapshot of(
            RealmRecord realm,
            Collection<GroupRecord> groups,
            Collection<SourceRecord> sources,
            Collection<GrantRecord> grants) {
        Map<String, GroupRecord> byName =
                groups.stream()
                        .collect(
                                Collectors.toMap(
                                        GroupRecord::name,
                                        group -> group,
                                        (first, second) -> first));
        return new RealmSnapshot(realm, byName, List.copyOf(sources), List.copyOf(grants));
    }
}
