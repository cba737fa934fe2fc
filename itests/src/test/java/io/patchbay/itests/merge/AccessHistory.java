package io.patchbay.itests.merge;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The oracle of the security simulation. It records which access each operation granted and revoked
 * on its node, and knows nothing about the merge metadata.
 *
 * <p>Causality is approximated in the safe direction: a revocation must hold only if a node
 * certainly has it, and a grant may override every revocation that could have reached its node.
 */
final class AccessHistory {

    /**
     * The effects of an operation.
     *
     * @param deleted the marker in the names of all access that depends on the deleted realm or
     *     group
     * @param certainlySeen the operations that the node had
     * @param possiblySeen the operations that may have reached the node
     */
    private record Operation(
            int id,
            String description,
            Set<String> granted,
            Set<String> revoked,
            String deleted,
            Set<Integer> certainlySeen,
            Set<Integer> possiblySeen) {}

    private final List<Operation> operations = new ArrayList<>();
    private final Map<String, Set<Integer>> certain = new HashMap<>();
    private final Map<String, Set<Integer>> possible = new HashMap<>();

    Set<Integer> certain(String node) {
        return certain.computeIfAbsent(node, key -> new HashSet<>());
    }

    private Set<Integer> possible(String node) {
        return possible.computeIfAbsent(node, key -> new HashSet<>());
    }

    /**
     * @param deleted see {@link Operation#deleted}; {@code null} for other operations
     */
    void add(
            String node,
            String description,
            Set<String> before,
            Set<String> after,
            String deleted) {
        int id = operations.size();
        operations.add(
                new Operation(
                        id,
                        node + ": " + description,
                        difference(after, before),
                        difference(before, after),
                        deleted,
                        Set.copyOf(certain(node)),
                        Set.copyOf(possible(node))));
        certain(node).add(id);
        possible(node).add(id);
    }

    private static Set<String> difference(Set<String> all, Set<String> excluded) {
        return all.stream()
                .filter(access -> !excluded.contains(access))
                .collect(Collectors.toSet());
    }

    void onMessage(String from, String to) {
        possible(to).addAll(possible(from));
    }

    /** Records that the nodes have converged. */
    void onConverged(List<String> nodes) {
        Set<Integer> all =
                nodes.stream().flatMap(node -> certain(node).stream()).collect(Collectors.toSet());
        nodes.forEach(node -> certain(node).addAll(all));
    }

    void onDiskReplaced(String node, Set<Integer> contents) {
        certain.put(node, new HashSet<>(contents));
    }

    /** Verifies that each access was granted with knowledge of all its revocations. */
    void checkRevocations(Set<String> finalAccess) {
        List<Operation> durable =
                certain.values().stream()
                        .flatMap(Set::stream)
                        .distinct()
                        .map(operations::get)
                        .toList();
        for (String access : finalAccess) {
            boolean isLegitimate =
                    operations.stream()
                            .filter(grant -> grant.granted.contains(access))
                            .anyMatch(
                                    grant ->
                                            durable.stream()
                                                    .allMatch(
                                                            other ->
                                                                    survives(
                                                                            access, grant, other)));
            if (!isLegitimate) {
                throw new AssertionError("revoked access returned: " + access + describe(access));
            }
        }
    }

    private boolean survives(String access, Operation grant, Operation other) {
        if (grant.possiblySeen.contains(other.id)) {
            return true;
        }
        if (other.deleted != null && access.contains(other.deleted)) {
            return followsAnotherDeletion(access, grant, other);
        }
        return !other.revoked.contains(access) || followsAnotherDeletion(access, grant, other);
    }

    /** Returns whether the grant may belong to a newer realm or group than the revocation. */
    private boolean followsAnotherDeletion(String access, Operation grant, Operation revocation) {
        return grant.possiblySeen.stream()
                .map(operations::get)
                .anyMatch(
                        seen ->
                                seen.deleted != null
                                        && access.contains(seen.deleted)
                                        && !revocation.certainlySeen.contains(seen.id));
    }

    /**
     * Returns the access that was granted and never revoked on any node. An assignment also revokes
     * what an assignment of the same list may have granted concurrently.
     */
    Set<String> neverRevoked() {
        Set<String> granted =
                operations.stream()
                        .filter(each -> !hasConcurrentRepetition(each))
                        .flatMap(each -> each.granted.stream())
                        .collect(Collectors.toSet());
        operations.forEach(each -> granted.removeAll(each.revoked));
        return granted;
    }

    private boolean hasConcurrentRepetition(Operation operation) {
        String request = operation.description.substring(operation.description.indexOf(": "));
        return operations.stream()
                .filter(other -> other.id != operation.id && other.description.endsWith(request))
                .anyMatch(
                        other ->
                                !other.certainlySeen.contains(operation.id)
                                        && !operation.certainlySeen.contains(other.id));
    }

    private String describe(String access) {
        return operations.stream()
                .map(
                        each ->
                                "%n%s%s%s"
                                        .formatted(
                                                each.description,
                                                each.granted.contains(access) ? " GRANTS" : "",
                                                each.revoked.contains(access) ? " REVOKES" : ""))
                .collect(Collectors.joining());
    }
}
