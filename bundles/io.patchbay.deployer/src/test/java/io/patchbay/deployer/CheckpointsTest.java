package io.patchbay.deployer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.deployer.Checkpoints.Jars;
import io.patchbay.deployer.repository.BundleRepository.Snapshot;

import org.junit.jupiter.api.Test;

import java.util.List;

class CheckpointsTest {
    private final Checkpoints checkpoints = new Checkpoints();
    private final String id = checkpoints.create();

    private static Jars jars(String name) {
        return new Jars(new Snapshot(name, List.of(), List.of(), null), "");
    }

    @Test
    void refusesChangeThatArrivesAfterRestore() {
        assertThat(checkpoints.toRestore(id, Jars.class)).isEmpty();

        assertExpired(() -> checkpoints.beforeChange(id, jars("a")));
    }

    @Test
    void doesNotUndoLaterChangeOfSameBundle() {
        checkpoints.beforeChange(id, jars("a"));
        checkpoints.beforeChange("", jars("b"));
        assertThat(checkpoints.toRestore(id, Jars.class)).hasValue(jars("a"));

        checkpoints.beforeChange("", jars("a"));

        assertExpired(() -> checkpoints.toRestore(id, Jars.class));
    }

    @Test
    void permissionForFeaturesDoesNotRestoreJars() {
        checkpoints.beforeChange(id, jars("a"));

        assertExpired(() -> checkpoints.toRestore(id, Checkpoints.Features.class));
    }

    @Test
    void discardsOldestCheckpoint() {
        for (int i = 0; i < Checkpoints.CAPACITY; i++) {
            checkpoints.create();
        }

        assertExpired(() -> checkpoints.toRestore(id, Jars.class));
    }

    private static void assertExpired(Runnable call) {
        assertThatThrownBy(call::run).hasMessage("bondy.error.not_found");
    }
}
