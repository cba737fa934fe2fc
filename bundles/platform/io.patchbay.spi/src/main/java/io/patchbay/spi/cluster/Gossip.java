package io.patchbay.spi.cluster;

import io.patchbay.api.listener.ListenerRegistration;

import org.osgi.annotation.versioning.ConsumerType;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Epidemic broadcast of small messages to all other cluster members, including those that the
 * sender cannot reach directly. Obtained from {@link Cluster#gossip}.
 *
 * <p>Delivery is best effort: messages may be lost, duplicated or reordered, and a node that joins
 * later does not receive them. Users need their own repair mechanism. Every member forwards every
 * message O(log n) times, so coalesce updates and use a {@link ClusterProtocol} for bulk data.
 *
 * <p>Thread-safe and non-blocking.
 */
@ProviderType
public interface Gossip {
    /** The maximum size of a payload, in bytes. */
    int MAX_PAYLOAD_BYTES = 8192;

    /** The gossip of a node that never has peers. */
    Gossip STANDALONE =
            new Gossip() {
                @Override
                public boolean spread(String topic, byte[] payload) {
                    return false;
                }

                @Override
                public ListenerRegistration subscribe(String topic, Listener listener) {
                    return () -> {};
                }
            };

    /**
     * Starts to spread a message. It is not delivered to the local node.
     *
     * @param topic a short name that selects the listeners
     * @param payload the message, which must not be modified afterwards
     * @return {@code false} if the message was rejected, because this node has not joined a cluster
     *     or too many of its messages are still spreading; the caller may retry later
     * @throws IllegalArgumentException if the payload exceeds {@link #MAX_PAYLOAD_BYTES}
     */
    boolean spread(String topic, byte[] payload);

    /** Adds a listener for the messages of other nodes. It survives configuration changes. */
    ListenerRegistration subscribe(String topic, Listener listener);

    /** Counts input that a listener has skipped. */
    default void onSkipped(UnknownData data) {}

    /** A gossip listener. Called on the failure detector's thread, so it must not block. */
    @ConsumerType
    @FunctionalInterface
    interface Listener {
        /**
         * Handles a message.
         *
         * @param payload the message, which is still being forwarded and must not be modified
         */
        void onGossip(byte[] payload);
    }
}
