package io.patchbay.spi.deploy;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;

import java.util.Hashtable;

/**
 * Registers a {@link Deployment} for a bundle that finishes starting after its activation, so that
 * HTTP clients get 503 instead of 404 in the meantime. Thread-safe.
 */
public final class PendingStart implements AutoCloseable {
    private final BundleContext context;
    private @Nullable ServiceRegistration<Deployment> registration;
    private boolean isClosed;

    public PendingStart(BundleContext context) {
        this.context = context;
    }

    /** Registers or unregisters the service. Idempotent; does nothing after {@link #close}. */
    public synchronized void setPending(boolean isPending) {
        if (isPending && registration == null && !isClosed) {
            String name = context.getBundle().getSymbolicName();
            registration = context.registerService(Deployment.class, () -> name, new Hashtable<>());
        } else if (!isPending && registration != null) {
            registration.unregister();
            registration = null;
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        setPending(false);
    }
}
