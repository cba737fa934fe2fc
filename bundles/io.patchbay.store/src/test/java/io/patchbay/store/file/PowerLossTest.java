package io.patchbay.store.file;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Random;

/** Tests that a power loss does not lose acknowledged commits, although freed space is reused. */
class PowerLossTest {
    private static final int ROUNDS = Integer.getInteger("power.rounds", 10);

    @TempDir Path directory;

    @BeforeEach
    @AfterEach
    void resetDisk() {
        LossyDisk.reset();
    }

    @Test
    void preservesAcknowledgedCommitsAfterPowerLoss() throws IOException {
        for (int seed = 0; seed < ROUNDS; seed++) {
            LossyDisk.reset();
            Path store = directory.resolve("store" + seed);
            var random = new Random(seed);
            var expected = new HashMap<String, String>();
            for (int crash = 0; crash < 4; crash++) {
                Map<String, String> withUnacknowledged =
                        writeUntilPowerIsLost(store, random, expected);
                LossyDisk.recover(currentDataFile(store), random);
                Map<String, String> actual = read(store);
                if (!actual.equals(expected)) {
                    assertThat(actual)
                            .as("seed %d, crash %d", seed, crash)
                            .isEqualTo(withUnacknowledged);
                }
                expected.clear();
                expected.putAll(actual);
            }
        }
    }

    /** Manifest updates are not synced, so a crash may leave the initial manifest. */
    @Test
    void recoversRecordsWithStaleManifest() throws IOException {
        StoreFiles opened = StoreFiles.open(directory, "", record -> {});
        opened.commit(put("alice", "1"));
        opened.commit(put("bob", "2"));
        opened.closeImmediately();
        ManifestFile.replace(
                directory,
                new ManifestFile.Position(
                        ManifestFile.read(directory).orElseThrow().fileNumber(), 0, false));

        assertThat(read(directory)).containsOnlyKeys("alice", "bob");
    }

    @Test
    void syncsManifestOfNewStore() throws IOException {
        StoreFiles opened = StoreFiles.open(directory, "", record -> {});

        // An unsynced update would be in only one of the two slots.
        byte[] manifest = Files.readAllBytes(directory.resolve(ManifestFile.FILE_NAME));
        opened.closeImmediately();
        for (int slot = 0; slot < 2; slot++) {
            byte[] oneSlotErased = manifest.clone();
            Arrays.fill(
                    oneSlotErased,
                    slot * 512,
                    Math.min(oneSlotErased.length, slot * 512 + 512),
                    (byte) 0);
            Files.write(directory.resolve(ManifestFile.FILE_NAME), oneSlotErased);
            assertThat(ManifestFile.read(directory).orElseThrow().sequence()).isEqualTo(1);
        }
    }

    @Test
    void recreatesStoreAfterInterruptedCreation() throws IOException {
        ManifestFile.replace(directory, new ManifestFile.Position(1, 0, false));
        Files.write(directory.resolve("store-%016x.mv".formatted(1)), new byte[5000]);

        assertThat(read(directory)).isEmpty();
    }

    @Test
    void rollsBackMultipleTornCommits() throws IOException {
        StoreFiles opened = StoreFiles.open(directory, "", record -> {});
        opened.commit(put("first", "whole"));
        ManifestFile.Position acknowledged = ManifestFile.read(directory).orElseThrow();
        opened.commit(put("second", "torn"));
        opened.commit(put("third", "torn"));
        opened.closeImmediately();
        ManifestFile.replace(directory, acknowledged);
        Path file = currentDataFile(directory);
        String text = Files.readString(file, StandardCharsets.ISO_8859_1);
        Files.writeString(file, text.replace("torn", "????"), StandardCharsets.ISO_8859_1);

        assertThat(read(directory)).containsOnlyKeys("first");
    }

