package io.patchbay.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.CorruptRecordException;
import io.patchbay.store.file.CorruptStoreException;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Tests that file corruption never yields a wrong or stale value. For more rounds, pass {@code
 * -Ddamage.rounds=1000} as shown in {@link KillTest}.
 */
class CorruptionTest {
    private static final int ROUNDS = Integer.getInteger("damage.rounds", 25);
    private static final int RECORDS = 400;
    private static final int COMMITS = 40;
    private static final int PAGE = 4096;

    @TempDir Path directory;

    private final Map<String, String> written = new HashMap<>();
    private final Random random = new Random(1);
    private byte[] original = new byte[0];
    private byte[] manifest = new byte[0];
    private Path file = Path.of("");

    @BeforeEach
    void writeStore() throws IOException {
        try (var store = open()) {
            for (int round = 0; round < COMMITS; round++) {
                var changes = new ArrayList<Change>();
                for (int i = 0; i < RECORDS / 10; i++) {
                    String key = "key" + random.nextInt(RECORDS);
                    String value = round + " of " + key + " " + "x".repeat(random.nextInt(200));
                    changes.add(change(key, value));
                }
                store.commit(changes).toCompletableFuture().join();
            }
        }
        file = file();
        original = Files.readAllBytes(file);
        manifest = Files.readAllBytes(directory.resolve("store.mark"));
    }

    @Test
    void neverReturnsWrongValueAfterBitFlip() throws IOException {
        for (int i = 0; i < ROUNDS; i++) {
            byte[] corrupt = original.clone();
            corrupt[random.nextInt(corrupt.length)] ^= (byte) (1 << random.nextInt(8));
            assertNoSilentCorruption(corrupt);
        }
    }

    @Test
    void neverReturnsWrongValueAfterZeroedPage() throws IOException {
        for (int at = 0; at < original.length; at += PAGE * (1 + original.length / PAGE / ROUNDS)) {
            byte[] corrupt = original.clone();
            Arrays.fill(corrupt, at, Math.min(corrupt.length, at + PAGE), (byte) 0);
            assertNoSilentCorruption(corrupt);
        }
    }

    @Test
    void rejectsTruncatedFile() throws IOException {
        for (int i = 0; i < ROUNDS; i++) {
            int length =
                    i < ROUNDS / 2 ? original.length - 1 - i * 97 : random.nextInt(original.length);
            byte[] corrupt = Arrays.copyOf(original, Math.max(0, length));
            replaceDataFile(corrupt);

            assertThat(openError()).as("truncated to %d", length).contains("salvage");

            assertThat(file).hasBinaryContent(corrupt);
        }
    }

    @Test
    void rejectsRolledBackFile() throws IOException {
        try (var store = open()) {
            put(store, "key1", "newer");
        }
        Files.write(file, original);

        assertThat(openError()).contains("acknowledged commits are missing");
    }

    @Test
    void rejectsMissingDataFile() throws IOException {
        Files.delete(file);

        assertThat(openError()).contains("is missing");
    }

    @Test
    void rejectsMissingOrCorruptManifest() throws IOException {
        Path manifest = directory.resolve("store.mark");
        Files.write(manifest, new byte[600]);
        assertThat(openError()).contains("store.mark is corrupt");

        Files.delete(manifest);
        assertThat(openError()).contains("store.mark is missing");
    }

    @Test
    void reportsCorruptValueUntilOverwritten() throws IOException {
        corruptValue("key7");
        try (var store = open()) {
            assertThat(store.map("m").corruptKeys()).containsExactly("key7");
            assertThat(store.counters().quarantined.sum()).isEqualTo(1);
            assertThat(readValue(store, "key7")).isEqualTo("damaged");
        }
        try (var store = open()) {
            assertThat(readValue(store, "key7")).isEqualTo("damaged");
            assertThat(store.counters().quarantined.sum()).isZero();
            put(store, "key7", "new");
            assertThat(readValue(store, "key7")).isEqualTo("new");
        }
        try (var store = open()) {
            assertThat(store.map("m").corruptKeys()).isEmpty();
            assertThat(readValue(store, "key7")).isEqualTo("new");
        }
    }

    /** An invalid name in the list of maps would break callers that open every map. */
    @Test
    void hidesMapWithCorruptName() throws IOException {
        byte[] corrupt = original.clone();
        String text = new String(original, StandardCharsets.ISO_8859_1);
        String last = "m\0" + Collections.max(written.keySet());
        for (int at = text.indexOf(last); at >= 0; at = text.indexOf(last, at + 1)) {
            corrupt[at] = '}'; // flips one bit and still sorts last
        }
        replaceDataFile(corrupt);

        try (var store = open()) {
            assertThat(store.maps()).containsExactly("m");
            assertThat(store.corruptCount()).isEqualTo(1);
            var notified = new ArrayList<Change>();
            store.listen(notified::addAll);
            Path backup = directory.resolve("backup");
            store.backup(backup).toCompletableFuture().join();
            store.restore(backup).toCompletableFuture().join();

            assertThat(store.corruptCount()).isZero();
            store.validate(notified);
        }
    }

