package io.patchbay.spi.deploy;

import org.osgi.annotation.versioning.ConsumerType;

import java.util.List;
import java.util.Optional;

/**
 * An OSGi service of a bundle that uses plug-ins, which tells the deployer whether they still work
 * after an update. Thread-safe; its methods return in bounded time.
 */
@ConsumerType
@FunctionalInterface
public interface UpdateCheck {
    /** Records what works now. Called before the current version of any bundle is stopped. */
    Baseline beforeUpdate();

    /** What worked before an update. It holds no resources. */
    @ConsumerType
    @FunctionalInterface
    interface Baseline {
        /**
         * Describes something that does not work again yet. The deployer polls this after the new
         * version has started, and rolls the update back unless it becomes empty in time.
         */
        Optional<String> regression();

        /** Returns a baseline that reports the first regression of the given ones. */
        static Baseline allOf(List<Baseline> baselines) {
            return () -> baselines.stream().flatMap(each -> each.regression().stream()).findFirst();
        }
    }
}
