package io.patchbay.security.record;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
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

    /**
     * Returns one realm's groups without the memberships that are part of a cycle. Cycles are
     * rejected on write, but concurrent changes on several nodes can form one.
     */
    public static Map<String, GroupRecord> withoutCycles(Map<String, GroupRecord> groups) {
        var graph = new GroupMembershipGraph(groups);
        var result = new TreeMap<>(groups);
        for (GroupRecord group : graph.groupsAboveCycles()) {
            List<String> parents =
                    group.groups().stream()
                            .filter(parent -> !graph.expand(List.of(parent)).contains(group.name()))
                            .toList();
            result.put(group.name(), new GroupRecord(group.name(), parents, group.meta()));
        }
        return result;
    }

    /** Returns the groups that a topological sort (Kahn's algorithm) cannot remove. */
    private List<GroupRecord> groupsAboveCycles() {
        var memberCounts = new HashMap<String, Integer>();
        groups.values()
                .forEach(
                        group ->
                                group.groups()
                                        .forEach(
                                                parent ->
                                                        memberCounts.merge(
                                                                parent, 1, Integer::sum)));
        Deque<String> removable = new ArrayDeque<>(groups.keySet());
        removable.removeIf(memberCounts::containsKey);
        while (!removable.isEmpty()) {
            GroupRecord group = groups.get(removable.pop());
            for (String parent : group == null ? List.<String>of() : group.groups()) {
                if (memberCounts.merge(parent, -1, Integer::sum) == 0) {
                    removable.add(parent);
                }
            }
        }
        return groups.values().stream()
                .filter(group -> memberCounts.getOrDefault(group.name(), 0) > 0)
                .toList();
    }
}
