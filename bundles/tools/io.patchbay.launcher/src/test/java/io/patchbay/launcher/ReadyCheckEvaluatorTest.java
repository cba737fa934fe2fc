package io.patchbay.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.health.ReadyCheck;

import org.apache.felix.framework.FrameworkFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.launch.Framework;

import java.nio.file.Path;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

class ReadyCheckEvaluatorTest {
    @TempDir Path cache;

    private Framework framework;
    private BundleContext system;

    @BeforeEach
    void start() throws Exception {
        framework =
                new FrameworkFactory()
                        .newFramework(Map.of(Constants.FRAMEWORK_STORAGE, cache.toString()));
        framework.start();
        system = framework.getBundleContext();
    }

    @AfterEach
    void stop() throws Exception {
        framework.stop();
        framework.waitForStop(0);
    }

    @Test
    void isReadyWhenAllChecksPass() {
        var pendingReason =
                new AtomicReference<Optional<String>>(Optional.of("the store is loading"));
        register(pendingReason::get);
        register(Optional::empty);
        var readiness = new ReadyCheckEvaluator(system);
        assertThat(readiness.unmetCondition()).containsExactly("the store is loading");

        pendingReason.set(Optional.empty());

        assertThat(readiness.unmetCondition()).isEmpty();
    }

    @Test
    void includesChecksRegisteredLaterAndListsEachReasonOnce() {
        var readiness = new ReadyCheckEvaluator(system);
        assertThat(readiness.unmetCondition()).isEmpty();

        register(() -> Optional.of("b"));
        register(() -> Optional.of("a"));
        register(() -> Optional.of("b"));

        assertThat(readiness.unmetCondition()).containsExactly("a", "b");
    }

    /**
     * A service's dependents may become ready while its registration event is still being
     * delivered.
     */
    @Test
    void includesCheckDuringItsRegistrationEvent() {
        var seen = new AtomicReference<List<String>>();
        var readiness = new ReadyCheckEvaluator(system);
        system.addServiceListener(event -> seen.set(readiness.unmetCondition()));

        register(() -> Optional.of("the administrator is not there yet"));

        assertThat(seen.get()).containsExactly("the administrator is not there yet");
    }

    @Test
    void includesCheckRegisteredDuringEvaluation() {
        register(
                () -> {
                    register(() -> Optional.of("late"));
                    return Optional.empty();
                });

        assertThat(new ReadyCheckEvaluator(system).unmetCondition()).containsExactly("late");
    }

    @Test
    void isNotReadyWhenCheckThrows() {
        register(
                () -> {
                    throw new IllegalStateException("lost");
                });
        var readiness = new ReadyCheckEvaluator(system);
        assertThat(readiness.unmetCondition())
                .singleElement()
                .asString()
                .contains("ReadyCheckEvaluatorTest", "readiness check failed", "lost");
    }

    private void register(ReadyCheck check) {
        system.registerService(ReadyCheck.class, check, new Hashtable<>());
    }
}
