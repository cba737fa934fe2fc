package io.patchbay.cli.instance;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.cli.command.CommandException;
import io.patchbay.cli.command.Environment;
import io.patchbay.cli.command.ExitCode;
import io.patchbay.cli.connection.LocalInstance;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Starts and stops a router in the background by running {@code bin/patchbay run}. */
record RouterProcess(Environment environment, LocalInstance instance) {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(25);
    private static final int LOG_TAIL_LINES = 20;
    private static final Pattern STORE_DAMAGE =
            Pattern.compile(
                    "Found damage in store |^\\W*(A cluster node repairs|To .*store [^;]*$)");

    /**
     * Returns a builder for {@code bin/patchbay} that uses this process's Java and the
     * environment's directories.
     */
    static ProcessBuilder script(Environment environment, List<String> arguments) {
        var builder = new ProcessBuilder(environment.home().resolve("bin/patchbay").toString());
        builder.command().addAll(arguments);
        // Unchanged variables keep their bytes, even if they are invalid in the locale's charset.
        Map<String, String> variables = builder.environment();
        variables.keySet().retainAll(environment.variables().keySet());
        for (var variable : environment.variables().entrySet()) {
            if (!variable.getValue().equals(variables.get(variable.getKey()))) {
                variables.put(variable.getKey(), variable.getValue());
            }
        }
        variables.put("JAVA_HOME", System.getProperty("java.home"));
        variables.put("PATCHBAY_HOME", environment.home().toString());
        variables.put("PATCHBAY_BASE", environment.base().toString());
        return builder;
    }

    Path console() {
        return instance.base().resolve("log/console.log");
    }

    /** Starts a router that ignores the signals of the terminal. */
    Process spawn(List<String> options, Map<String, String> variables) throws IOException {
        try {
            Files.createDirectories(instance.base().resolve("log"));
            Files.write(console(), new byte[0]);
            Files.deleteIfExists(instance.base().resolve("data/ready"));
        } catch (IOException e) {
            throw new CommandException(
                    ExitCode.FAILURE,
                    instance.base() + " cannot be written: " + e,
                    "Set PATCHBAY_BASE to a writable directory with a copy of etc/.");
        }
        ProcessBuilder builder =
                script(environment, Stream.concat(Stream.of("run"), options.stream()).toList());
        builder.environment().putAll(variables);
        // The launcher rotates this file.
        builder.environment().put("PATCHBAY_CONSOLE_LOG", console().toString());
        builder.command().addAll(0, List.of("sh", "-c", "trap '' HUP INT QUIT; exec \"$@\"", "sh"));
        return builder.directory(new File("/"))
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(console().toFile()))
                .start();
    }

    /** Waits until the router is ready. After a timeout it keeps running. */
    Process awaitReady(Process process) throws IOException, InterruptedException {
        long seconds = timeout("PATCHBAY_START_TIMEOUT_S");
        var printed = new HashSet<String>();
        boolean hasEnded =
                await(
                        "Starting the router",
                        seconds,
                        () -> {
                            printStoreDamage(printed);
                            return instance.isReady() || !process.isAlive();
                        });
        if (hasEnded && process.isAlive()) {
            return process;
        }
        List<String> log = readConsole();
        if (hasEnded) {
            log.subList(Math.max(0, log.size() - LOG_TAIL_LINES), log.size())
                    .forEach(environment.terminal()::info);
            throw CommandException.failure("failed to start; the full log is in " + console());
        }
        log.reversed().stream()
                .filter(line -> line.contains("is not ready"))
                .findFirst()
                .ifPresent(environment.terminal()::info);
        throw CommandException.failure(
                "process %d is running but not ready after %d s; the full log is in %s"
                        .formatted(process.pid(), seconds, console()));
    }

    /** The wait continues, because another node may repair the store. */
    private void printStoreDamage(Set<String> printed) {
        try {
            readConsole().stream()
                    .filter(STORE_DAMAGE.asPredicate())
                    .map(String::strip)
                    .filter(printed::add)
                    .forEach(environment.terminal()::info);
        } catch (IOException expectedDuringRotation) {
            // The next poll reads the new file.
        }
    }

    List<String> readConsole() throws IOException {
        return new String(Files.readAllBytes(console()), UTF_8).lines().toList();
    }

    /** Sends SIGTERM and waits until the router has exited. */
    void stop(ProcessHandle process) throws IOException, InterruptedException {
        if (!process.destroy() && LocalInstance.isRouter(process)) {
            throw CommandException.failure("cannot send SIGTERM to process " + process.pid());
        }
        long seconds = timeout("PATCHBAY_STOP_TIMEOUT_S");
        if (!await("Stopping the router", seconds, () -> !LocalInstance.isRouter(process))) {
            throw CommandException.failure(
                    "process %d is still running after %d s".formatted(process.pid(), seconds));
        }
    }

    private long timeout(String variable) {
        String value = environment.variable(variable).orElse("60");
        if (!value.matches("\\d{1,9}")) {
            throw CommandException.usage(variable + "=" + value + ": expected a number of seconds");
        }
        return Long.parseLong(value);
    }

    private boolean await(String label, long seconds, BooleanSupplier condition)
            throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        return environment
                .terminal()
                .withProgress(
                        label,
                        () -> {
                            while (!condition.getAsBoolean()) {
                                if (System.nanoTime() - deadline > 0) {
                                    return false;
                                }
                                Thread.sleep(POLL_INTERVAL);
                            }
                            return true;
                        });
    }
}
