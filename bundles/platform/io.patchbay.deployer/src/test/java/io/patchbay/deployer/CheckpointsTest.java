package io.patchbay.deployer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.deployer.Checkpoints.Jars;
import io.patchbay.deployer.repository.BundleJar;
import io.patchbay.deployer.repository.BundleRepository.Snapshot;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

class CheckpointsTest {
    @TempDir Path directory;
    private Checkpoints checkpoints;
    private String id;

    @BeforeEach
    void start() {
        checkpoints = new Checkpoints(directory.resolve("checkpoints.json"));
        id = checkpoints.create();
    }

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

    @Test
    void refusesRolloutThatAnotherHasOvertaken() {
        checkpoints.beforeChange(checkpoints.create(), jars("a"));

        assertThatThrownBy(() -> checkpoints.beforeChange(id, jars("a")))
                .hasMessage("bondy.error.invalid_value");
        assertThat(checkpoints.toRestore(id, Jars.class)).isEmpty();
    }

    @Test
    void keepsChangesAcrossUnusedCheckpointsAndRestart() throws Exception {
        var manifest = new Manifest();
        manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
        manifest.getMainAttributes().putValue("Bundle-SymbolicName", "a");
        Path path = directory.resolve("a.jar");
        new JarOutputStream(Files.newOutputStream(path), manifest).close();
        var snapshot =
                new Snapshot(
                        "a",
                        List.of(BundleJar.read(path, "a.jar", 5)),
                        List.of(),
                        BundleJar.shipped(path));
        Map<String, Checkpoints.State> states =
                Map.of(
                        id,
                        new Jars(snapshot, ""),
                        checkpoints.create(),
                        new Checkpoints.Features("kafka = true\n"));
        states.forEach(checkpoints::beforeChange);
        for (int i = 0; i < Checkpoints.CAPACITY; i++) {
            checkpoints.create();
        }
        checkpoints.beforeChange("", jars("b"));

        start();

        states.forEach(
                (key, state) ->
                        assertThat(checkpoints.toRestore(key, Checkpoints.State.class))
                                .hasValue(state));
    }

    private static void assertExpired(Runnable call) {
        assertThatThrownBy(call::run).hasMessage("bondy.error.not_found");
    }
}
