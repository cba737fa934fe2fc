package io.patchbay.core.dealer;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.RandomAccess;

/**
 * The call targets of a registration, in an order that is identical on all nodes. Targets are
 * grouped by node, with one slot per callee. An immutable view, whose size in memory does not
 * depend on the number of callees.
 */
final class CalleeOrder extends AbstractList<CallTarget> implements RandomAccess {
    private static final Comparator<NodeTargets> BY_NAME = Comparator.comparing(NodeTargets::node);
    private static final Comparator<NodeTargets> BY_AGE =
            Comparator.comparingLong(NodeTargets::registeredMicros).thenComparing(BY_NAME);

    private final List<List<? extends CallTarget>> byNode;
    private final int size;

    private record NodeTargets(
            String node, long registeredMicros, List<? extends CallTarget> targets) {}

    private CalleeOrder(List<NodeTargets> nodes) {
        this.byNode = nodes.stream().<List<? extends CallTarget>>map(NodeTargets::targets).toList();
        this.size = byNode.stream().mapToInt(List::size).sum();
    }

    /**
     * Orders nodes by registration time for the single, first and last policies, otherwise by name.
     */
    static List<CallTarget> of(
            Registration registration, CalleeList callees, RemoteCalleeGroup[] remoteGroups) {
        if (callees.isEmpty() && remoteGroups.length == 1) {
            return Collections.nCopies(remoteGroups[0].count, remoteGroups[0]);
        }
        var nodes = new ArrayList<NodeTargets>();
        if (!callees.isEmpty()) {
            String node = remoteGroups[0].remoteRealm.localNodeName();
            nodes.add(new NodeTargets(node, registration.registeredMicros(), callees));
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
        return new CalleeOrder(nodes);
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public CallTarget get(int index) {
        int node = 0;
        int offset = index;
        while (offset >= byNode.get(node).size()) {
            offset -= byNode.get(node++).size();
        }
        return byNode.get(node).get(offset);
    }
}
