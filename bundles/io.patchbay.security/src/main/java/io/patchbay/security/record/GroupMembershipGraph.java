package io.patchbay.security.record;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The membership graph of nested groups.
 *
 * @param groups the groups by name
 */
public record GroupMembershipGraph(Map<String, GroupRecord> groups) {
    /** Returns the given groups and their transitive parents, ignoring unknown groups. */
    public Set<String> expand(Collection<String> names) {
        var visited = new TreeSet<String>();
        Deque<String> pending = new ArrayDeque<>(names);
        while (!pending.isEmpty()) {
            GroupRecord group = groups.get(pending.pop());
            if (group != null && visited.add(group.name())) {
                pending.addAll(group.groups());
            }
        }
        return visited;
    }
}
