package io.patchbay.itests.build;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;

import io.patchbay.testsupport.SourceTree;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Runs {@code ./run} and {@code ./test} in a path with a space, with a script in Maven's place. */
class BuildScriptsTest {
    private static final String HOME = "distribution/target/patchbay-1.0/";
    private static final String SOURCE = "bundles/a/src/main/A.java";
    private static final String BUILDING = "Building with JDK";
    private static final String PASSED =
            """
            [INFO] Building Patchbay :: Core 1.0                    [1/2]
            [INFO] Tests run: 5, Failures: 0, Errors: 0, Skipped: 1, Time elapsed: 1 s -- in ATest
            [WARNING] Tests run: 5, Failures: 0, Errors: 0, Skipped: 1
            """;

    private record Result(int exitCode, String output) {}

    private Path root;

    @BeforeEach
    void createProject(@TempDir Path folder) throws IOException {
        root = folder.resolve("my project");
        Files.createDirectories(root.resolve(".mvn"));
        for (String name : List.of("run", "test", ".mvn/common.sh")) {
            Files.copy(SourceTree.root().resolve(name), root.resolve(name), COPY_ATTRIBUTES);
        }
        write("pom.xml", "  <version>1.0</version>\n");
        write(SOURCE, "class A {}");
        writeScript(HOME + "bin/patchbay", "echo \"patchbay $*\"");
        scriptMaven(0, PASSED);
    }

    @Test
    void runBuildsOnlyAfterAChange() throws Exception {
        assertThat(execute("run").output).contains(BUILDING).endsWith("patchbay run\n");
        write(HOME + "data/store", "written by the router");
        assertThat(execute("run", "demo").output).isEqualTo("patchbay demo\n");

        write(SOURCE, "class B {}");
        assertThat(execute("run").output).contains(BUILDING);
        Files.delete(root.resolve(SOURCE));
        assertThat(execute("run").output).contains(BUILDING);
        write(HOME + "system/a.jar", "built from another branch");
        assertThat(execute("run").output).contains(BUILDING);
    }

    @Test
    void removesOutputOfDeletedSourcesButKeepsTheRoutersFiles() throws Exception {
        execute("run");
        List<Path> output =
                List.of(
                        write("bundles/a/b/target/classes/old", ""),
                        write(HOME + "lib/old.jar", ""));
        List<Path> kept =
                List.of(
                        write(HOME + "etc/a.cfg", ""),
                        write(HOME + "data/a", ""),
                        write(HOME + "deploy/a.jar", ""));

        write(SOURCE, "class B {}");
        execute("run");
        assertThat(output).allMatch(Files::exists);

        Files.delete(root.resolve(SOURCE));
        execute("run");
        assertThat(output).noneMatch(Files::exists);
        assertThat(kept).allMatch(Files::exists);
    }

    @Test
    void runNeverStartsTheResultOfAFailedBuild() throws Exception {
        scriptMaven(1, "[ERROR] A.java:[1,1] cannot find symbol\n");

        for (Result result : List.of(execute("run"), execute("run"))) {
            assertThat(result.exitCode).isOne();
            assertThat(result.output).contains("cannot find symbol").doesNotContain("patchbay run");
        }
    }

    @Test
    void testShowsProgressAndEndsWithTheTotals() throws Exception {
        Result result = execute("test");

        assertThat(result.exitCode).isZero();
        assertThat(result.output)
                .contains("[1/2] Core\n")
                .doesNotContain("[INFO]")
                .endsWith("4 passed, 0 failed, 1 skipped\n");
    }

    /** Maven succeeds despite failed tests if it is told to continue after them. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void testShowsTheCauseOfAFailure(int mavenExitCode) throws Exception {
        scriptMaven(
                mavenExitCode,
                PASSED
                        + """
                        [ERROR] BTest.adds -- Time elapsed: 0.1 s <<< FAILURE!
                        expected: 5
                        [ERROR] Tests run: 3, Failures: 1, Errors: 1, Skipped: 0
                        """);

        Result result = execute("test");

        assertThat(result.exitCode).isOne();
        assertThat(result.output)
                .contains("expected: 5", "FAILED: BTest.adds\n")
                .endsWith("5 passed, 2 failed, 1 skipped\n");
    }

    @Test
    void testFailsIfTheBuildFailsOrNoTestRuns() throws Exception {
        scriptMaven(1, PASSED);
        assertThat(execute("test").exitCode).isOne();

        scriptMaven(0, "");
        assertThat(execute("test").exitCode).isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = {"run", "test"})
    void saysWhatToInstallWithoutASupportedJdk(String script) throws Exception {
        String common = Files.readString(root.resolve(".mvn/common.sh"));
        write(".mvn/common.sh", common + "MIN_JAVA_VERSION=999\n");

        Result result = execute(script);

        assertThat(result.exitCode).isOne();
        assertThat(result.output).contains("needs a JDK 999 or later").doesNotContain(BUILDING);
    }

    private void scriptMaven(int exitCode, String output) throws IOException {
        writeScript("tools/mvn", "cat <<'END'\n" + output + "END\nexit " + exitCode);
    }

    private void writeScript(String name, String commands) throws IOException {
        assertThat(write(name, "#!/bin/sh\n" + commands).toFile().setExecutable(true)).isTrue();
    }

    private Path write(String name, String content) throws IOException {
        Path file = root.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, content);
    }

    private Result execute(String script, String... arguments) throws Exception {
        var builder = new ProcessBuilder(root.resolve(script).toString());
        builder.command().addAll(List.of(arguments));
        builder.environment().put("PATH", root.resolve("tools") + ":" + System.getenv("PATH"));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        Path output = root.resolveSibling("output");
        Process process = builder.redirectErrorStream(true).redirectOutput(output.toFile()).start();
        return new Result(process.waitFor(), Files.readString(output));
    }
}
