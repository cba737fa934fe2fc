package io.patchbay.deployer.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.support.disk.DataOwner;
import io.patchbay.support.disk.Disk;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/** Tests which jar runs, and what a rollback and a restart restore. */
class BundleRepositoryTest {
    private static final String NAME = "acme.plugin";
    private static final byte[] GARBAGE = {1, 2, 3};

    @TempDir Path base;
    private final List<String> invalidFiles = new ArrayList<>();
    private BundleRepository repository;
    private BundleJar running;
    private int builds;
    private long clockMillis;

    @BeforeEach
    void createRepository() throws IOException {
        Files.createDirectories(base.resolve("deploy"));
        repository = new BundleRepository(base, name -> Optional.of(base.resolve("connector.jar")));
    }

    /** Returns a jar whose content differs from that of all others. */
    private byte[] jar(String version) throws IOException {
        var manifest = new Manifest();
        manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
        manifest.getMainAttributes().putValue("Bundle-SymbolicName", NAME);
        manifest.getMainAttributes().putValue("Bundle-Version", version);
        manifest.getMainAttributes().putValue("Build", Integer.toString(++builds));
        manifest.getMainAttributes().putValue("Import-Package", "io.patchbay.api.bridge");
        var bytes = new ByteArrayOutputStream();
        new JarOutputStream(bytes, manifest).close();
        return bytes.toByteArray();
    }

    private void write(String file, byte[] content) throws IOException {
        Path path = Files.write(base.resolve("deploy").resolve(file), content);
        clockMillis += 10_000;
        Files.setLastModifiedTime(path, FileTime.fromMillis(clockMillis));
    }

    private void scan() throws IOException {
        repository.scan(null, (file, reason) -> invalidFiles.add(file));
    }

    private void deploy(String file, byte[] content) throws IOException {
        write(file, content);
        scan();
    }

    private void ship(String version) throws Exception {
        Path path = Files.write(base.resolve("shipped.jar"), jar(version));
        repository.setShipped(List.of(BundleJar.shipped(path)));
    }

    /** Does what the deployer does after the selected jar has started. */
    private void start() {
        repository.started(selected(), running);
        running = selected();
        repository.save(List.of(running));
    }

    private void run(String file, String version) throws IOException {
        deploy(file, jar(version));
        start();
    }

    private void restart() throws IOException {
        repository.save(List.of());
        repository = new BundleRepository(base, name -> Optional.of(base.resolve("connector.jar")));
        scan();
    }

    private BundleJar selected() {
        return repository.selected().get(NAME);
    }

    private void assertSelected(String version, String source) {
        assertThat(selected()).hasToString("%s %s (%s)".formatted(NAME, version, source));
    }

    private String[] deployedFiles() {
        return base.resolve("deploy").toFile().list();
    }

    @Test
    void addedJarAwaitsScanUnlessItIsDeleted() throws Exception {
        repository.add(jar("1.0.0"), name -> {});
        assertThat(repository.awaitsScan(NAME)).isTrue();
        assertThat(repository.awaitsScan("acme.other")).isFalse();
        scan();
        assertThat(repository.awaitsScan(NAME)).isFalse();

        BundleJar added = repository.add(jar("2.0.0"), name -> {});
        Files.delete(base.resolve("deploy").resolve(added.file()));
        assertThat(repository.awaitsScan(NAME)).isFalse();
    }

    @Test
    void selectsHighestVersionAndThenNewestFile() throws Exception {
        deploy("b.jar", jar("1.10"));
        deploy("c.jar", jar("1.9"));
        assertSelected("1.10.0", "deploy/b.jar");

        deploy("a.jar", jar("1.10"));
        assertSelected("1.10.0", "deploy/a.jar");
    }

    @ParameterizedTest
    @CsvSource({"1, 2.0.0, feature", "2, 2.0.0, deploy/a.jar", "3, 3.0.0, deploy/a.jar"})
    void deployedJarReplacesFeatureUnlessOlder(String deployed, String version, String source)
            throws Exception {
        ship("2");
        deploy("a.jar", jar(deployed));

        assertSelected(version, source);
    }

    @Test
    void ignoresHiddenFilesAndInvalidFilesThatAreStillBeingWritten() throws Exception {
        write(".hidden.jar", jar("1"));
        write("a.jar", GARBAGE);
        write("b.jar", GARBAGE);

        repository.scan(Set.of("b.jar"), (file, reason) -> invalidFiles.add(file));

        assertThat(repository.jars()).isEmpty();
        assertThat(invalidFiles).containsExactly("b.jar");
    }

