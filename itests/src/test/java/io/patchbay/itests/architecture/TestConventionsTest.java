package io.patchbay.itests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.testsupport.SourceTree;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Checks that all tests run in the intended stage, and do not fail because of their neighbors. */
class TestConventionsTest {
    private static final List<Path> MODULES = new ArrayList<>();
    private static final Map<Path, String> SOURCES = new TreeMap<>();

    @BeforeAll
    static void readSources() throws IOException {
        MODULES.addAll(SourceTree.modules());
        for (String module : List.of("bench", "itests", "itests/fuzz", "itests/interop")) {
            MODULES.add(SourceTree.root().resolve(module));
        }
        for (Path module : MODULES) {
            for (Path source : SourceTree.sources(module, "test")) {
                SOURCES.put(source, Files.readString(source));
            }
        }
        SOURCES.keySet().removeIf(source -> source.endsWith("TestConventionsTest.java"));
    }

    @Test
    void waitsUseTheSharedTimeout() {
        // The probes run in Pax Exam's framework, where ReadinessProbe sets Awaitility's default.
        assertThat(filesWith("import .*org\\.awaitility\\.Awaitility"))
                .as("use Timeouts.await()")
                .allMatch(name -> name.matches("(.*Probe|Plugins)\\.java"));
        assertThat(
                        filesWith(
                                "\\.(get|poll|await|orTimeout)\\(\\d+, (TimeUnit\\.)?SECONDS"
                                        + "|\\.setSoTimeout\\([1-5]?\\d_?000\\)"
                                        + "|\\.atMost\\(Duration\\.ofSeconds\\(\\d+\\)"))
                .as("use Timeouts.WAIT_MILLIS")
                .isEmpty();
    }

    @Test
    void noTestReleasesAnEphemeralPortToUseItLater() {
        assertThat(
                        filesWith(
                                "ServerSocket\\(0.*\\{\\s*(return|\\w+ =) \\w+.getLocalPort\\(\\);\\s*}"))
                .as("use Ports.reserve()")
                .isEmpty();
    }

    /** Surefire and Failsafe select by different tags, and ignore a misspelled one. */
    @Test
    void tagsSelectAStage() {
        assertThat(filesWith("@(Arch)?Tag\\((?!\"(slow|smoke|load|extended|benchmark)\")"))
                .isEmpty();
        assertThat(filesWith("Tag\\(\"slow\"")).noneMatch(name -> name.endsWith("IT.java"));
        assertThat(filesWith("@Tag\\(\"(?!slow)")).allMatch(name -> name.endsWith("IT.java"));
    }

    @Test
    void everyModuleWithTestsHasSomeInTheDefaultBuild() throws IOException {
        for (Path module : MODULES) {
            List<Path> sources = SourceTree.sources(module, "test");
            if (!sources.isEmpty()) {
                assertThat(sources).as("%s", module).anyMatch(TestConventionsTest::runsByDefault);
            }
        }
    }

    private static boolean runsByDefault(Path source) {
        String text = SOURCES.getOrDefault(source, "");
        return source.toString().endsWith("Test.java")
                ? text.lines().noneMatch(line -> line.matches("@(Arch)?Tag\\(\"slow\"\\)"))
                : text.contains("@Tag(\"smoke\")");
    }

    private static List<String> filesWith(String regex) {
        Pattern pattern = Pattern.compile(regex);
        return SOURCES.entrySet().stream()
                .filter(source -> pattern.matcher(source.getValue()).find())
                .map(source -> source.getKey().getFileName().toString())
                .toList();
    }
}
