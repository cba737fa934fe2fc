package io.patchbay.bridge;

import io.patchbay.api.health.ReadyCheck;
import io.patchbay.support.plugin.PluginGuard;

import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;

/**
 * The readiness checks of other bundles for which the bridge waits. They are looked up each time,
 * because a bound reference would omit a component that is activating.
 */
record StartupChecks(BundleContext bundle) {

    /** Returns whether a published event would reach all its destinations. */
    boolean isRoutingReady() {
        return allPass(ReadyCheck.ROUTING);
    }

    /** Returns whether all bundles have started, including connectors and converters. */
    boolean areBundlesStarted() {
        return allPass("patchbay.ready=bundles");
    }

    private boolean allPass(String property) {
        try {
            return bundle.getServiceReferences(ReadyCheck.class, "(" + property + ")").stream()
                    .allMatch(this::passes);
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    private boolean passes(ServiceReference<ReadyCheck> reference) {
        ReadyCheck check = bundle.getService(reference);
        try {
            return check != null
                    && PluginGuard.guard(ReadyCheck.class, check).unmetCondition().isEmpty();
        } finally {
            bundle.ungetService(reference);
        }
    }
}
