package io.patchbay.security.record;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Function;

/**
 * The membership graph of nested groups.
 *
 * @param groups the groups by name
 */
public record GroupMembershipGraph(Map<String, GroupRecord> groups) {

    /** Returns the given groups and their transitive parents, ignoring unknown groups. */
    public static Set<String> expand(
            Collection<String> names, Function<String, @Nullable GroupRecord> lookup) {
        var visited = new HashSet<String>();
        Deque<String> pending = new ArrayDeque<>(names);
        while (!pending.isEmpty()) {
            GroupRecord group = lookup.apply(pending.pop());
            if (group != null && visited.add(group.name())) {
                pending.addAll(group.groups());
            }
        }
        return new TreeSet<>(visited);
    }

    /**
     * Returns one realm's groups without the memberships that are part of a cycle. Cycles are
     * rejected on write, but concurrent changes on several nodes can form one.
     */
    public static Map<String, GroupRecord> withoutCycles(Map<String, GroupRecord> groups) {
        BiPredicate<String, String> isInCycle = new GroupMembershipGraph(groups).cycles();
        var result = new TreeMap<>(groups);
        for (GroupRecord group : groups.values()) {
            List<String> parents =
                    group.groups().stream()
                            .filter(parent -> !isInCycle.test(group.name(), parent))
                            .toList();
            if (parents.size() < group.groups().size()) {
                result.put(group.name(), new GroupRecord(group.name(), parents, group.meta()));
            }
        }
        return result;
    }

    /**
     * Returns a test for whether the membership of a group in a parent is part of a cycle, which
     * means that both are in the same strongly connected component (Kosaraju's algorithm).
     */
    public BiPredicate<String, String> cycles() {
        var members = new HashMap<String, List<String>>();
        for (GroupRecord group : groups.values()) {
            for (String parent : group.groups()) {
                members.computeIfAbsent(parent, name -> new ArrayList<>()).add(group.name());
            }
        }
        var components = new HashMap<String, String>();
        for (String root : postorder().reversed()) {
            Deque<String> pending = new ArrayDeque<>(List.of(root));
            while (!pending.isEmpty()) {
                String name = pending.pop();
                if (components.putIfAbsent(name, root) == null) {
                    pending.addAll(members.getOrDefault(name, List.of()));
                }
            }
        }
        return (group, parent) -> Objects.equals(components.get(group), components.get(parent));
    }

    /** Returns the groups in depth-first postorder. Iterative, because chains can be long. */
    private List<String> postorder() {
        var order = new ArrayList<String>();
        var unvisitedParents = new HashMap<String, Iterator<String>>();
        Deque<String> stack = new ArrayDeque<>(groups.keySet());
        var finished = new HashSet<String>();
        while (!stack.isEmpty()) {
            GroupRecord group = Objects.requireNonNull(groups.get(stack.getFirst()));
            Iterator<String> parents =
                    unvisitedParents.computeIfAbsent(
                            group.name(), name -> group.groups().iterator());
            if (parents.hasNext()) {
                String parent = parents.next();
                if (groups.containsKey(parent) && !unvisitedParents.containsKey(parent)) {
                    stack.push(parent);
                }
            } else if (finished.add(stack.pop())) {
                order.add(group.name());
            }
        }
        return order;
    }
}
