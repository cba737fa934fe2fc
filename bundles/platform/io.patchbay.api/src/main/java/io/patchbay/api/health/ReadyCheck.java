package io.patchbay.api.health;

import org.osgi.annotation.versioning.ConsumerType;

import java.util.Optional;
import java.util.function.Supplier;

/**
 * A condition that must hold before the router is ready. Registered as an OSGi service; must be
 * thread-safe.
 *
 * <p>It extends {@link Supplier} because the launcher runs outside the OSGi framework and cannot
 * load bundle types.
 */
@ConsumerType
public interface ReadyCheck extends Supplier<Optional<String>> {
    /**
     * The service property, as {@code key=value}, of the checks that must pass before an event
     * published on this node reaches all its destinations. Inbound bridge mappings wait for these
     * checks at startup.
     */
    String ROUTING = "patchbay.ready=routing";

    /**
     * Returns a description of the unmet condition for operators, or empty when ready. Called from
     * any thread, including event loops; must not block.
     */
    Optional<String> unmetCondition();

    @Override
    default Optional<String> get() {
        return unmetCondition();
    }
}
