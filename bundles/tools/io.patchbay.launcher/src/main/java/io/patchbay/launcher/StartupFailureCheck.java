package io.patchbay.launcher;

import org.osgi.framework.BundleContext;

import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Ends a start that cannot succeed, because a file is invalid or a socket cannot be bound. The
 * deployer provides these problems. Not thread-safe.
 */
final class StartupFailureCheck {
    /** Lets a component load a rejected file again after the last plug-in has started. */
    static final Duration GRACE_PERIOD = Duration.ofSeconds(3);

    private final Supplier<Optional<String>> failure;
    private final LongSupplier nanoClock;
    private Optional<String> lastFailure = Optional.empty();
    private long sinceNanos;

    StartupFailureCheck(Supplier<Optional<String>> failure, LongSupplier nanoClock) {
        this.failure = failure;
        this.nanoClock = nanoClock;
    }

    static StartupFailureCheck of(BundleContext system) {
        return new StartupFailureCheck(() -> queryDeployer(system), System::nanoTime);
    }

    /** Throws a {@link StartupException} if a failure has persisted for the grace period. */
    void run() {
        Optional<String> current = failure.get();
        if (current.isEmpty() || lastFailure.isEmpty()) {
            sinceNanos = nanoClock.getAsLong();
        } else if (nanoClock.getAsLong() - sinceNanos >= GRACE_PERIOD.toNanos()) {
            throw new StartupException(current.get());
        }
        lastFailure = current;
    }

    private static Optional<String> queryDeployer(BundleContext system) {
        return Services.get(system, Supplier.class, "(patchbay.startup=failure)")
                .flatMap(deployer -> (Optional<?>) deployer.get())
                .map(String::valueOf);
    }
}
