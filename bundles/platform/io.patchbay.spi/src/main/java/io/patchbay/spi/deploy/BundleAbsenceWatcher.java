package io.patchbay.spi.deploy;

import io.patchbay.api.listener.ListenerRegistration;

import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceListener;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.SynchronousBundleListener;

import java.util.stream.Stream;

/**
 * Distinguishes a bundle that is not part of the router from one that is starting or being
 * replaced. A bundle is present while it is installed or has a {@link Deployment}. Thread-safe.
 */
public final class BundleAbsenceWatcher implements ListenerRegistration {
    private final BundleContext context;
    private final String symbolicName;
    private final Runnable onAbsent;
    private final SynchronousBundleListener bundleListener = event -> update();
    private final ServiceListener deploymentListener = event -> update();
    private boolean isAbsent;

    private BundleAbsenceWatcher(BundleContext context, String symbolicName, Runnable onAbsent) {
        this.context = context;
        this.symbolicName = symbolicName;
        this.onAbsent = onAbsent;
    }

    /**
     * Runs a task now if the bundle is absent, and again whenever it becomes absent. The task runs
     * on the thread that changes the framework and may block briefly.
     */
    public static ListenerRegistration whenAbsent(
            BundleContext context, String symbolicName, Runnable task) {
        var presence = new BundleAbsenceWatcher(context, symbolicName, task);
        context.addBundleListener(presence.bundleListener);
        try {
            context.addServiceListener(
                    presence.deploymentListener,
                    "(objectClass=" + Deployment.class.getName() + ")");
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
        presence.update();
        return presence;
    }

    private void update() {
        if (becameAbsent()) {
            onAbsent.run();
        }
    }

    /**
     * Returns whether the bundle has just become absent. Checks deployments before installed
     * bundles, so that a deployment that ends between the two checks is not mistaken for absence.
     */
    private synchronized boolean becameAbsent() {
        boolean wasAbsent = isAbsent;
        isAbsent = !isDeploying() && !isInstalled();
        return isAbsent && !wasAbsent;
    }

    private boolean isDeploying() {
        try {
            // Skips the check of the class space, which is slow if the caller lacks the import.
            ServiceReference<?>[] deployments =
                    context.getAllServiceReferences(Deployment.class.getName(), null);
            return deployments != null && Stream.of(deployments).anyMatch(this::isOwnDeployment);
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e); // impossible without a filter
        }
    }

    private boolean isOwnDeployment(ServiceReference<?> reference) {
        try {
            return context.getService(reference) instanceof Deployment deployment
                    && symbolicName.equals(deployment.bundle());
        } finally {
            context.ungetService(reference);
        }
    }

    private boolean isInstalled() {
        return Stream.of(context.getBundles())
                .anyMatch(
                        bundle ->
                                symbolicName.equals(bundle.getSymbolicName())
                                        && bundle.getState() != Bundle.UNINSTALLED);
    }

    @Override
    public void close() {
        context.removeServiceListener(deploymentListener);
        context.removeBundleListener(bundleListener);
    }
}
