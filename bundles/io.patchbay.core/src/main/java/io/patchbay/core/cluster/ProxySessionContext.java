package io.patchbay.core.cluster;

import io.patchbay.api.access.Authorizer;
import io.patchbay.core.runtime.RouterCounters;
import io.patchbay.core.runtime.SessionLimits;
import io.patchbay.core.session.RouterHost;
import io.patchbay.core.session.SessionContext;
import io.patchbay.support.memory.MemoryPolicy;
import io.patchbay.support.memory.NodeMemory;

import java.util.List;

/**
 * The context of proxy sessions for other nodes, which have a separate, typically larger outbound
 * limit than clients.
 */
record ProxySessionContext(RouterHost host) implements SessionContext {
    @Override
    public SessionLimits limits() {
        return host.channelLimits();
    }

    @Override
    public RouterCounters counters() {
        return host.counters();
    }

    @Override
    public List<Authorizer> authorizers() {
        return host.authorizers();
    }

    @Override
    public boolean isDraining() {
        return host.isDraining();
    }

    @Override
    public NodeMemory memory() {
        return host.memory();
    }

    @Override
    public long bytesOf(MemoryPolicy share) {
        return host.bytesOf(share);
    }

    @Override
    public boolean sharesQueue() {
        return true;
    }
}
