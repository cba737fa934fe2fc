package io.patchbay.api.management;

import org.osgi.annotation.versioning.ConsumerType;

import java.util.Map;
import java.util.SortedSet;
import java.util.stream.Collectors;

/**
 * Splits a management call among the nodes of a cluster and merges their results. Runs on the node
 * that received the call. A {@link io.patchbay.api.session.WampException} that a method throws is
 * sent to the caller.
 */
@ConsumerType
@FunctionalInterface
public interface NodeAggregator {

    /** Returns {@link NodeResults#rows}. */
    NodeAggregator ROWS = (call, results) -> results.rows();

    /** Returns the first result, for data that only one node has. The other nodes fail. */
    NodeAggregator FIRST =
            new NodeAggregator() {
                @Override
                public boolean needsAllNodes() {
                    return false;
                }

                @Override
                public Object merge(ManagementCall call, NodeResults results) {
                    return results.values().values().iterator().next();
                }
            };

    /** Returns false if the first result ends the call, and the other nodes do not matter then. */
    default boolean needsAllNodes() {
        return true;
    }

    /**
     * Returns the call for each node, by name. A node without an entry is not called. Runs on the
     * management API thread and must not block.
     *
     * @param nodes the selected nodes, including unreachable ones
     */
    default Map<String, ManagementCall> split(ManagementCall call, SortedSet<String> nodes) {
        return nodes.stream().collect(Collectors.toMap(node -> node, node -> call));
    }

    /**
     * Returns the result of the operation, which is ignored if none is declared. Not called if all
     * called nodes have failed. May run concurrently, but never on an event loop. Other nodes may
     * run another release, so unknown keys must be tolerated.
     */
    Object merge(ManagementCall call, NodeResults results);
}
