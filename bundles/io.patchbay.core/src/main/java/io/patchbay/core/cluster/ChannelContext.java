package io.patchbay.core.cluster;

import io.patchbay.api.access.Authorizer;
import io.patchbay.api.transport.BurstBudget;
import io.patchbay.core.session.Counters;
import io.patchbay.core.session.Limits;
import io.patchbay.core.session.SessionContext;

import java.util.List;

/** What those share who represent other nodes here: more may wait for a node than for a client. */
record ChannelContext(Routes.Host host) implements SessionContext {
    @Override
    public Limits limits() {
        return host.channelLimits();
    }

    @Override
    public Counters counters() {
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
    public BurstBudget burstBudget() {
        return host.burstBudget();
    }

    @Override
    public boolean sharesQueue() {
        return true;
    }
}