    /** By default, MVStore auto-commits once enough uncommitted data has accumulated. */
    @Test
    void writesLargeCommitAsSingleChunk() throws IOException {
        try (StoreFiles opened = StoreFiles.open(directory, "", record -> {})) {
            long before = opened.ioStats().writes.sum();
            opened.commit(put("small", "1"));
            long small = opened.ioStats().writes.sum() - before;
            var changes = new LinkedHashMap<String, byte @Nullable []>();
            for (int i = 0; i < 40; i++) {
                changes.putAll(put("key" + i, "x".repeat(1 << 20)));
            }

            opened.commit(changes);

            assertThat(opened.ioStats().writes.sum() - before - small).isEqualTo(small);
        }
    }

    /** Simulates, for example, a disk without space for a second copy. */
    @Test
    void keepsCurrentFileWhenCompactionFails() throws IOException {
        var random = new Random(1);
        StoreFiles opened = StoreFiles.open(directory, LossyDisk.SCHEME, record -> {});
        opened.commit(put("before", "1"));
        int failures = 0;
        do {
            LossyDisk.losePowerAfter(failures++);
        } while (opened.compact().isPresent());
        LossyDisk.losePowerAfter(0);
        assertThat(opened.compact().orElseThrow()).contains("simulated power loss");
        LossyDisk.losePowerAfter(Integer.MAX_VALUE);

        opened.commit(put("after", "1"));

        assertThat(failures).isGreaterThan(3);
        opened.closeImmediately();
        try (var remaining = StoreDirectory.acquire(directory, "")) {
            assertThat(remaining.fileNumbers()).hasSize(1);
        }
        LossyDisk.recover(currentDataFile(directory), random);
        assertThat(read(directory)).containsOnlyKeys("before", "after");
    }

    private static Map<String, byte @Nullable []> put(String key, String value) {
        var record = StoredRecord.of("m", key, value.getBytes(StandardCharsets.UTF_8));
        var changes = new LinkedHashMap<String, byte @Nullable []>();
        changes.put(record.name(), record.content());
        return changes;
    }

    /** Returns the data file that the manifest refers to. */
    private static Path currentDataFile(Path store) throws IOException {
        long number = ManifestFile.read(store).orElseThrow().fileNumber();
        return store.resolve("store-%016x.mv".formatted(number));
    }

    /**
     * Commits until the power fails and returns the expected state if the last, unacknowledged
     * commit survives.
     */
    private static Map<String, String> writeUntilPowerIsLost(
            Path store, Random random, Map<String, String> acknowledged) throws IOException {
        Map<String, String> next = new HashMap<>(acknowledged);
        StoreFiles opened = StoreFiles.open(store, LossyDisk.SCHEME, record -> {});
        LossyDisk.losePowerAfter(random.nextInt(400));
        try {
            while (true) {
                var changes = new LinkedHashMap<String, byte @Nullable []>();
                next = new HashMap<>(acknowledged);
                change(random, changes, next);
                opened.commit(changes);
                acknowledged.clear();
                acknowledged.putAll(next);
                if (random.nextInt(40) == 0) {
                    opened.compact();
                }
            }
        } catch (IOException | RuntimeException powerLost) {
            opened.closeImmediately();
            return next;
        }
    }

    private static void change(
            Random random, Map<String, byte @Nullable []> changes, Map<String, String> model) {
        for (int i = random.nextInt(6); i >= 0; i--) {
            String key = "key" + random.nextInt(300);
            if (random.nextInt(4) == 0) {
                changes.put(StoredRecord.name("m", key), null);
                model.remove(key);
            } else {
                byte[] value = new byte[random.nextInt(400)];
                random.nextBytes(value);
                var record = StoredRecord.of("m", key, value);
                changes.put(record.name(), record.content());
                model.put(key, text(record));
            }
        }
    }

    private static Map<String, String> read(Path store) throws IOException {
        var actual = new HashMap<String, String>();
        StoreFiles.open(
                        store,
                        "",
                        record -> {
                            assertThat(record.isIntact()).isTrue();
                            actual.put(record.key(), text(record));
                        })
                .close();
        return actual;
    }

    private static String text(StoredRecord record) {
        return HexFormat.of().formatHex(record.value());
    }
}
