package io.patchbay.security.realm;

import io.patchbay.security.record.GrantRecord;
import io.patchbay.security.record.GroupMembershipGraph;
import io.patchbay.security.record.GroupRecord;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.security.record.RecordId;
import io.patchbay.security.record.SourceRecord;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * An immutable snapshot of a realm's records, excluding users.
 *
 * @param groups the groups by name
 * @param grants the grants, each with its own store key, in the order of these keys
 * @param acyclicGroups the groups without the memberships that are part of a cycle
 */
record RealmSnapshot(
        RealmRecord realm,
        Map<String, GroupRecord> groups,
        List<SourceRecord> sources,
        List<GrantRecord> grants,
        Map<String, GroupRecord> acyclicGroups,
        GrantTable grantTable) {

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
        List<GrantRecord> stored = List.copyOf(grants);
        return new RealmSnapshot(
                realm,
                byName,
                List.copyOf(sources),
                stored,
                new HashMap<>(GroupMembershipGraph.withoutCycles(byName)),
                new GrantTable(stored));
    }

    boolean contains(GrantRecord grant) {
        Comparator<GrantRecord> byKey =
                Comparator.comparing(each -> RecordId.grant(realm.uri(), each));
        return Collections.binarySearch(grants, grant, byKey) >= 0;
    }
}
