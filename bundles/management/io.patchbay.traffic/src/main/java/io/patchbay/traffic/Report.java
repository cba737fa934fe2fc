package io.patchbay.traffic;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.NodeResults;
import io.patchbay.api.management.Parameter;
import io.patchbay.api.management.Schema;
import io.patchbay.wamp.Dict;

import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * A view of one realm or of all realms that is gathered from all nodes. Only {@link #answer} runs
 * on the worker thread.
 */
interface Report {
    /** The part of a node that a query concerns. */
    record Scope(NodeTraffic node, Collection<RealmTraffic> realms, boolean isAllRealms) {}

    /** Returns the last component of the names of the procedures. */
    String name();

    /** Returns the summary of the procedure for one realm. */
    String summary();

    /** Returns what follows {@code /traffic} in the routes. */
    default String path() {
        return "/" + name();
    }

    List<Parameter> parameters();

    Schema resultType();

    /** Validates a call and returns the arguments for the nodes. */
    Map<String, Object> parse(ManagementCall call);

    /** Returns the answer of this node. */
    Map<String, Object> answer(Scope scope, Dict arguments);

    /** Combines the answers of all nodes. */
    Map<String, Object> merge(NodeResults answers, Dict arguments);
}
