package io.patchbay.api.cluster;

import org.osgi.annotation.versioning.ConsumerType;
import org.osgi.annotation.versioning.ProviderType;

import java.util.Optional;
import java.util.Set;

/**
 * The cluster that this node is in. A service that is always there in a router that can be one of
 * several, and absent in one that cannot. Any thread; nothing blocks.
 */
@ProviderType
public interface Cluster {
    /** This node. Constant. */
    Node self();

    /** The nodes that can be reached now, this one included. */
    Set<Node> present();

    /**
     * Whether this node was told of others and has not found any of them since it started. The
     * search also ends on a timeout, which does not prove that no other node exists: see {@link
     * #bootstrapBlocker}.
     */
    boolean isSearching();

    /**
     * Returns why this node must not initialise a new cluster now, as text for an operator, or
     * empty if it may. The result can change without a call to the listeners.
     *
     * @param emptyNodes names of the nodes that have confirmed that they are not initialised
     */
    default Optional<String> bootstrapBlocker(Set<String> emptyNodes) {
        return isSearching() ? Optional.of("no other node has answered yet") : Optional.empty();
    }

    /** Sends the current {@link ClusterIdentity#claim} to all linked nodes if it has changed. */
    default void announceIdentity() {}

    /**
     * The node that is to do what only one may do, of those that can be reached now: all agree
     * without asking, and little moves when a node comes or goes.
     *
     * @param task names it
     */
    default Node owner(String task) {
        return Owner.of(present(), task).orElse(self());
    }

    /** Whether this node is the owner. None is while it may not know of the others yet. */
    default boolean isMine(String task) {
        return !isSearching() && self().equals(owner(task));
    }

    /**
     * Whether this node reaches fewer others than its operator wants, for longer than he allows: it
     * may have missed that somebody must not come in any more, so it serves nobody but operators.
     */
    boolean isIsolated();

    /**
     * This node must not take part any more: the log says why, and the router ends in order.
     *
     * @param why for an operator, with what to do about it
     */
    void giveUp(String why);

    /** Tells the listener at once who is present, and then of each change. */
    Watch watch(Listener listener);

    /** Called by one thread at a time; must not block. */
    @ConsumerType
    @FunctionalInterface
    interface Listener {
        /**
         * Who can be reached now, this node included. Also called when {@link #isSearching} or
         * {@link #isIsolated} changes.
         *
         * @param present not to be changed
         */
        void changed(Set<Node> present);
    }

    /** Ends the calls to a listener when closed. */
    @ProviderType
    interface Watch extends AutoCloseable {
        @Override
        void close();
    }
}
