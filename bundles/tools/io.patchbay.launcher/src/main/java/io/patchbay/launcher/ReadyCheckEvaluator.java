package io.patchbay.launcher;

import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Evaluates all {@code ReadyCheck} services. Queries the service registry every time, because a
 * service listener might be notified of a new check only after its dependents have become ready.
 */
record ReadyCheckEvaluator(BundleContext system) {
    private static final String READY_CHECK_SERVICE = "io.patchbay.api.health.ReadyCheck";

    /** Returns the reasons why the router is not ready, or an empty list if it is ready. */
    List<String> unmetCondition() {
        List<ServiceReference<?>> evaluated = checks();
        // Evaluating a check activates its component, which must not race with the bundle's start.
        Optional<String> starting =
                evaluated.stream()
                        .filter(check -> "bundles".equals(check.getProperty("patchbay.ready")))
                        .findFirst()
                        .flatMap(this::evaluate);
        if (starting.isPresent()) {
            return List.of(starting.get());
        }
        List<String> pending =
                evaluated.stream()
                        .map(this::evaluate)
                        .flatMap(Optional::stream)
                        .distinct()
                        .sorted()
                        .toList();
        // A check may have passed only because another one was registered in the meantime.
        return pending.isEmpty() && !evaluated.containsAll(checks()) ? unmetCondition() : pending;
    }

    private List<ServiceReference<?>> checks() {
        return Services.find(system, READY_CHECK_SERVICE, null);
    }

    private Optional<String> evaluate(ServiceReference<?> reference) {
        if (!(system.getService(reference) instanceof Supplier<?> check)) {
            // The bundle is null if the service was unregistered.
            return Optional.ofNullable(reference.getBundle())
                    .map(
                            bundle ->
                                    "a component of "
                                            + bundle.getSymbolicName()
                                            + " has not started");
        }
        try {
            return ((Optional<?>) check.get()).map(String::valueOf);
        } catch (RuntimeException | Error e) {
            return Optional.of(check.getClass().getName() + ": readiness check failed: " + e);
        } finally {
            system.ungetService(reference);
        }
    }
}
