package io.patchbay.deployer;

import io.patchbay.api.health.ReadyCheck;
import io.patchbay.deployer.framework.RunningTimeout;
import io.patchbay.spi.deploy.UpdateCheck.Failure;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Keeps the node unready until the connectors that were deployed while it was stopped are verified.
 *
 * <p>A link that does not connect says nothing about its connector, because the broker may be down.
 * In that case the previous version runs briefly, and an ordinary update then decides. Without a
 * previous version, only a failure that no broker can cause counts. Thread-safe.
 */
final class StartupVerifier implements ReadyCheck {
    private static final Logger LOG = LoggerFactory.getLogger(StartupVerifier.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private final Bundles bundles;
    private final Set<String> names;
    private volatile Optional<String> unmetCondition;

    /** The deployer, as far as the verification needs it. Names are symbolic names. */
    interface Bundles {
        /**
         * Returns what does not work. An empty list means that everything works; no list means that
         * bundles are still starting or being deployed.
         */
        Optional<List<Failure>> failures();

        /** Blocks until the bundles have started or were rejected. */
        void awaitSettled(List<String> names) throws InterruptedException;

        /** Starts to replace a new connector with its previous version. */
        void beginComparison(String name);

        /** Starts the update back to the new connector. */
        void endComparison();

        /** Returns the jars of a bundle, with the running one first. */
        List<BundleStatus> status(String name);

        /** Returns whether a new connector runs and has a previous version. */
        boolean canCompare(String name);

        /** Records the running connectors as good. */
        void verified();
    }

    StartupVerifier(Bundles bundles, Set<String> names) {
        this.bundles = bundles;
        this.names = names;
        this.unmetCondition =
                names.isEmpty()
                        ? Optional.empty()
                        : Optional.of("new connectors are being verified");
    }

    @Override
    public Optional<String> unmetCondition() {
        return unmetCondition;
    }

    /** Blocks until the connectors are verified, which may take an operator to replace them. */
    void run(Duration timeout) throws InterruptedException {
        if (names.isEmpty()) {
            return;
        }
        awaitKnownFailures();
        for (String name : names) {
            if (linksWork(name)) {
                continue;
            }
            bundles.awaitSettled(List.of(name));
            // Giving up early on the new version costs only a comparison.
            if (bundles.canCompare(name) && !awaitLinks(name, timeout.dividedBy(4))) {
                compare(name, timeout.dividedBy(2));
            }
        }
        for (var defect = findDefect(); defect.isPresent(); defect = findDefect()) {
            unmetCondition = defect;
            Thread.sleep(POLL_INTERVAL);
        }
        bundles.verified();
        unmetCondition = Optional.empty();
    }

    private void compare(String name, Duration timeout) throws InterruptedException {
        LOG.info("Links do not connect with the new version of {}; testing the previous one", name);
        bundles.beginComparison(name);
        bundles.awaitSettled(List.of(name));
        awaitLinks(name, timeout);
        bundles.endComparison();
        bundles.awaitSettled(List.of(name));
    }

    private boolean awaitLinks(String name, Duration timeout) throws InterruptedException {
        var deadline = new RunningTimeout(timeout);
        while (!linksWork(name)) {
            if (deadline.hasExpired()) {
                return false;
            }
            Thread.sleep(POLL_INTERVAL);
        }
        return true;
    }

    private boolean linksWork(String name) {
        Predicate<Failure> isRelated =
                failure -> failure.kind() == Failure.Kind.MISSING || failure.bundle().equals(name);
        return bundles.failures().filter(all -> all.stream().noneMatch(isRelated)).isPresent();
    }

    /** Blocks until it is known what does not work, which may be nothing. */
    private List<Failure> awaitKnownFailures() throws InterruptedException {
        Optional<List<Failure>> failures;
        while ((failures = bundles.failures()).isEmpty()) {
            Thread.sleep(POLL_INTERVAL);
        }
        return failures.get();
    }

    private Optional<String> findDefect() throws InterruptedException {
        return awaitKnownFailures().stream()
                .flatMap(failure -> defect(failure).stream())
                .findFirst();
    }

    private Optional<String> defect(Failure failure) {
        return switch (failure.kind()) {
            case UNAVAILABLE -> Optional.empty();
            case PENDING, DEFECTIVE ->
                    names.contains(failure.bundle())
                            ? Optional.of(failure.message())
                            : Optional.empty();
            case MISSING ->
                    names.stream()
                            .flatMap(name -> bundles.status(name).stream().limit(1))
                            .filter(status -> status.state() != BundleStatus.State.ACTIVE)
                            .map(status -> status.describe() + "; " + failure.message())
                            .findFirst();
        };
    }
}
