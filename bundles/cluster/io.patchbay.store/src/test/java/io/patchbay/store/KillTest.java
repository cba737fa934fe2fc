package io.patchbay.store;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * Repeatedly kills a writing process at random times and verifies that all acknowledged writes
 * survive and no unwritten value appears. To run 200 rounds:
 *
 * <pre>
 * mvn -pl bundles/cluster/io.patchbay.store -am -Dtest=KillTest -Dsurefire.failIfNoSpecifiedTests=false \
 *     -Dkill.rounds=200 test</pre>
 */
@Tag("slow")
class KillTest {
    private static final int ROUNDS = Integer.getInteger("kill.rounds", 4);

    private Path directory;

    @BeforeEach
    void createDirectory(@TempDir Path base) throws IOException {
        directory = Files.createDirectory(base.resolve("store"));
    }

    @Test
    void preservesAcknowledgedWritesWhenKilled() throws Exception {
        var random = new Random(1);
        Path journal = directory.resolve("journal");
        Path store = directory.resolve("store");
        for (int round = 0; round < ROUNDS; round++) {
            Process writer = start(store, journal, round);
            awaitFirstWrite(journal, round, writer);
            writer.waitFor(random.nextInt(400), TimeUnit.MILLISECONDS);
            writer.destroyForcibly().waitFor();

            assertDurable(store, journal, round);
        }
    }

    private Process start(Path store, Path journal, int round) throws IOException {
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Xmx256m",
                        "-Djava.io.tmpdir=" + directory, // for the native library
                        "-cp",
                        System.getProperty("java.class.path"),
                        KillWriter.class.getName(),
                        store.toString(),
                        journal.toString(),
                        Integer.toString(round))
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("output").toFile())
                .start();
    }

    private void awaitFirstWrite(Path journal, int round, Process writer) throws Exception {
        while (Files.notExists(journal) || !Files.readString(journal).contains("+" + round + ":")) {
            assertThat(writer.waitFor(5, TimeUnit.MILLISECONDS)).as(() -> output()).isFalse();
        }
    }

    private String output() {
        try {
            return Files.readString(directory.resolve("output"));
        } catch (IOException e) {
            return e.toString();
        }
    }

    private static void assertDurable(Path store, Path journal, int round) throws IOException {
        Map<String, Long> submitted = new HashMap<>();
        Map<String, Long> acknowledged = new HashMap<>();
        read(journal, submitted, acknowledged);
        try (var opened = DurableStore.open(DurableStoreTest.settings(store))) {
            assertThat(opened.damage()).isEmpty();
            assertThat(opened.corruptCount()).isZero();
            var map = opened.map("m");
            for (String key : submitted.keySet()) {
                long actual = map.get(key).map(KillTest::number).orElse(0L);
                assertThat(actual)
                        .as("%s after round %d", key, round)
                        .isBetween(acknowledged.getOrDefault(key, 0L), submitted.get(key));
            }
            map.forEach("", (key, value) -> assertThat(submitted).containsKey(key));
        }
    }

    /**
     * Parses the journal: {@code -round:key:number} is a submitted write, {@code +round:key:number}
     * an acknowledged one.
     */
    private static void read(
            Path journal, Map<String, Long> submitted, Map<String, Long> acknowledged)
            throws IOException {
        String text = Files.readString(journal, StandardCharsets.ISO_8859_1);
        List<String> lines = text.substring(0, text.lastIndexOf('\n') + 1).lines().toList();
        for (String line : lines) {
            String[] parts = line.substring(1).split(":");
            var numbers = line.startsWith("+") ? acknowledged : submitted;
            numbers.merge(parts[1], Long.parseLong(parts[2]), Math::max);
        }
    }

    private static long number(byte[] value) {
        return Long.parseLong(new String(value, StandardCharsets.US_ASCII).strip());
    }
}
