package io.patchbay.spi.cluster;

import org.osgi.annotation.versioning.ConsumerType;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * An OSGi service that tells what exists only on this node, and moves it to other nodes when this
 * node is decommissioned. Thread-safe.
 */
@ConsumerType
public interface DataHolder {
    /** What is handed over, in this order, because each kind can produce the later ones. */
    enum Kind {
        SESSIONS,
        RELAYS,
        RETAINED_EVENTS,
        BRIDGE,
        HISTORY,
        RECORDS
    }

    /** Returns the kind, which no other service has. */
    Kind kind();

    /**
     * Returns why this node must not start to leave now, or empty. This is for data that cannot be
     * handed over, and is lost as soon as the node's tasks move to other nodes. May block briefly.
     *
     * @return a description for operators of the data and the remedy
     */
    default Optional<String> refusalToLeave() {
        return Optional.empty();
    }

    /**
     * Continues the handover. Called about twice per second while the earlier kinds have nothing
     * left, on a thread that may block briefly. The calls end without notice if the operator
     * cancels, and the holder must then work as before.
     *
     * @param remaining the names of the nodes that stay; not empty, and all are reachable
     * @return descriptions for operators of what would be lost with this node; a failed stage also
     *     keeps the node from leaving
     */
    CompletionStage<List<String>> handOver(Set<String> remaining);

    /**
     * Begins to find out whether this node's disk may be lost. By default, the holder stores
     * nothing on it.
     */
    default CopyCheck checkCopies() {
        return running -> CompletableFuture.completedStage(List.of());
    }

    /**
     * A question about the data that had been acknowledged before the first {@link #poll}. Later
     * data is not waited for, so that the answer can become positive under load.
     */
    @ConsumerType
    @FunctionalInterface
    interface CopyCheck {
        /**
         * Describes the data that has no confirmed copy on another node, including data of which
         * that is unknown. May block briefly. Calls do not overlap, unless one has timed out.
         *
         * @param running the names of the other reachable nodes; only their copies count
         * @return descriptions for operators, with amounts; a failed stage counts as unknown
         */
        CompletionStage<List<String>> poll(Set<String> running);
    }

    /** Creates a holder from its {@link #handOver} function. */
    static DataHolder of(Kind kind, Function<Set<String>, CompletionStage<List<String>>> handOver) {
        return new DataHolder() {
            @Override
            public Kind kind() {
                return kind;
            }

            @Override
            public CompletionStage<List<String>> handOver(Set<String> remaining) {
                return handOver.apply(remaining);
            }
        };
    }
}
