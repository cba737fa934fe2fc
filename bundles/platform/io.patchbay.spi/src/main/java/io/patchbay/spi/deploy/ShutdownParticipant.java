package io.patchbay.spi.deploy;

import org.osgi.annotation.versioning.ConsumerType;

import java.util.function.Consumer;

/**
 * An OSGi service that takes part in the shutdown of the router, while all bundles are still
 * active. The launcher calls each phase on all participants concurrently. A method may block until
 * its work is done; the launcher stops waiting when the shutdown timeout has passed.
 *
 * <p>It extends {@link Consumer} because the launcher runs outside the OSGi framework and cannot
 * load bundle types.
 */
@ConsumerType
public interface ShutdownParticipant extends Consumer<String> {

    /**
     * Stops feeding messages into the router. This is the first phase, so that the last messages
     * still reach sessions and other nodes.
     */
    default void stopSources() {}

    /** Rejects new work, waits for the work in flight and closes the sessions. */
    default void drain() {}

    /** Runs the phase that is named like its method. */
    @Override
    default void accept(String phase) {
        switch (phase) {
            case "stopSources" -> stopSources();
            case "drain" -> drain();
            default -> throw new IllegalArgumentException("unknown shutdown phase " + phase);
        }
    }
}