    @Test
    void lastGoodContentStandsInForInvalidFileAcrossRestart() throws Exception {
        run("a.jar", "1");

        deploy("a.jar", GARBAGE);
        assertSelected("1.0.0", "deploy/a.jar");
        assertThat(repository.invalidFiles()).containsOnlyKeys("a.jar");

        restart();
        assertSelected("1.0.0", "deploy/a.jar");
    }

    @Test
    void jarThatNeverStartedDoesNotStandIn() throws Exception {
        deploy("a.jar", jar("1"));
        deploy("a.jar", GARBAGE);

        assertThat(selected()).isNull();
    }

    @ParameterizedTest
    @CsvSource({"true, 2.0.0", "false, 1.0.0"})
    void retriesOnlyRetryableRejectionBeforeRestart(boolean isRetryable, String version)
            throws Exception {
        run("a.jar", "1");
        deploy("a.jar", jar("2"));
        repository.reject(selected(), "it failed", isRetryable);
        assertSelected("1.0.0", "deploy/a.jar");

        repository.retryRejected();
        assertSelected(version, "deploy/a.jar");

        restart();
        assertSelected("2.0.0", "deploy/a.jar");
    }

    @Test
    void quarantineSurvivesRestartUntilFileIsCopiedAgain() throws Exception {
        byte[] update = jar("2");
        run("a.jar", "1");
        deploy("a.jar", update);
        repository.quarantine(selected(), "it hangs");

        restart();
        assertSelected("1.0.0", "deploy/a.jar");

        deploy("a.jar", update);
        assertSelected("2.0.0", "deploy/a.jar");
    }

    @Test
    void rollbackRestoresOverwrittenFileAfterRestart() throws Exception {
        run("a.jar", "1");
        run("a.jar", "2");
        restart();

        assertThat(repository.rollBack(NAME)).isPresent();

        scan();
        assertThat(deployedFiles()).containsExactly(NAME + "-1.0.0.jar");
        assertSelected("1.0.0", "deploy/" + NAME + "-1.0.0.jar");
    }

    @ParameterizedTest
    @CsvSource({"2", "3"})
    void rollbackDeletesOnlyJarsThatCouldSupersedePreviousVersion(String update) throws Exception {
        run("oldest.jar", "1");
        run("previous.jar", "2");
        run("update.jar", update);

        repository.rollBack(NAME);

        assertThat(deployedFiles()).containsExactlyInAnyOrder("oldest.jar", "previous.jar");
    }

    @Test
    void rollbackReturnsToJarOfFeature() throws Exception {
        ship("1");
        start();
        run("a.jar", "2");

        repository.rollBack(NAME);

        scan();
        assertSelected("1.0.0", "feature");
    }

    @Test
    void refusesRollbackWithoutPreviousVersionOrBelowFeature() throws Exception {
        run("a.jar", "1");
        assertThat(repository.rollBack(NAME)).isEmpty();

        run("b.jar", "3");
        ship("2");
        assertThat(repository.rollBack(NAME)).isEmpty();
        assertThat(deployedFiles()).containsExactlyInAnyOrder("a.jar", "b.jar");
    }

