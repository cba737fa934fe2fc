package io.patchbay.store;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.StoreException;
import io.patchbay.store.file.Databases;
import io.patchbay.support.health.NodeHealth;
import io.patchbay.support.health.ProblemKind;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

class FailingDiskTest {
    @TempDir Path base;

    private Path directory;
    private DurableStore store;

    /** Fails the next commit, and hides the directory so that the store cannot recover yet. */
    @BeforeEach
    void open() throws Exception {
        directory = base.resolve("store");
        store = DurableStore.open(DurableStoreTest.settings(directory));
        put("kept").toCompletableFuture().join();
        store.backup(base.resolve("backup")).toCompletableFuture().join();
        Databases.fillDisk(store.database());
        Files.move(directory, base.resolve("hidden"));
    }

    private void repairDisk() throws IOException {
        Files.move(base.resolve("hidden"), directory);
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void rejectsWritesButServesReadsAfterDiskFailure() {
        assertStopped(put("lost"));
        assertStopped(put("later"));
        assertStopped(store.restore(base.resolve("backup")));

        assertThat(store.failure().orElseThrow()).hasMessageContaining("cannot be written");
        assertThat(NodeHealth.problems())
                .anyMatch(
                        problem ->
                                problem.kind() == ProblemKind.STORE_UNWRITABLE
                                        && problem.message().contains("disk is full"));
        assertThat(store.map("m").get("kept")).isPresent();
        assertThat(store.map("m").get("lost")).isEmpty();
        assertThat(store.queuedBytes()).isZero();
    }

    @Test
    void preservesAcknowledgedWritesAfterRestart() throws IOException {
        assertStopped(put("lost"));
        store.close();
        repairDisk();

        try (var reopened = DurableStore.open(DurableStoreTest.settings(directory))) {
            assertThat(reopened.damage()).isEmpty();
            assertThat(reopened.map("m").get("kept")).isPresent();
            put(reopened, "next").toCompletableFuture().join();
            assertThat(reopened.map("m").get("next")).isPresent();
        }
    }

    @Test
    void recoversWithRetainedChangesOnceDiskIsWritable() throws IOException {
        String incarnation = store.incarnation();
        assertStopped(put("lost"));
        store.commitOrRetain(
                        List.of(Change.remove("m", "kept"), Change.put("m", "remote", new byte[1])))
                .toCompletableFuture()
                .join();
        assertThat(store.map("m").get("kept")).isEmpty();

        repairDisk();
        await().until(() -> store.failure().isEmpty());
        put("next").toCompletableFuture().join();
        assertThat(NodeHealth.problems())
                .noneMatch(problem -> problem.message().contains(base.toString()));
        store.close();

        try (var reopened = DurableStore.open(DurableStoreTest.settings(directory))) {
            assertThat(reopened.damage()).isEmpty();
            var keys = new ArrayList<String>();
            reopened.map("m").forEach("", (key, value) -> keys.add(key));
            assertThat(keys).containsExactly("next", "remote");
            assertThat(reopened.incarnation()).isEqualTo(incarnation);
        }
    }

    @Test
    void rewritesAcknowledgedCommitsThatFilesHaveLost() throws IOException {
        // Without the log, the database file is still empty.
        assertRecoversFrom(Files.readAllBytes(base.resolve("hidden/store.db")));
    }

    @Test
    void replacesDatabaseThatFailureHasCorrupted() throws IOException {
        assertRecoversFrom(new byte[8192]);
    }

    private void assertRecoversFrom(byte[] databaseFile) throws IOException {
        String incarnation = store.incarnation();
        assertStopped(put("lost"));
        Path damaged = Files.createDirectory(base.resolve("damaged"));
        Files.write(damaged.resolve("store.db"), databaseFile);
        Files.move(damaged, directory);

        await().until(() -> store.failure().isEmpty());
        put("next").toCompletableFuture().join();
        store.close();

        try (var reopened = DurableStore.open(DurableStoreTest.settings(directory))) {
            assertThat(reopened.damage()).isEmpty();
            var keys = new ArrayList<String>();
            reopened.map("m").forEach("", (key, value) -> keys.add(key));
            assertThat(keys).containsExactly("kept", "next");
            assertThat(reopened.incarnation()).isEqualTo(incarnation);
        }
    }

    @Test
    void reportsDirectoryThatCannotBeCreated() throws IOException {
        Path file = Files.createFile(base.resolve("file"));

        assertThatThrownBy(() -> DurableStore.open(DurableStoreTest.settings(file.resolve("data"))))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(file.resolve("data").toString());
    }

    @Test
    void rejectsLockedStore() throws IOException {
        repairDisk();

        assertThatThrownBy(() -> DurableStore.open(DurableStoreTest.settings(directory)))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(directory.toString())
                .hasMessageContaining("in use");
    }

    private CompletionStage<Void> put(String key) {
        return put(store, key);
    }

    private static CompletionStage<Void> put(DurableStore store, String key) {
        byte[] value = new byte[10_000];
        return store.commit(List.of(Change.put("m", key, value)));
    }

    private static void assertStopped(CompletionStage<?> stage) {
        assertThatThrownBy(() -> stage.toCompletableFuture().join())
                .isInstanceOf(CompletionException.class)
                .cause()
                .isInstanceOfSatisfying(
                        StoreException.class,
                        failure ->
                                assertThat(failure.reason())
                                        .isEqualTo(StoreException.Reason.STOPPED));
    }
}
