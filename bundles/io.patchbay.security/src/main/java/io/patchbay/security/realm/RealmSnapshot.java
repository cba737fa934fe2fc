package io.patchbay.security.realm;

import io.patchbay.security.record.GrantRecord;
import io.patchbay.security.record.GroupRecord;
import io.patchbay.security.record.RealmRecord;
import io.patchbay.security.record.SourceRecord;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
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
        return new RealmSnapshot(
                realm,
                groups.stream()
                        .collect(
                                Collectors.toUnmodifiableMap(
                                        GroupRecord::name, Function.identity())),
                Set.copyOf(sources),
                Set.copyOf(grants));
    }

    Map<String, List<GrantRecord>> grantsByRole() {
        return grants.stream().collect(Collectors.groupingBy(GrantRecord::role));
    }
}
