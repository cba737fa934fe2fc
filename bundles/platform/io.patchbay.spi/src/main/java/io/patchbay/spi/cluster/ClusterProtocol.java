package io.patchbay.spi.cluster;

import io.patchbay.api.transport.ConnectionHandler;

import org.osgi.annotation.versioning.ConsumerType;

/**
 * A protocol that exchanges messages with the service of the same name on other cluster nodes.
 *
 * <p>Register it as an OSGi service. The cluster opens channels between every two mutually
 * reachable nodes that both have the protocol. Each channel delivers complete messages in order,
 * and is mutually authenticated and encrypted if the cluster has certificates. A channel survives
 * connection resets and takes an indirect path through a third node if necessary. It closes when
 * the remote node leaves or becomes unreachable, unless its handler is a {@link
 * ResumableChannelHandler}, and is replaced when the node returns.
 *
 * <p>The other node may run the previous or the next release. A protocol must skip {@link
 * UnknownData} and report it to {@link ClusterChannel#onSkipped}; see {@link ProtocolVersions}.
 */
@ConsumerType
public interface ClusterProtocol {
    /**
     * Returns the protocol name of at most 16 lower-case letters, for example {@code routes}. Must
     * be constant and identical on all nodes.
     */
    String name();

    /**
     * Returns the number of channels to each remote node. Must be constant and identical on all
     * nodes.
     */
    default int channels() {
        return 1;
    }

    /**
     * Handles a newly opened channel. Called on both nodes, on the channel's event loop.
     *
     * @param node the remote node
     * @param index the zero-based channel index, identical on both nodes
     * @return the handler for inbound messages; its {@link ConnectionHandler#onProtocolViolation}
     *     method is never called
     */
    ConnectionHandler open(ClusterChannel channel, Node node, int index);
}
