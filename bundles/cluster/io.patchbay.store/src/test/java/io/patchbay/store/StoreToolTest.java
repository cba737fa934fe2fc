package io.patchbay.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.config.SettingsBinder;
import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.LocalStore;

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
import java.util.List;
import java.util.Map;

class StoreToolTest {
    @TempDir Path base;

    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private Path directory = Path.of("");

    @BeforeEach
    void writeStore() throws IOException {
        directory = base.resolve("store");
        Files.writeString(base.resolve("key"), "ab".repeat(32));
        try (var store = open()) {
            put(store, "1");
        }
    }

    @Test
    void checkPassesForIntactStore() {
        assertThat(run("check", directory)).isZero();

        assertThat(output()).contains("1 records, 0 of them corrupt");
    }

    @Test
    void restoresBackupAndKeepsOldFile() throws IOException {
        Path backup = backUpAndChange();
        byte[] originalBytes = Files.readAllBytes(directory.resolve("store.db"));

        assertThat(run("restore", directory, backup, base.resolve("key"))).isZero();

        assertThat(output()).contains("1 records restored to store.db");
        Path originalFile = CorruptionTest.previousFile(directory);
        assertThat(originalFile).hasBinaryContent(originalBytes);
        assertThat(value()).isEqualTo("1");
        assertThat(originalFile).hasBinaryContent(originalBytes);
    }

    /** The backup is from a router with the realm {@code shop}. Every version must read it. */
    @Test
    void restoresBackupOfFirstFormat() throws Exception {
        Path backup = Path.of(getClass().getResource("/format-1.bak").toURI());

        assertThat(run("restore", directory, backup)).isZero();

        try (var store = open()) {
            var values = new ArrayList<String>();
            for (String map : store.maps()) {
                store.map(map)
                        .forEach(
                                "",
                                (key, value) ->
                                        values.add(new String(value, StandardCharsets.UTF_8)));
            }
            assertThat(store.map(LocalStore.RESTORED_MAP).get(LocalStore.RESTORED_KEY)).isPresent();
            assertThat(output()).contains((values.size() - 1) + " records restored");
            assertThat(values).anyMatch(value -> value.contains("alice"));
        }
    }

    @Test
    void restoresBackupIntoEmptyDirectory() throws IOException {
        Path backup = backUpAndChange();
        directory = base.resolve("elsewhere");

        assertThat(run("restore", directory, backup, base.resolve("key"))).isZero();

        assertThat(value()).isEqualTo("1");
        assertThat(directory.toFile().list())
                .containsExactlyInAnyOrder("store.db", "store.lock", "committed");
    }

    @Test
    void leavesStoreUnchangedWhenBackupIsUnreadable() throws IOException {
        Path backup = backUpAndChange();

        assertThat(run("restore", directory, backup)).isEqualTo(1);
        assertThat(output()).contains(backup + " cannot be restored", "encrypted", "no key");
        assertThat(run("restore", directory, base.resolve("missing"))).isEqualTo(1);
        assertThat(output()).contains("missing cannot be restored");
        assertThat(run("restore", directory, backup, base.resolve("nokey"))).isEqualTo(1);
        assertThat(output()).contains("nokey does not exist");

        assertThat(value()).isEqualTo("2");
    }

    @Test
    void rejectsLockedStore() throws IOException {
        Path backup = backUpAndChange();
        try (var store = open()) {
            for (String command : List.of("check", "salvage")) {
                assertThat(run(command, directory)).isEqualTo(1);
                assertThat(output()).contains("in use");
            }
            assertThat(run("restore", directory, backup, base.resolve("key"))).isEqualTo(1);
            assertThat(output()).contains("in use");
            put(store, "3");
        }
        assertThat(value()).isEqualTo("3");
    }

    @Test
    void doesNotCreateMissingStore() {
        directory = base.resolve("nothing");
        for (String command : List.of("check", "salvage")) {
            assertThat(run(command, directory)).isEqualTo(1);
            assertThat(output()).contains("there is no store in " + directory);
        }
        assertThat(directory).doesNotExist();
    }

    @Test
    void printsUsageForInvalidArguments() {
        for (List<String> invalid :
                List.of(
                        List.<String>of(),
                        List.of("help"),
                        List.of("check"),
                        List.of("salvage", "a", "b"),
                        List.of("restore", "a"),
                        List.of("restore", "a", "b", "c", "d"))) {
            assertThat(tool().run(invalid)).as("%s", invalid).isEqualTo(2);
            assertThat(output())
                    .contains("check FOLDER", "salvage FOLDER", "restore FOLDER BACKUP");
        }
    }

    private Path backUpAndChange() throws IOException {
        Path backup = base.resolve("backup");
        try (var store = open()) {
            store.backup(backup).toCompletableFuture().join();
            put(store, "2");
        }
        return backup;
    }

    private int run(String command, Path... paths) {
        var arguments = new ArrayList<String>(List.of(command));
        for (Path path : paths) {
            arguments.add(path.toString());
        }
        return tool().run(arguments);
    }

    private StoreTool tool() {
        output.reset();
        var stream = new PrintStream(output, true, StandardCharsets.UTF_8);
        return new StoreTool(stream, stream);
    }

    private String output() {
        return output.toString(StandardCharsets.UTF_8);
    }

    private DurableStore open() throws IOException {
        Map<String, Object> properties =
                Map.of("data.dir", directory.toString(), "backup.key.file", "key");
        return DurableStore.open(SettingsBinder.bind(StoreSettings.class, properties, base));
    }

    private static void put(DurableStore store, String value) {
        byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
        store.commit(List.of(Change.put("m", "key", bytes))).toCompletableFuture().join();
    }

    private String value() throws IOException {
        try (var store = open()) {
            return new String(store.map("m").get("key").orElseThrow(), StandardCharsets.UTF_8);
        }
    }
}
