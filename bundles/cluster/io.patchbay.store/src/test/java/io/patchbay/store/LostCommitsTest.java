package io.patchbay.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.spi.store.Change;
import io.patchbay.support.health.NodeHealth;
import io.patchbay.support.health.ProblemKind;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Opens the files of a killed process after they have lost acknowledged commits. */
class LostCommitsTest {
    private static final List<String> MARKS = List.of("store.committed", "store/committed");

    @TempDir Path base;
    private Path data;
    private Path directory;
    private String incarnation;

    enum Fault {
        LOG_CORRUPT,
        LOG_TRUNCATED,
        LOG_MISSING,
        DATABASE_EMPTY,
        DATABASE_MISSING,
        DIRECTORY_OLDER,
        DIRECTORY_MISSING,
        MARKS_CORRUPT
    }

    @BeforeEach
    void copyFilesOfRunningStore() throws IOException {
        Path live = base.resolve("live");
        data = base.resolve("data");
        directory = data.resolve("store");
        try (var store = DurableStore.open(DurableStoreTest.settings(live.resolve("store")))) {
            incarnation = store.incarnation();
            put(store, "first");
            store.backup(base.resolve("backup")).toCompletableFuture().join();
            copy(live, base.resolve("older"));
            put(store, "second");
            copy(live, data);
        }
    }

    private void inject(Fault fault) throws IOException {
        Path log = directory.resolve("store.db-wal");
        byte[] bytes = Files.readAllBytes(log);
        switch (fault) {
            case LOG_CORRUPT -> {
                bytes[200] ^= 1;
                Files.write(log, bytes);
            }
            case LOG_TRUNCATED -> Files.write(log, Arrays.copyOf(bytes, bytes.length - 100));
            case LOG_MISSING -> Files.delete(log);
            case DATABASE_EMPTY -> Files.write(directory.resolve("store.db"), new byte[0]);
            case DATABASE_MISSING -> Files.delete(directory.resolve("store.db"));
            case DIRECTORY_OLDER -> {
                Files.move(directory, base.resolve("lost"));
                copy(base.resolve("older/store"), directory);
            }
            case DIRECTORY_MISSING -> Files.move(directory, base.resolve("lost"));
            case MARKS_CORRUPT -> {
                for (String mark : MARKS) {
                    Files.write(data.resolve(mark), new byte[20]);
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void staysDamagedUntilLossIsAccepted(Fault fault) throws IOException {
        inject(fault);

        for (int start = 0; start < 3; start++) {
            try (var store = open()) {
                assertThat(store.damage().orElseThrow()).contains("store salvage " + directory);
                assertThat(store.map("m").get("copied")).isEmpty();
                put(store, "copied");
            }
        }
        assertThat(hasProblem()).isTrue();
        assertThat(run("check", directory.toString())).isEqualTo(3);

        assertThat(run("salvage", directory.toString())).isZero();
        assertIntact();
    }

    @ParameterizedTest
    @EnumSource
    void restoreEndsDamage(Fault fault) throws IOException {
        inject(fault);

        assertThat(run("restore", directory.toString(), base + "/backup")).isZero();

        assertIntact("first");
    }

    @ParameterizedTest
    @EnumSource
    void repairStoresCopiedRecordsInNewIncarnation(Fault fault) throws IOException {
        inject(fault);

        try (var store = open()) {
            assertThat(store.incarnation()).isNotEqualTo(incarnation);
            put(store, "copied");
            store.completeRepair().toCompletableFuture().join();
            put(store, "later");
            assertThat(NodeHealth.problems())
                    .filteredOn(problem -> problem.message().contains(directory.toString()))
                    .extracting(problem -> problem.kind().label())
                    .containsExactly("store_repaired");
        }

        assertThat(hasProblem()).isFalse();
        assertIntact("copied", "later");
    }

    @Test
    void acceptsMarksThatPowerLossHasLeftBehind() throws IOException {
        for (String mark : MARKS) {
            Files.copy(
                    base.resolve("older/" + mark),
                    data.resolve(mark),
                    StandardCopyOption.REPLACE_EXISTING);
        }

        assertIntact("first", "second");
    }

    @Test
    void rebuildsEitherMarkFromTheOther() throws IOException {
        for (String mark : MARKS) {
            Files.delete(data.resolve(mark));
            assertIntact("first", "second");
        }
    }

    @Test
    void opensWhenMissingFileIsPutBack() throws IOException {
        Files.move(directory.resolve("store.db"), base.resolve("lost"));
        open().close();
        Files.move(base.resolve("lost"), directory.resolve("store.db"));

        assertIntact("first", "second");
    }

    @Test
    void salvagePrintsLostCommits() throws IOException {
        inject(Fault.LOG_TRUNCATED);
        var output = new ByteArrayOutputStream();
        var out = new PrintStream(output);

        new StoreTool(out, out).run(List.of("salvage", directory.toString()));

        assertThat(output.toString(StandardCharsets.UTF_8))
                .contains("3 were acknowledged, but only 2 remain");
    }

    private boolean hasProblem() {
        return NodeHealth.problems().stream()
                .filter(problem -> problem.kind() == ProblemKind.DATA_DAMAGED)
                .anyMatch(problem -> problem.message().contains(directory.toString()));
    }

    private void assertIntact(String... keys) throws IOException {
        try (var store = open()) {
            assertThat(store.damage()).isEmpty();
            assertThat(keys).allMatch(key -> store.map("m").get(key).isPresent());
        }
    }

    private DurableStore open() throws IOException {
        return DurableStore.open(DurableStoreTest.settings(directory));
    }

    private static int run(String... arguments) {
        var out = new PrintStream(OutputStream.nullOutputStream());
        return new StoreTool(out, out).run(List.of(arguments));
    }

    private static void put(DurableStore store, String key) {
        store.commit(List.of(Change.put("m", key, new byte[1]))).toCompletableFuture().join();
    }

    private static void copy(Path source, Path target) throws IOException {
        try (Stream<Path> files = Files.walk(source)) {
            for (Path file : files.toList()) {
                Files.copy(file, target.resolve(source.relativize(file)));
            }
        }
    }
}
