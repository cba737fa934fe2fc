package io.patchbay.bench.load;

import io.patchbay.bench.net.EventLoop;
import io.patchbay.bench.net.Target;

import java.util.function.BooleanSupplier;

/** The shared state of a load run. Not thread-safe. */
final class LoadRun {
    private static final long DRAIN_NANOS = 1_000_000_000L;
    private static final long ROUTE_PROPAGATION_NANOS = 1_000_000_000L;

    private final LoadOptions options;
    private final Target target;
    private final Target receiverTarget;
    private final EventLoop loop;
    private final Report report;
    private final RouterProcess router;
    private final Measurement measurement;
    private final ErrorCounter errors = new ErrorCounter();

    LoadRun(
            LoadOptions options,
            Target target,
            Target receiverTarget,
            EventLoop loop,
            Report report,
            RouterProcess router) {
        this.options = options;
        this.target = target;
        this.receiverTarget = receiverTarget;
        this.loop = loop;
        this.report = report;
        this.router = router;
        measurement = new Measurement(router);
    }

    LoadOptions options() {
        return options;
    }

    Target target() {
        return target;
    }

    /** Returns the target to which callees and subscribers connect. */
    Target receiverTarget() {
        return receiverTarget;
    }

    /**
     * Waits a fixed time for registrations and subscriptions to propagate, if the run uses two
     * nodes.
     */
    void awaitRoutePropagation() {
        if (!receiverTarget.equals(target)) {
            loop.runUntil(() -> false, ROUTE_PROPAGATION_NANOS);
        }
    }

    EventLoop loop() {
        return loop;
    }

    Report report() {
        return report;
    }

    RouterProcess router() {
        return router;
    }

    Measurement measurement() {
        return measurement;
    }

    ErrorCounter errors() {
        return errors;
    }

    /** Returns how long to wait for responses after the last request. */
    long drainNanos() {
        return DRAIN_NANOS;
    }

    /**
     * Runs the event loop until {@code done} is true, and aborts the run on an error or timeout.
     *
     * @param step the name of the setup step, for error messages
     */
    void await(String step, BooleanSupplier done) {
        boolean inTime =
                loop.runUntil(
                        () -> done.getAsBoolean() || errors.count() > 0, options.connectNanos());
        if (errors.count() > 0) {
            throw new LoadRunException(step + ": " + errors.first());
        }
        if (!inTime) {
            throw new LoadRunException(step + ": timed out waiting for a response");
        }
    }
}
