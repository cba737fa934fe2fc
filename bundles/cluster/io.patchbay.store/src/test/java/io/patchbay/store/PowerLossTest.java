package io.patchbay.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.spi.store.Change;
import io.patchbay.store.file.Databases;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/** Opens the files as a power loss can leave them. */
class PowerLossTest {
    private static final int SECTOR = 512;

    @TempDir Path directory;

    @Test
    void syncsLogAtEveryCommit() throws Exception {
        DurableStore.open(DurableStoreTest.settings(directory.resolve("store"))).close();

        try (var store = DurableStore.open(DurableStoreTest.settings(directory.resolve("store")))) {
            assertThat(Databases.pragma(store.database(), "journal_mode")).isEqualTo("wal");
            assertThat(Databases.pragma(store.database(), "synchronous")).isEqualTo("2");
        }
    }

    @Test
    void discardsTornCommitAndKeepsEarlierOnes() throws IOException {
        Path original = directory.resolve("original");
        int synced;
        byte[] database;
        byte[] log;
        byte[] mark;
        try (var store = DurableStore.open(DurableStoreTest.settings(original))) {
            commit(store, "kept");
            synced = (int) Files.size(original.resolve("store.db-wal"));
            mark = Files.readAllBytes(original.resolve("committed"));
            commit(store, "torn1", "torn2");
            database = Files.readAllBytes(original.resolve("store.db"));
            log = Files.readAllBytes(original.resolve("store.db-wal"));
        }
        var random = new Random(1);
        for (int round = 0; round < 10; round++) {
            byte[] torn = log.clone();
            int sector = random.nextInt(synced, log.length - SECTOR);
            Arrays.fill(torn, sector, sector + SECTOR, (byte) 0x55);
            Path copy = Files.createDirectory(directory.resolve("copy" + round));
            Files.write(copy.resolve("committed"), mark);
            Files.write(copy.resolve("store.db"), database);
            Files.write(copy.resolve("store.db-wal"), torn);

            try (var store = DurableStore.open(DurableStoreTest.settings(copy))) {
                var keys = new ArrayList<String>();
                store.map("m").forEach("", (key, value) -> keys.add(key));
                assertThat(store.damage()).isEmpty();
                assertThat(keys).containsExactly("kept");
            }
        }
    }

    @Test
    void recreatesStoreAfterInterruptedCreation() throws IOException {
        Files.createFile(Files.createDirectory(directory.resolve("store")).resolve("store.lock"));
        Files.write(directory.resolve("store/new.db"), new byte[5000]);

        try (var store = DurableStore.open(DurableStoreTest.settings(directory.resolve("store")))) {
            assertThat(store.damage()).isEmpty();
            assertThat(store.recordCount()).isZero();
        }
    }

    private static void commit(DurableStore store, String... keys) {
        List<Change> changes =
                Arrays.stream(keys).map(key -> Change.put("m", key, new byte[5000])).toList();
        store.commit(changes).toCompletableFuture().join();
    }
}
