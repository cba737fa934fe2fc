package io.patchbay.security.record;

import java.util.List;

/** A realm with its groups, users, sources and grants. */
public record RealmDefinition(
        RealmRecord realm,
        List<GroupRecord> groups,
        List<UserDefinition> users,
        List<SourceRecord> sources,
        List<GrantRecord> grants) {}
