package io.patchbay.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/** A process that writes its output to a file and does not outlive this JVM. Thread-safe. */
final class ChildProcess {
    private static final long POLL_MS = 50;

    /**
     * Kills a process at the end of its own input. That input is a pipe from this JVM, which the
     * operating system closes even after SIGKILL, when no shutdown hook would run.
     */
    private static final String WATCHDOG = "trap '' HUP INT TERM; read -r _; kill -KILL \"$1\"";

    private final Process process;
    private final Path output;

    private ChildProcess(Process process, Path output) {
        this.process = process;
        this.output = output;
    }

    /** Starts a command with an empty standard input. */
    @SuppressWarnings("FutureReturnValueIgnored") // nothing waits for the watchdog
    static ChildProcess start(ProcessBuilder command, Path output) throws IOException {
        Process process = command.redirectOutput(output.toFile()).start();
        try {
            Process watchdog =
                    new ProcessBuilder("sh", "-c", WATCHDOG, "sh", Long.toString(process.pid()))
                            .redirectOutput(Redirect.DISCARD)
                            .redirectError(Redirect.DISCARD)
                            .start();
            // The process ID may be reused. The handle sends the signal without closing the pipe.
            process.onExit().thenRun(() -> watchdog.toHandle().destroyForcibly());
            process.getOutputStream().close();
        } catch (IOException e) {
            process.destroyForcibly();
            throw e;
        }
        return new ChildProcess(process, output);
    }

    /** Why {@link #await} has returned. */
    enum Outcome {
        CONDITION_MET,
        EXITED,
        TIMED_OUT
    }

    /** Waits until the condition holds, the process exits or the timeout has passed. */
    Outcome await(BooleanSupplier condition, Duration timeout) throws InterruptedIOException {
        long start = System.nanoTime();
        try {
            while (!condition.getAsBoolean()) {
                if (process.waitFor(POLL_MS, MILLISECONDS)) {
                    return Outcome.EXITED;
                }
                if (System.nanoTime() - start > timeout.toNanos()) {
                    return Outcome.TIMED_OUT;
                }
            }
            return Outcome.CONDITION_MET;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("Interrupted while waiting for " + process);
        }
    }

    /** Returns whether the process has exited within the timeout. */
    boolean awaitExit(Duration timeout) throws InterruptedException {
        return process.waitFor(timeout.toMillis(), MILLISECONDS);
    }

    int exitCode() {
        return process.exitValue();
    }

    ProcessHandle handle() {
        return process.toHandle();
    }

    /** Sends SIGKILL and waits until the process has exited. */
    void kill() {
        process.destroyForcibly().onExit().join();
    }

    /** Returns the output so far, or an empty string if its file has been deleted. */
    String output() {
        try {
            // Files.readString would fail on a character that is only partly written.
            return new String(Files.readAllBytes(output), UTF_8);
        } catch (NoSuchFileException e) {
            return "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
