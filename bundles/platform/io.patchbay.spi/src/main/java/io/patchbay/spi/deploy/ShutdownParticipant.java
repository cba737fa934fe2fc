package io.patchbay.spi.deploy;

import org.osgi.annotation.versioning.ConsumerType;

import java.time.Duration;
import java.util.function.BiConsumer;

/**
 * An OSGi service that takes part in the shutdown of the router, while all bundles are still
 * active. The launcher calls each phase on all participants concurrently. A method may block until
 * its work is done; the launcher stops waiting shortly after the time that it passes, which is what
 * remains of {@code drain.timeout}.
 *
 * <p>It extends {@link BiConsumer} because the launcher runs outside the OSGi framework and cannot
 * load bundle types.
 */
@ConsumerType
public interface ShutdownParticipant extends BiConsumer<String, Duration> {

    /**
     * Stops feeding messages into the router. This is the first phase, so that the last messages
     * still reach sessions and other nodes.
     */
    default void stopSources() {}

    /** Rejects new work, waits for the work in flight and closes the sessions. */
    default void drain(Duration timeout) {}

    /** Waits until other nodes have the stored data, to which nothing is added any more. */
    default void handOver(Duration timeout) {}

    /** Runs the phase that is named like its method. */
    @Override
    default void accept(String phase, Duration timeout) {
        switch (phase) {
            case "stopSources" -> stopSources();
            case "drain" -> drain(timeout);
            case "handOver" -> handOver(timeout);
            default -> throw new IllegalArgumentException("unknown shutdown phase " + phase);
        }
    }
}
