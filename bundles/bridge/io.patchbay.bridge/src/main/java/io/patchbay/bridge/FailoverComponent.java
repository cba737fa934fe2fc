package io.patchbay.bridge;

import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.bridge.failover.QueueReplicator;
import io.patchbay.spi.cluster.ClusterChannel;
import io.patchbay.spi.cluster.ClusterProtocol;
import io.patchbay.spi.cluster.Node;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Offers the {@link QueueReplicator} of the bridge to the cluster. */
@Component(immediate = true)
public final class FailoverComponent implements ClusterProtocol {

    private final QueueReplicator replicator;

    @Activate
    public FailoverComponent(@Reference BridgeComponent bridge) {
        this.replicator = bridge.bridges().context().replicator();
    }

    @Override
    public String name() {
        return replicator.name();
    }

    @Override
    public ConnectionHandler open(ClusterChannel channel, Node node, int index) {
        return replicator.open(channel, node, index);
    }
}
