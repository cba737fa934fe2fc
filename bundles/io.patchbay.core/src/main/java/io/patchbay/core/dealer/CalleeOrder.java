package io.patchbay.core.dealer;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * Computes the order of call targets, which is identical on all nodes. Targets are grouped by node,
 * with one slot per callee.
 */
final class CalleeOrder {
    private static final Comparator<NodeTargets> BY_NAME = Comparator.comparing(NodeTargets::node);
    private static final Comparator<NodeTargets> BY_AGE =
            Comparator.comparingLong(NodeTargets::registeredMicros).thenComparing(BY_NAME);

    private CalleeOrder() {}

    private record NodeTargets(
            String node, long registeredMicros, List<? extends CallTarget> targets) {}

    /**
     * Orders nodes by registration time for the single, first and last policies, otherwise by name.
     */
    static CallTarget[] of(
            Registration registration, Callee[] callees, RemoteCalleeGroup[] remoteGroups) {
        if (callees.length == 0 && remoteGroups.length == 1 && remoteGroups[0].count == 1) {
            return remoteGroups;
        }
        var nodes = new ArrayList<NodeTargets>();
        if (callees.length > 0) {
            String node = remoteGroups[0].remoteRealm.localNodeName();
            nodes.add(new NodeTargets(node, registration.registeredMicros(), List.of(callees)));
        }
        for (RemoteCalleeGroup group : remoteGroups) {
            List<CallTarget> slots = Collections.nCopies(group.count, group);
            nodes.add(new NodeTargets(group.remoteRealm.node(), group.registeredMicros, slots));
        }
        nodes.sort(
                switch (registration.policy()) {
                    case SINGLE, FIRST, LAST -> BY_AGE;
                    default -> BY_NAME;
                });
        return nodes.stream().flatMap(entry -> entry.targets.stream()).toArray(CallTarget[]::new);
    }
}
