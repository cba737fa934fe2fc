package io.patchbay.deployer;

import io.patchbay.deployer.framework.BundleResolver;
import io.patchbay.deployer.framework.BundleRunner;
import io.patchbay.deployer.framework.BundleRunner.BlockedException;
import io.patchbay.deployer.framework.ComponentInspector;
import io.patchbay.deployer.framework.ComponentInspector.Component;
import io.patchbay.deployer.framework.ComponentInspector.State;
import io.patchbay.deployer.framework.RunningTimeout;
import io.patchbay.deployer.repository.InvalidBundleException;
import io.patchbay.spi.deploy.UpdateCheck.Baseline;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;

/**
 * Installs, replaces or removes one bundle: resolves the new version, stops the current one, starts
 * the new one and checks its components. If the new version fails, the current one is restarted.
 * Methods block for up to twice the timeout per step.
 */
record BundleTransaction(
        BundleResolver resolver,
        BundleRunner runner,
        ComponentInspector inspector,
        Duration timeout) {

    private static final Logger LOG = LoggerFactory.getLogger(BundleTransaction.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    /** The result of a transaction. */
    sealed interface Result {}

    /** The new version runs, and the previous one is uninstalled. */
    record Committed() implements Result {}

    /** The new version does not resolve. The current one was not touched. */
    record Unresolved(String reason) implements Result {}

    /** The new version lacks what a dependent needs. The current one was not touched. */
    record BreaksDependent(String reason) implements Result {}

    /** The current version is a singleton that has not stopped, so no other version may start. */
    record SingletonBlocked() implements Result {}

    /**
     * The new version failed to start.
     *
     * @param isRestored whether the previous version runs again
     */
    record Failed(String reason, @Nullable Throwable cause, boolean isRestored) implements Result {}

    Result remove(InstalledBundle current) throws InterruptedException {
        boolean isBlocked = !stop(current.bundle()) && BundleResolver.isSingleton(current.bundle());
        runner.uninstall(current.bundle());
        return isBlocked ? new SingletonBlocked() : new Committed();
    }

    /**
     * @param dependents selects the bundles that must still resolve with the new version
     */
    Result deploy(
            @Nullable InstalledBundle current, InstalledBundle next, Predicate<Bundle> dependents)
            throws InterruptedException {
        try {
            resolver.resolve(next.bundle());
        } catch (InvalidBundleException e) {
            runner.uninstall(next.bundle());
            return new Unresolved(e.getMessage());
        }
        if (current == null) {
            return install(next);
        }
        try {
            resolver.checkDependents(current.bundle(), next.bundle(), dependents);
        } catch (InvalidBundleException e) {
            runner.uninstall(next.bundle());
            return new BreaksDependent(e.getMessage());
        }
        return replace(current, next);
    }

    private Result install(InstalledBundle next) throws InterruptedException {
        Failed failure = start(next, List.of(), Optional::empty);
        return failure == null ? new Committed() : failure;
    }

    private Result replace(InstalledBundle current, InstalledBundle next)
            throws InterruptedException {
        List<Component> before = inspector.components(current.bundle());
        Baseline baseline = runner.beforeUpdate();
        boolean isStopped = stop(current.bundle());
        if (!isStopped && BundleResolver.isSingleton(current.bundle())) {
            runner.uninstall(next.bundle());
            return new SingletonBlocked();
        }
        Failed failure = start(next, before, baseline);
        if (failure == null) {
            runner.uninstall(current.bundle());
            return new Committed();
        }
        boolean isRestored = isStopped && start(current, List.of(), Optional::empty) == null;
        if (isRestored) {
            awaitRecovery(baseline);
        }
        return new Failed(failure.reason(), failure.cause(), isRestored);
    }

    /** An update that followed at once would otherwise find nothing working, and so always pass. */
    private void awaitRecovery(Baseline baseline) throws InterruptedException {
        var deadline = new RunningTimeout(timeout.dividedBy(2));
        while (baseline.regression().isPresent() && !deadline.hasExpired()) {
            Thread.sleep(POLL_INTERVAL);
        }
    }

    /**
     * Starts a bundle, or uninstalls it and returns the failure. The jars of features are trusted:
     * there is no other version to fall back to, so a slow or failed component is only reported.
     *
     * @param before the components of the version that it replaces
     * @param baseline what worked with that version
     */
    private @Nullable Failed start(InstalledBundle next, List<Component> before, Baseline baseline)
            throws InterruptedException {
        Bundle bundle = next.bundle();
        Failed failure;
        try {
            runner.start(bundle, next.jar().isShipped() ? null : timeout);
            Optional<String> error =
                    next.jar().isShipped() ? Optional.empty() : verify(bundle, before, baseline);
            if (error.isEmpty()) {
                return null;
            }
            failure = new Failed(error.get(), null, false);
            stop(bundle);
        } catch (ExecutionException e) {
            failure = new Failed("its activation failed: " + e.getCause(), e.getCause(), false);
        } catch (BlockedException e) {
            failure = new Failed(String.valueOf(e.getMessage()), e, false);
        }
        runner.uninstall(bundle);
        return failure;
    }

    /**
     * Returns the error of a component that cannot be loaded or has failed. A component that was
     * active in the previous version must also accept its configuration, and get its services
     * within the timeout. By then, the users of its services must also work as before.
     */
    private Optional<String> verify(Bundle bundle, List<Component> before, Baseline baseline)
            throws InterruptedException {
        var deadline = new RunningTimeout(timeout);
        Optional<String> error = inspector.loadError(bundle);
        while (error.isEmpty()) {
            boolean isConclusive = baseline.isConclusive();
            Optional<String> waiting = baseline.regression();
            for (Component component : inspector.components(bundle)) {
                State state = component.state();
                boolean wasActive =
                        before.contains(new Component(component.name(), State.ACTIVE, ""));
                if (state == State.FAILED || (state == State.MISCONFIGURED && wasActive)) {
                    return Optional.of(component.toString());
                } else if (state == State.UNSATISFIED && wasActive) {
                    waiting = Optional.of(component.toString());
                }
            }
            if ((waiting.isEmpty() && isConclusive) || deadline.hasExpired()) {
                return waiting;
            }
            Thread.sleep(POLL_INTERVAL);
        }
        return error;
    }

    /** Returns false if the bundle did not stop in time and was abandoned. */
    private boolean stop(Bundle bundle) throws InterruptedException {
        try {
            runner.stop(bundle, timeout);
            return true;
        } catch (BlockedException e) {
            LOG.error(
                    "Abandoned bundle {} {}: {}",
                    bundle.getSymbolicName(),
                    bundle.getVersion(),
                    e.getMessage(),
                    e);
            return false;
        }
    }
}
