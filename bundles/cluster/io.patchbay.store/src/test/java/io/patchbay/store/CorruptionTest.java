package io.patchbay.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.CorruptRecordException;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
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
@Tag("slow")
class CorruptionTest {
    private static final int ROUNDS = Integer.getInteger("damage.rounds", 25);
    private static final int RECORDS = 400;
    private static final int COMMITS = 40;
    private static final int PAGE = 4096;

    private Path directory;

    private final Map<String, String> written = new HashMap<>();
    private final Random random = new Random(1);
    private byte[] original = new byte[0];
    private byte[] originalMark = new byte[0];
    private Path file = Path.of("");

    @BeforeEach
    void writeStore(@TempDir Path base) throws IOException {
        directory = Files.createDirectory(base.resolve("store"));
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
        file = directory.resolve("store.db");
        original = Files.readAllBytes(file);
        originalMark = Files.readAllBytes(directory.resolve("committed"));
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

    /** A disk can acknowledge a write and then lose it, which leaves a valid but old page. */
    @Test
    void rejectsStalePage() throws IOException {
        String previous = written.get("key7");
        try (var store = open()) {
            put(store, "key7", "?".repeat(previous.length()));
        }
        byte[] stale = Files.readAllBytes(file);
        int page = new String(original, StandardCharsets.ISO_8859_1).indexOf(previous) / PAGE;
        System.arraycopy(original, page * PAGE, stale, page * PAGE, PAGE);
        replaceDataFile(stale);

        assertThat(openError()).contains("does not have the records of its last commit");
    }

    @Test
    void rejectsMissingDataFile() throws IOException {
        Files.delete(file);

        assertThat(openError()).contains("is missing");
    }

    @Test
    void rejectsDirectoryWithOtherStoreFiles() throws IOException {
        Files.move(file, directory.resolve("store-0123456789abcdef.mv"));
        Files.delete(directory.resolve("store.lock"));

        assertThat(openError()).contains("cannot use store-0123456789abcdef.mv", "restore");
        assertThat(file).doesNotExist();
    }

    @Test
    void rejectsNewerFormat() throws IOException {
        byte[] newer = original.clone();
        newer[63]++; // the last byte of user_version in SQLite's header
        replaceDataFile(newer);

        assertThat(openError()).contains("unsupported store format 2");
    }

    @Test
    void salvageKeepsCorruptValueQuarantined() throws IOException {
        corruptValue("key7");
        var out = new PrintStream(new ByteArrayOutputStream());
        var tool = new StoreTool(out, out);

        assertThat(tool.run(List.of("check", directory.toString()))).isEqualTo(3);
        assertThat(tool.run(List.of("salvage", directory.toString()))).isZero();
        assertThat(tool.run(List.of("check", directory.toString()))).isZero();

        try (var store = open()) {
            assertThat(store.map("m").corruptKeys()).containsExactly("key7");
        }
    }

    @Test
    void reportsCorruptValueUntilOverwritten() throws IOException {
        corruptValue("key7");
        try (var store = open()) {
            assertThat(store.map("m").corruptKeys()).containsExactly("key7");
            assertThat(readValue(store, "key7")).isEqualTo("damaged");
        }
        try (var store = open()) {
            assertThat(readValue(store, "key7")).isEqualTo("damaged");
            put(store, "key7", "new");
            assertThat(readValue(store, "key7")).isEqualTo("new");
        }
        try (var store = open()) {
            assertThat(store.map("m").corruptKeys()).isEmpty();
            assertThat(readValue(store, "key7")).isEqualTo("new");
        }
    }

    /** The table and the index each have a copy of the name. */
    @Test
    void repairsEitherCopyOfName() throws IOException {
        String text = new String(original, StandardCharsets.ISO_8859_1);
        String key = Collections.max(written.keySet());
        byte[] encoded = ("m\0" + key).getBytes(StandardCharsets.UTF_16BE);
        String name = new String(encoded, StandardCharsets.ISO_8859_1);
        assertThat(text.indexOf(name)).isLessThan(text.lastIndexOf(name));
        for (int at = text.indexOf(name); at >= 0; at = text.indexOf(name, at + 1)) {
            // The map's name, the separator, and a digit, which yields the name of another record.
            for (int offset : List.of(1, 3, name.length() - 1)) {
                flipBit(at + offset);

                try (var store = open()) {
                    assertThat(store.corruptCount()).isZero();
                    written.forEach(
                            (each, value) -> assertThat(readValue(store, each)).isEqualTo(value));
                    store.commit(List.of(Change.remove("m", key))).toCompletableFuture().join();
                }
                assertThat(openError()).isEqualTo("opened with " + (written.size() - 1));
            }
        }
    }

    @Test
    void quarantinesRecordWithCorruptChecksum() throws IOException {
        String text = new String(original, StandardCharsets.ISO_8859_1);
        byte[] corrupt = original.clone();
        String value = written.get("key7");
        for (int at = text.indexOf(value); at >= 0; at = text.indexOf(value, at + 1)) {
            corrupt[at - Integer.BYTES] ^= (byte) 0x80;
        }
        replaceDataFile(corrupt);

        for (String key : List.of("other", "key7")) {
            try (var store = open()) {
                assertThat(store.map("m").corruptKeys()).containsExactly("key7");
                put(store, key, "new");
            }
        }

        try (var store = open()) {
            assertThat(store.corruptCount()).isZero();
            assertThat(readValue(store, "key7")).isEqualTo("new");
        }
    }

    /** An invalid name in the list of maps would break callers that open every map. */
    @Test
    void hidesMapWithCorruptName() throws IOException {
        byte[] corrupt = original.clone();
        String text = new String(original, StandardCharsets.ISO_8859_1);
        byte[] name =
                ("m\0" + Collections.max(written.keySet())).getBytes(StandardCharsets.UTF_16BE);
        String last = new String(name, StandardCharsets.ISO_8859_1);
        for (int at = text.indexOf(last); at >= 0; at = text.indexOf(last, at + 1)) {
            corrupt[at + 1] = '}'; // flips one bit and still sorts last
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

        assertThat(previousFile(directory)).hasBinaryContent(corrupt);
        try (var store = open()) {
            assertThat(store.map("m").size()).isBetween(written.size() * 3 / 4, written.size() - 1);
            written.keySet()
                    .forEach(
                            key ->
                                    assertThat(readValue(store, key))
                                            .isIn(written.get(key), "damaged", "nothing"));
        }
    }

    @Test
    void salvagesUnreadableFileAsEmptyStore() throws IOException {
        replaceDataFile(new byte[original.length]);
        var out = new ByteArrayOutputStream();
        var tool = new StoreTool(new PrintStream(out), new PrintStream(out));

        assertThat(tool.run(List.of("salvage", directory.toString()))).isZero();

        assertThat(out.toString(StandardCharsets.UTF_8)).contains("restore a backup");
        try (var store = open()) {
            assertThat(store.damage()).isEmpty();
            assertThat(store.map("m").size()).isZero();
        }
    }

    /** Zeroes the first page that has values, so that other records follow the damage. */
    private byte[] corruptSomeRecords() throws IOException {
        byte[] corrupt = original.clone();
        String text = new String(original, StandardCharsets.ISO_8859_1);
        // The first pages are the schema and the roots of the trees.
        int at = text.indexOf(" of key", 5 * PAGE) / PAGE * PAGE;
        Arrays.fill(corrupt, at, at + PAGE, (byte) 0);
        replaceDataFile(corrupt);
        return corrupt;
    }

    private void assertNoSilentCorruption(byte[] corrupt) throws IOException {
        replaceDataFile(corrupt);
        try (var store = open()) {
            if (store.damage().isPresent()) {
                assertThat(file).hasBinaryContent(corrupt);
                assertThat(store.map("m").size()).isIn(0, written.size());
                return;
            }
            for (var entry : written.entrySet()) {
                String read = readValue(store, entry.getKey());
                if (!read.equals(entry.getValue())) {
                    assertThat(read).isIn("damaged", "nothing");
                    assertThat(store.corruptCount()).isPositive();
                }
            }
        }
    }

    /** Resets the directory to the given data file. */
    private void replaceDataFile(byte[] corrupt) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            for (Path other : files.toList()) {
                Files.delete(other);
            }
        }
        Files.write(file, corrupt);
        Files.write(directory.resolveSibling("store.committed"), originalMark);
    }

    private void flipBit(int position) throws IOException {
        byte[] corrupt = original.clone();
        corrupt[position] ^= 1;
        replaceDataFile(corrupt);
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
            return store.damage().orElse("opened with " + store.recordCount());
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

    /** Returns the file that a salvage or restore has replaced. */
    static Path previousFile(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(path -> path.getFileName().toString().matches("store-\\d+\\.db"))
                    .findFirst()
                    .orElseThrow();
        }
    }
}
