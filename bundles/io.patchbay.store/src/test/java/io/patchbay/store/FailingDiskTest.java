package io.patchbay.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.StoreException;
import io.patchbay.store.file.LossyDisk;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

class FailingDiskTest {
    @TempDir Path directory;

    private DurableStore store;

    @BeforeEach
    void open() throws IOException {
        LossyDisk.reset(); // also registers the file system
        store = DurableStore.open(DurableStoreTest.settings(directory), LossyDisk.SCHEME);
        put("kept").toCompletableFuture().join();
        store.backup(directory.resolve("backup")).toCompletableFuture().join();
        LossyDisk.losePowerAfter(0);
    }

    @AfterEach
    void close() {
        store.close();
        LossyDisk.reset();
    }

    @Test
    void rejectsWritesButServesReadsAfterDiskFailure() {
        assertStopped(put("lost"));
        assertStopped(put("later"));
        assertStopped(store.restore(directory.resolve("backup")));

        assertThat(store.failure().orElseThrow())
                .hasMessageContaining("cannot be written: simulated power loss");
        assertThat(store.map("m").get("kept")).isPresent();
        assertThat(store.map("m").get("lost")).isEmpty();
        assertThat(store.queuedBytes()).isZero();
    }

    @Test
    void preservesAcknowledgedWritesAfterRestart() throws IOException {
        assertStopped(put("lost"));
        store.close();
        LossyDisk.recover(CorruptionTest.dataFiles(directory).getFirst(), new Random(1));

        try (var reopened = DurableStore.open(DurableStoreTest.settings(directory))) {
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

        LossyDisk.losePowerAfter(Integer.MAX_VALUE);
        await().atMost(Duration.ofSeconds(60)).until(() -> store.failure().isEmpty());
        put("next").toCompletableFuture().join();
        store.close();
        LossyDisk.flushAll();

        assertThat(CorruptionTest.dataFiles(directory)).hasSize(1);
        try (var reopened = DurableStore.open(DurableStoreTest.settings(directory))) {
            var keys = new ArrayList<String>();
            reopened.map("m").forEach("", (key, value) -> keys.add(key));
            assertThat(keys).containsExactly("next", "remote");
            assertThat(reopened.incarnation()).isEqualTo(incarnation);
        }
    }

    @Test
    void reportsDirectoryThatCannotBeCreated() throws IOException {
        Path file = Files.createFile(directory.resolve("file"));

        assertThatThrownBy(() -> DurableStore.open(DurableStoreTest.settings(file.resolve("data"))))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(file.resolve("data").toString());
    }

    @Test
    void rejectsLockedStore() {
        assertThatThrownBy(() -> DurableStore.open(DurableStoreTest.settings(directory)))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(directory.toString())
                .hasMessageContaining("in use");
    }

    private CompletionStage<Void> put(String key) {
        return put(store, key);
    }

    private static CompletionStage<Void> put(DurableStore store, String key) {
        byte[] value = "1".getBytes(StandardCharsets.UTF_8);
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
