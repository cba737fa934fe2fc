package io.patchbay.itests.interop;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.testsupport.Timeouts;

import org.awaitility.core.ConditionFactory;

import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Runs the {@code sh} blocks of a documentation page in order in one Bash process, so that they
 * share variables and background jobs. A {@code text} block lists lines that the preceding commands
 * must print, in any order; spacing and the values of decimal fractions are ignored. Not
 * thread-safe.
 */
final class PageShell implements AutoCloseable {
    /** A setup in which {@code npm install} links the locked modules of this project. */
    static final String LINK_NODE_MODULES =
            "npm() { [ \"$*\" = install ] && ln -s '%s' node_modules; }\n"
                    .formatted(Path.of("node_modules").toAbsolutePath());

    /** Like {@link #LINK_NODE_MODULES}, and also links the workspace {@code patchbay-client}. */
    static final String INSTALL_CLIENT_OFFLINE =
            """
            npm() {
                mkdir -p node_modules/@patchbay && ln -s '%s'/{*,.bin} node_modules &&
                    ln -s ../../patchbay-client node_modules/@patchbay/client
            }
            """
                    .formatted(Path.of("node_modules").toAbsolutePath());

    private static final Pattern BLOCK = Pattern.compile("```(sh|text)\n(.*?)```", Pattern.DOTALL);
    private static final Pattern END = Pattern.compile("\\[end of block, (\\d+) failed]");

    private final Deque<MatchResult> blocks;
    private final Path script;
    private final Path transcript;
    private final Process bash;
    private final Writer input;
    private int blockStart;

    private record Step(String commands, List<String> expectedLines) {}

    /**
     * Starts the shell.
     *
     * @param environment the working directory and variables of the shell
     * @param folder the directory for temporary files
     * @param setup commands to run before those of the page
     */
    PageShell(String page, ProcessBuilder environment, Path folder, String setup)
            throws IOException {
        blocks = new ArrayDeque<>(BLOCK.matcher(page).results().toList());
        script = folder.resolve("block.sh");
        transcript = folder.resolve("transcript.txt");
        bash =
                environment
                        .command("bash", "-o", "pipefail")
                        .redirectErrorStream(true)
                        .redirectOutput(transcript.toFile())
                        .start();
        input = bash.outputWriter(UTF_8);
        input.write("trap 'failures=$((failures + 1))' ERR\n" + setup + "\n");
    }

    /**
     * Runs the next block once and waits for its documented output, which a background job may
     * print later.
     *
     * @param command text that the block must contain, to keep the test in step with the page
     * @return the output since the block started
     */
    String run(String command) throws IOException {
        Step step = next(command);
        execute(step);
        eventually().untilAsserted(() -> assertPrinted(step));
        return output();
    }

    /**
     * Repeats the next block, which must have no side effects, until its output is as documented.
     */
    void poll(String command) {
        poll(command, output -> {});
    }

    /** Repeats the next block until its output also passes the given assertion. */
    void poll(String command, Consumer<String> assertion) {
        Step step = next(command);
        eventually()
                .untilAsserted(
                        () -> {
                            execute(step);
                            assertPrinted(step);
                            assertion.accept(output());
                        });
    }

    /** Runs commands that are not on the page, and asserts that they succeed. */
    void runUnlisted(String commands) throws IOException {
        execute(new Step(commands, List.of()));
    }

    /** Returns whether all blocks of the page have been run. */
    boolean isFinished() {
        return blocks.isEmpty();
    }

    private Step next(String command) {
        String commands = blocks.remove().group(2);
        assertThat(commands).contains(command);
        boolean hasOutput = !blocks.isEmpty() && blocks.peek().group(1).equals("text");
        String expected = hasOutput ? blocks.remove().group(2) : "";
        return new Step(commands, expected.lines().map(PageShell::normalize).toList());
    }

    private void execute(Step step) throws IOException {
        blockStart = Math.toIntExact(Files.size(transcript));
        Files.writeString(script, step.commands());
        input.write(
                "failures=0; source '%s' < /dev/null; echo \"[end of block, $failures failed]\"\n"
                        .formatted(script));
        input.flush();
        eventually()
                .untilAsserted(() -> assertThat(output()).as(step.commands()).containsPattern(END));
        assertThat(output()).as(step.commands()).contains("[end of block, 0 failed]");
    }

    private void assertPrinted(Step step) throws IOException {
        String output = normalize(output());
        for (String line : step.expectedLines()) {
            assertThat(output).as(step.commands()).contains(line);
        }
    }

    private String output() throws IOException {
        byte[] bytes = Files.readAllBytes(transcript);
        return new String(bytes, blockStart, bytes.length - blockStart, UTF_8);
    }

    private static String normalize(String text) {
        return text.replaceAll("[ \t]+", " ").replaceAll("\\d+\\.\\d+", "0.0");
    }

    /** Returns an environment in the built distribution whose routers listen on free ports. */
    static ProcessBuilder inDistribution() {
        var builder = new ProcessBuilder();
        builder.directory(Path.of(System.getProperty("patchbay.distribution")).toFile());
        Map<String, String> variables = builder.environment();
        for (String listener : List.of("PUBLIC", "ADMIN", "RAWSOCKET", "CLUSTER")) {
            variables.put("PATCHBAY_" + listener + "_HOST", "127.0.0.1");
            variables.put("PATCHBAY_" + listener + "_PORT", "0");
        }
        variables.put("PATCHBAY_CONTEXT", "local");
        variables.put("PATCHBAY_START_TIMEOUT_S", "180");
        variables.put("JAVA_HOME", System.getProperty("java.home"));
        return builder;
    }

    /** Returns an Awaitility factory whose timeout is long enough for a busy machine. */
    static ConditionFactory eventually() {
        return Timeouts.await()
                .atMost(Duration.ofMinutes(4))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(25))
                .pollInSameThread();
    }

    /** Kills a router that {@code patchbay start} has left running, which is not a job. */
    static void killRouter(Path base) throws IOException {
        Path pid = base.resolve("data/patchbay.pid");
        // A router empties the file when it stops.
        if (Files.exists(pid) && !Files.readString(pid).isBlank()) {
            ProcessHandle.of(Long.parseLong(Files.readString(pid).strip()))
                    .ifPresent(ProcessHandle::destroyForcibly);
        }
    }

    /** Kills the shell and its jobs, and waits until the jobs can no longer write files. */
    @Override
    public void close() {
        List<ProcessHandle> jobs = bash.descendants().toList();
        jobs.forEach(ProcessHandle::destroyForcibly);
        // The shell outlives its jobs in order to reap them.
        try (Writer closing = input) {
            closing.write("wait\n");
        } catch (IOException e) {
            bash.destroyForcibly();
        }
        bash.onExit().completeOnTimeout(bash, 30, TimeUnit.SECONDS).join();
        bash.descendants().forEach(ProcessHandle::destroyForcibly);
        bash.destroyForcibly();
    }
}