    @Test
    void keepsCopiesOfOnlyRunningAndPreviousVersion() throws Exception {
        for (String version : List.of("1", "2", "3")) {
            run("a.jar", version);
        }

        assertThat(BundleRepository.list(base.resolve("data/bundles"))).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a.jar", "b.jar"})
    void discardsRejectedUpdateAndKeepsWorkingVersion(String file) throws Exception {
        deploy("a.jar", jar("2"));
        start();
        deploy(file, jar("3"));
        repository.quarantine(selected(), "broken");

        assertThat(repository.discardRejectedUpdates(NAME)).isPresent();
        scan();

        assertThat(deployedFiles()).containsExactly("a.jar");
        assertThat(repository.jars()).singleElement().matches(running::hasContentOf);
        assertThat(repository.discardRejectedUpdates(NAME)).isEmpty();
    }

    @Test
    void addsOnlyValidJarsAndRemovesAllJarsOfBundle() throws Exception {
        assertThatThrownBy(() -> repository.add(GARBAGE, name -> {}))
                .isInstanceOf(InvalidBundleException.class);
        repository.add(jar("1"), name -> {});
        deploy("a.jar", jar("2"));
        assertThat(deployedFiles()).containsExactlyInAnyOrder(NAME + "-1.0.0.jar", "a.jar");

        assertThat(repository.remove("../deploy/a.jar")).isFalse();
        assertThat(repository.remove(NAME)).isTrue();
        assertThat(deployedFiles()).isEmpty();
    }

    @Test
    void canFallBackToOverwrittenJarButNotToDeletedOne() throws Exception {
        run("a.jar", "1");
        deploy("a.jar", jar("2"));
        assertThat(repository.canFallBackTo(running)).isTrue();

        deploy("b.jar", jar("2"));
        Files.delete(base.resolve("deploy/a.jar"));
        scan();
        assertThat(repository.canFallBackTo(running)).isFalse();
    }

    @Test
    void startsPreviousVersionOfPostponedLibraryFirstAfterRestart() throws Exception {
        run("a.jar", "1");
        deploy("a.jar", jar("2"));
        repository.postpone(selected(), "a dependent needs version 1");

        restart();
        repository.retryRejected();
        assertSelected("1.0.0", "deploy/a.jar");

        assertThat(repository.retryPostponed()).isTrue();
        assertThat(repository.retryPostponed()).isFalse();
        start();
        restart();
        assertSelected("2.0.0", "deploy/a.jar");
    }

    @Test
    void newerJarOfReleaseReplacesCopyEvenWithoutItsFeature() throws Exception {
        Files.write(base.resolve("connector.jar"), jar("2"));
        deploy("a.jar", jar("1"));
        assertSelected("2.0.0", "feature");

        deploy("a.jar", jar("2"));
        assertSelected("2.0.0", "deploy/a.jar");

        repository.remove(NAME);
        scan();
        assertThat(repository.selected()).isEmpty();
    }

    @Test
    void doesNotFallBackToCorruptCopy() throws Exception {
        run("a.jar", "1");
        Files.write(running.path(), jar("1"));
        write("a.jar", GARBAGE);

        restart();

        assertThat(repository.selected()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a.jar", "renamed.jar"})
    void keepsFallbackOfConnectorReplacedWhileStoppedUntilItIsVerified(String file)
            throws Exception {
        run("a.jar", "1");
        Files.delete(base.resolve("deploy/a.jar"));
        write(file, jar("2"));
        for (int i = 0; i < 2; i++) {
            restart();
            running = null;
            assertThat(repository.markNewConnectors()).containsExactly(NAME);
            start();
        }
        repository.demote(running);
        assertSelected("1.0.0", "deploy/" + file);
        repository.demote(null);

        repository.verified(List.of(running));

        restart();
        assertThat(repository.markNewConnectors()).isEmpty();
        assertThat(repository.rollBack(NAME).orElseThrow().version()).hasToString("1.0.0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"update", "rebuild", "rollback", "removal"})
    void restoresFilesAndRollbackTargetAfterEachKindOfChange(String change) throws Exception {
        run(NAME + "-2.0.0.jar", "1");
        run(NAME + "-2.0.0.jar", "2");
        BundleJar before = running;
        BundleRepository.Snapshot snapshot = repository.snapshot(NAME);
        switch (change) {
            case "update" -> repository.add(jar("3"), name -> {});
            case "rebuild" -> repository.add(jar("2"), name -> {});
            case "rollback" -> repository.rollBack(NAME);
            default -> repository.remove(NAME);
        }
        scan();
        assertThat(selected()).isNotEqualTo(before);
        repository.selected().values().forEach(jar -> repository.started(jar, before));
        repository.save(List.of(before, snapshot.previous()));

        repository.restore(snapshot);

        scan();
        assertThat(repository.jars()).containsExactly(before);
        assertThat(repository.rollbackTarget(NAME).orElseThrow().version()).hasToString("1.0.0");
    }

    @Test
    void keepsRunningVersionIfRollbackFails() throws Exception {
        run("a.jar", "1");
        run("b.jar", "2");
        repository.rollBack(NAME);
        scan();
        BundleJar failed = selected();

        repository.quarantine(failed, "it failed");
        repository.keepRunning(running, failed);

        assertSelected("2.0.0", "deploy/a.jar");
    }

    @Test
    void refusesUploadUntilDiskHasRoom() throws Exception {
        var other = new DataOwner(DataOwner.Kind.QUEUE, "other", "filler");
        try (Disk disk = Disk.open(base)) {
            // The credit allows a reservation beyond the size of any disk.
            Disk.Lease credit = disk.tryReserve(other, -(1L << 56), Disk.Purpose.DRAIN);
            Disk.Lease full = disk.tryReserve(other, 1L << 55, Disk.Purpose.DRAIN);
            credit.close();
            try (full) {
                assertThatThrownBy(() -> repository.add(jar("1.0.0"), name -> {}))
                        .hasMessageContaining("no space");
            }
            assertThat(base.resolve("deploy")).isEmptyDirectory();
            repository.add(jar("1.0.0"), name -> {});
        }
    }
}
