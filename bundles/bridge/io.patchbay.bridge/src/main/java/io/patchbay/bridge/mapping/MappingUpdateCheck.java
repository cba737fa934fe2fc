package io.patchbay.bridge.mapping;

import io.patchbay.spi.deploy.UpdateCheck.Baseline;
import io.patchbay.spi.deploy.UpdateCheck.Failure;
import io.patchbay.support.plugin.PluginException;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Judges a new connector by one mapping, because a link that connects may still be useless.
 * Thread-safe.
 */
public final class MappingUpdateCheck {
    /** How long a new connection is watched for its first use. */
    private static final long FIRST_USE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final RunningMapping mapping;
    private volatile Opening opening = new Opening(0, 0, 0);
    private volatile Attempt lastFailure = new Attempt(0, Failure.Kind.UNAVAILABLE);

    /** The counters when the sink or sources were first opened with a version of the link. */
    private record Opening(int version, long delivered, long discarded) {}

    private record Attempt(int version, Failure.Kind kind) {}

    MappingUpdateCheck(RunningMapping mapping) {
        this.mapping = mapping;
    }

    void onOpened() {
        int version = mapping.link.openedVersion();
        if (opening.version != version) {
            opening = new Opening(version, mapping.stats.delivered.sum(), discarded());
        }
    }

    void onFailure(Throwable failure) {
        boolean isDefect = failure.getCause() instanceof PluginException;
        lastFailure =
                new Attempt(
                        mapping.link.openedVersion(),
                        isDefect ? Failure.Kind.DEFECTIVE : Failure.Kind.UNAVAILABLE);
    }

    private long discarded() {
        return mapping.stats.failed.sum() + mapping.stats.droppedAtMostOnce.sum();
    }

    private boolean isOpen() {
        return mapping.link.isOpen() && opening.version == mapping.link.openedVersion();
    }

    private boolean isStopped() {
        return mapping.isClosed() || !mapping.spec().isActive();
    }

    private boolean hasDelivered() {
        return isOpen() && mapping.stats.delivered.sum() > opening.delivered;
    }

    /** Returns why the mapping has not opened its sink or sources, although its link is open. */
    public Optional<Failure> failure() {
        ConnectionSupervisor link = mapping.link;
        if (isStopped() || !link.isOpen() || isOpen()) {
            return Optional.empty();
        }
        Attempt attempt = lastFailure;
        boolean hasFailed = attempt.version == link.openedVersion();
        // A mapping may wait for the node to start, so it must not keep the node waiting in turn.
        return hasFailed || link.openNanos() < FIRST_USE_NANOS
                ? Optional.of(
                        new Failure(
                                hasFailed ? attempt.kind : Failure.Kind.PENDING,
                                link.bundleName(),
                                describe("does not open")))
                : Optional.empty();
    }

    /** Returns a check that the mapping works as well as now after its connector is replaced. */
    public Baseline beforeUpdate() {
        if (isStopped() || !isOpen()) {
            return Optional::empty;
        }
        boolean wasHealthy = mapping.currentError().isEmpty();
        // Whether an inbound record is delivered depends on the realm, not on the connector.
        boolean wasSending =
                wasHealthy && mapping.spec().match() != null && mapping.stats.isDelivering();
        boolean mustBeHealthy = wasSending || (wasHealthy && mapping.spec().match() == null);
        // While the node starts, no inbound mapping is healthy.
        boolean mustOpen =
                wasHealthy
                        || (!mapping.context.isRoutingReady().getAsBoolean()
                                && mapping.link.currentError().isEmpty());
        BooleanSupplier isReplaced = mapping.link.watchConnector();
        return new Baseline() {
            @Override
            public Optional<String> regression() {
                if (isSettled()) {
                    return Optional.empty();
                }
                boolean works =
                        isOpen()
                                && (!mustBeHealthy || mapping.currentError().isEmpty())
                                && !(wasSending && hasUndeliveredEvents());
                return works ? Optional.empty() : Optional.of(describe("no longer works"));
            }

            @Override
            public boolean isConclusive() {
                return isSettled()
                        || !wasSending
                        || (isOpen() && mapping.link.openNanos() >= FIRST_USE_NANOS);
            }

            private boolean isSettled() {
                return !mustOpen || !isReplaced.getAsBoolean() || isStopped() || hasDelivered();
            }
        };
    }

    private boolean hasUndeliveredEvents() {
        return mapping.queueDepth().size() > 0 || discarded() > opening.discarded;
    }

    private String describe(String symptom) {
        String error = mapping.currentOrRecentError();
        return "mapping %s %s: %s"
                .formatted(
                        mapping.spec().name(),
                        symptom,
                        error.isEmpty() ? "the connector has not answered" : error);
    }
}
