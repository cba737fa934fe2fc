package io.patchbay.net;

import io.patchbay.api.health.ReadyCheck;
import io.patchbay.api.transport.ConnectionAcceptor;

import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;

import java.util.Optional;

/**
 * Keeps the router unready while the core is missing. The core in turn reports a missing security
 * bundle or store. This check belongs to a bundle that cannot be removed.
 */
@Component(immediate = true)
public final class CorePresenceCheck implements ReadyCheck {
    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    private volatile @Nullable ConnectionAcceptor acceptor;

    @Override
    public Optional<String> unmetCondition() {
        return acceptor == null ? Optional.of("the core bundle is not active") : Optional.empty();
    }
}
