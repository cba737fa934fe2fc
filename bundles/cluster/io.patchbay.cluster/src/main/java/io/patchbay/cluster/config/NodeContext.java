package io.patchbay.cluster.config;

import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.net.EventLoops;
import io.patchbay.net.SocketListener;
import io.patchbay.spi.cluster.ClusterIdentity;
import io.patchbay.spi.cluster.Node;

import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The parts of the local node that outlive a configuration.
 *
 * @param nodesFile the file in which the addresses of known nodes are persisted
 * @param identity supplies the cluster identity, which is empty while the store is not loaded
 */
public record NodeContext(
        Node self,
        EventLoops loops,
        SocketListener listener,
        EventLoopExecutor timerLoop,
        Path nodesFile,
        Supplier<Optional<ClusterIdentity>> identity) {}
