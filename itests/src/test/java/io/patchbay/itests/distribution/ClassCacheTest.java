package io.patchbay.itests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Tests which class cache {@code bin/patchbay} selects, with a Java that prints its arguments. */
@Tag("slow")
class ClassCacheTest {
    private static final String RECORD = "-XX:ArchiveClassesAtExit=";
    private static final int MAGIC = 0xf00baba8;
    private static final int COMPLETE_BYTES = 25 << 20;

    @TempDir private Path home;

    @BeforeEach
    void install() throws IOException {
        Files.createDirectories(home.resolve("lib/cli"));
        Files.writeString(home.resolve("lib/launcher.jar"), "1");
        Files.writeString(home.resolve("lib/cli/cli.jar"), "1");
        Path java = Files.createDirectories(home.resolve("jdk/bin")).resolve("java");
        Files.writeString(java, "#!/bin/sh\nprintf '%s\\n' \"$@\"\n");
        assertThat(java.toFile().setExecutable(true)).isTrue();
        Files.writeString(home.resolve("jdk/release"), "JAVA_VERSION=\"21.0.1\"\n");
    }

    @Test
    void recordsArchiveOnceAndThenUsesIt() throws Exception {
        Path archive = recordedArchive();
        write(archive, MAGIC, COMPLETE_BYTES);

        assertThat(archive).hasParent(home.resolve("lib"));
        assertThat(cacheOptions("")).containsExactly("-XX:SharedArchiveFile=" + archive);
        assertThat(arguments("")).contains("-Xlog:cds=off");
    }

    @Test
    void prefersAotCache() throws Exception {
        Path cache = Path.of(recordedArchive().toString().replace(".jsa", ".aot"));
        Files.createFile(cache);

        assertThat(cacheOptions("")).containsExactly("-XX:AOTCache=" + cache);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "killed while writing, 0, " + COMPLETE_BYTES,
        "failed start, " + MAGIC + ", 5000000"
    })
    void replacesIncompleteArchive(String cause, int magic, int bytes) throws Exception {
        Path archive = recordedArchive();
        write(archive, magic, bytes);

        assertThat(recordedArchive()).isEqualTo(archive).doesNotExist();
    }

    @Test
    void replacesArchiveOfOtherJars() throws Exception {
        Path archive = recordedArchive();
        write(archive, MAGIC, COMPLETE_BYTES);
        Files.writeString(home.resolve("lib/launcher.jar"), "upgraded");

        assertThat(recordedArchive()).isNotEqualTo(archive);
        assertThat(archive).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(strings = {"-javaagent:a.jar", "-XX:+UseZGC", "-Xshare:off", "@options"})
    void doesNotRecordWithOptionsThatMayPreventIt(String option) throws Exception {
        assertThat(cacheOptions("-Xmx1g " + option)).isEmpty();
    }

    private Path recordedArchive() throws Exception {
        List<String> options = cacheOptions("-Xmx1g");
        assertThat(options).singleElement().asString().startsWith(RECORD);
        return Path.of(options.getFirst().substring(RECORD.length()));
    }

    private List<String> cacheOptions(String javaOptions) throws Exception {
        return arguments(javaOptions).stream()
                .filter(argument -> argument.contains("/start-"))
                .toList();
    }

    private List<String> arguments(String javaOptions) throws Exception {
        var script = new ProcessBuilder("sh", "../distribution/src/main/bin/patchbay", "run");
        script.environment().keySet().retainAll(List.of("PATH"));
        script.environment().put("PATCHBAY_HOME", home.toString());
        script.environment().put("JAVA_HOME", home.resolve("jdk").toString());
        script.environment().put("JAVA_OPTS", javaOptions);
        Process process = script.redirectErrorStream(true).start();
        List<String> arguments = process.inputReader().lines().toList();
        assertThat(process.waitFor()).as("exit code after %s", arguments).isZero();
        return arguments;
    }

    private static void write(Path archive, int magic, int bytes) throws IOException {
        Files.write(
                archive,
                ByteBuffer.allocate(bytes).order(ByteOrder.nativeOrder()).putInt(magic).array());
    }
}
