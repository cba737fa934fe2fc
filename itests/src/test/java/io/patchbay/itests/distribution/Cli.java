package io.patchbay.itests.distribution;

import static io.patchbay.itests.distribution.RouterProcess.eventually;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.cli.Main;
import io.patchbay.cli.command.Environment;
import io.patchbay.cli.command.Terminal;

import java.io.ByteArrayInputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Runs commands of {@code bin/patchbay} in this process. Arguments are separated by spaces unless
 * they are in single quotes.
 */
record Cli(Path base, Map<String, String> variables, String input) {
    private static final Pattern ARGUMENT = Pattern.compile("'([^']*)'|\\S+");

    /** Returns a command line for an instance, whose base directory also holds the contexts. */
    static Cli of(Path base) {
        return new Cli(
                base,
                Map.of("XDG_CONFIG_HOME", base.toString(), "PATH", System.getenv("PATH")),
                "");
    }

    Cli withEnv(String name, String value) {
        var changed = new HashMap<>(variables);
        changed.put(name, value);
        return new Cli(base, changed, input);
    }

    Cli withInput(String text) {
        return new Cli(base, variables, text);
    }

    /** Runs a command that must succeed, and returns its output. */
    String run(String line) {
        return expect(0, line).out();
    }

    /** Runs a command that must exit with the given code. */
    Execution expect(int exitCode, String line) {
        return start(line).awaitExit(exitCode);
    }

    Execution start(String line) {
        String[] arguments =
                ARGUMENT.matcher(line)
                        .results()
                        .map(match -> match.group(match.group(1) == null ? 0 : 1))
                        .toArray(String[]::new);
        return new Execution(this, arguments);
    }

    /** A command that is running or has finished. Closing it interrupts the command. */
    static final class Execution implements AutoCloseable {
        private final StringWriter out = new StringWriter();
        private final StringWriter err = new StringWriter();
        private final CompletableFuture<Integer> exitCode = new CompletableFuture<>();
        private final Thread thread;

        private Execution(Cli cli, String[] arguments) {
            var terminal =
                    new Terminal(
                            new ByteArrayInputStream(cli.input.getBytes(UTF_8)),
                            new PrintWriter(out),
                            new PrintWriter(err),
                            false);
            Path home = Path.of(System.getProperty("patchbay.distribution"));
            var environment = new Environment(home, cli.base, cli.variables, terminal);
            thread =
                    Thread.ofPlatform()
                            .daemon()
                            .uncaughtExceptionHandler(
                                    (failed, cause) -> exitCode.completeExceptionally(cause))
                            .start(() -> exitCode.complete(Main.execute(environment, arguments)));
        }

        String out() {
            return out.toString();
        }

        String err() {
            return err.toString();
        }

        Execution awaitText(String text) {
            eventually().until(() -> exitCode.isDone() || (out() + err()).contains(text));
            assertThat(out() + err()).contains(text);
            return this;
        }

        Execution awaitExit(int expected) {
            int actual = exitCode.orTimeout(3, TimeUnit.MINUTES).join();
            assertThat(actual).as("exit code after %s%s", out(), err()).isEqualTo(expected);
            return this;
        }

        @Override
        public void close() {
            thread.interrupt();
            eventually().until(exitCode::isDone);
        }
    }
}
