package io.patchbay.spi.deploy;

import org.osgi.annotation.versioning.ConsumerType;

import java.util.List;
import java.util.Optional;

/**
 * An OSGi service of a bundle that uses plug-ins, which tells the deployer whether they still work
 * after an update. Thread-safe; its methods return in bounded time.
 */
@ConsumerType
public interface UpdateCheck {
    /** Records what works now. Called before the current version of any bundle is stopped. */
    Baseline beforeUpdate();

    /**
     * Returns what does not work now, or empty while the configuration is still being loaded. The
     * deployer polls this at startup, when there is no baseline.
     */
    Optional<List<Failure>> failures();

    /**
     * A use of a plug-in that does not work.
     *
     * @param bundle the symbolic name of the plug-in, or an empty string if it is missing
     * @param message a description for operators, without secrets
     */
    record Failure(Kind kind, String bundle, String message) {
        /** What is known about the cause. */
        public enum Kind {
            /** The first attempt has begun only recently. */
            PENDING,
            /** The cause may be the plug-in or the remote system. */
            UNAVAILABLE,
            /** The plug-in has thrown an error that no remote system can cause. */
            DEFECTIVE,
            /** No bundle provides the plug-in. */
            MISSING
        }
    }

    /** What worked before an update. It holds no resources. */
    @ConsumerType
    @FunctionalInterface
    interface Baseline {
        /**
         * Describes something that does not work again yet. The deployer polls this after the new
         * version has started, and rolls the update back unless it becomes empty in time.
         */
        Optional<String> regression();

        /**
         * Returns false while a regression could still appear soon, because the new version has not
         * been used yet. The deployer then keeps polling, but accepts the update at its timeout.
         */
        default boolean isConclusive() {
            return true;
        }

        /** Returns a baseline that reports the first regression of the given ones. */
        static Baseline allOf(List<Baseline> baselines) {
            return new Baseline() {
                @Override
                public Optional<String> regression() {
                    return baselines.stream()
                            .flatMap(each -> each.regression().stream())
                            .findFirst();
                }

                @Override
                public boolean isConclusive() {
                    return baselines.stream().allMatch(Baseline::isConclusive);
                }
            };
        }
    }
}
