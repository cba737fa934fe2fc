package io.patchbay.security.realm;

import io.patchbay.security.record.GrantRecord;
import io.patchbay.security.record.RoleNameFormat;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The compiled grants of one realm by role, shared with the realms that inherit them. Thread-safe.
 */
final class GrantTable {
    static final GrantTable EMPTY = new GrantTable(List.of());

    private final List<GrantRecord> records;
    private final Map<String, Role> roles = new HashMap<>();
    private final List<Role> groups = new ArrayList<>();

    /** A role that has grants. */
    static final class Role {
        final String name;

        /** The number among the table's groups, or -1 for another role. */
        final int groupNumber;

        final List<CompiledGrant> grants = new ArrayList<>(1);
        private volatile @Nullable GrantIndex index;

        private Role(String name, int groupNumber) {
            this.name = name;
            this.groupNumber = groupNumber;
        }

        /** Builds the index on first use, because every change of the realm replaces the table. */
        GrantIndex index() {
            GrantIndex built = index;
            return built == null ? buildIndex() : built;
        }

        private synchronized GrantIndex buildIndex() {
            GrantIndex built = index;
            if (built == null) {
                built = new GrantIndex(grants);
                index = built;
            }
            return built;
        }
    }

    GrantTable(List<GrantRecord> grants) {
        this.records = grants;
        for (GrantRecord grant : grants) {
            roles.computeIfAbsent(grant.role(), this::newRole).grants.add(CompiledGrant.of(grant));
        }
    }

    private Role newRole(String name) {
        if (!name.startsWith(RoleNameFormat.GROUP_PREFIX)) {
            return new Role(name, -1);
        }
        groups.add(new Role(name, groups.size()));
        return groups.getLast();
    }

    /** Returns a role, or {@code null} if it has no grants. */
    @Nullable Role role(String name) {
        return roles.get(name);
    }

    Stream<Role> roles() {
        return roles.values().stream();
    }

    Role group(int number) {
        return groups.get(number);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof GrantTable that && records.equals(that.records);
    }

    @Override
    public int hashCode() {
        return records.hashCode();
    }
}