    @Test
    void salvagesReadableRecordsAndKeepsOldFile() throws IOException {
        byte[] corrupt = corruptSomeRecords();
        var out = new ByteArrayOutputStream();
        var tool = new StoreTool(new PrintStream(out), new PrintStream(out));

        assertThat(tool.run(List.of("check", directory.toString()))).isEqualTo(3);
        assertThat(tool.run(List.of("salvage", directory.toString()))).isZero();
        assertThat(tool.run(List.of("check", directory.toString()))).isZero();

        assertThat(file).hasBinaryContent(corrupt);
        try (var store = open()) {
            assertThat(store.map("m").size()).isPositive();
            written.keySet()
                    .forEach(
                            key ->
                                    assertThat(readValue(store, key))
                                            .isIn(written.get(key), "damaged", "nothing"));
        }
    }

    @Test
    void failsToSalvageUnreadableFile() throws IOException {
        replaceDataFile(new byte[original.length]);
        var out = new ByteArrayOutputStream();
        var tool = new StoreTool(new PrintStream(out), new PrintStream(out));

        assertThat(tool.run(List.of("salvage", directory.toString()))).isEqualTo(3);

        assertThat(out.toString(StandardCharsets.UTF_8)).contains("restore a backup");
        assertThat(openError()).contains("cannot be read");
    }

    /** Zeroes part of a page, so that only some records are unreadable. */
    private byte[] corruptSomeRecords() throws IOException {
        for (int at = 2 * PAGE; at < original.length; at += PAGE) {
            byte[] corrupt = original.clone();
            Arrays.fill(corrupt, at + PAGE / 2, at + PAGE - 512, (byte) 0);
            replaceDataFile(corrupt);
            if (openError().contains("cannot read the records from")) {
                return corrupt;
            }
        }
        throw new AssertionError("no page with records was corrupted");
    }

    private void assertNoSilentCorruption(byte[] corrupt) throws IOException {
        replaceDataFile(corrupt);
        try (var store = open()) {
            for (var entry : written.entrySet()) {
                String read = readValue(store, entry.getKey());
                if (!read.equals(entry.getValue())) {
                    assertThat(read).isIn("damaged", "nothing");
                    assertThat(store.corruptCount()).isPositive();
                }
            }
        } catch (CorruptStoreException failure) {
            assertThat(failure.problems()).isNotEmpty();
            assertThat(file).hasBinaryContent(corrupt);
        }
    }

    /** Resets the directory to the original manifest and the given data file. */
    private void replaceDataFile(byte[] corrupt) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            for (Path other : files.toList()) {
                Files.delete(other);
            }
        }
        Files.write(directory.resolve("store.mark"), manifest);
        Files.write(file, corrupt);
    }

    private void corruptValue(String key) throws IOException {
        byte[] corrupt = original.clone();
        String text = new String(original, StandardCharsets.ISO_8859_1);
        String value = written.get(key);
        for (int at = text.indexOf(value); at >= 0; at = text.indexOf(value, at + 1)) {
            corrupt[at] ^= 1;
        }
        replaceDataFile(corrupt);
    }

    private String openError() throws IOException {
        try (var store = open()) {
            return "opened with " + store.recordCount();
        } catch (CorruptStoreException failure) {
            return String.valueOf(failure.getMessage());
        }
    }

    private static String readValue(DurableStore store, String key) {
        try {
            return store.map("m")
                    .get(key)
                    .map(value -> new String(value, StandardCharsets.UTF_8))
                    .orElse("nothing");
        } catch (CorruptRecordException corrupt) {
            return "damaged";
        }
    }

    private void put(DurableStore store, String key, String value) {
        store.commit(List.of(change(key, value))).toCompletableFuture().join();
    }

    private Change change(String key, String value) {
        written.put(key, value);
        return Change.put("m", key, value.getBytes(StandardCharsets.UTF_8));
    }

    private DurableStore open() throws IOException {
        return DurableStore.open(DurableStoreTest.settings(directory));
    }

    private Path file() throws IOException {
        return dataFiles(directory).getFirst();
    }

    /** Returns the data files in a directory. */
    static List<Path> dataFiles(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(path -> path.toString().endsWith(".mv")).toList();
        }
    }
}
