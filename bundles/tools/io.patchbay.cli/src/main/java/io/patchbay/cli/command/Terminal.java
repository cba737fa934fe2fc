package io.patchbay.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.internal.MasterRealm;

import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The standard streams of a command. Results go to {@code out}; errors, hints and progress go to
 * {@code err}. Thread-safe.
 *
 * @param isInteractive whether {@code out} is a terminal, which selects tables, prompts and
 *     progress indicators
 */
public record Terminal(InputStream in, PrintWriter out, PrintWriter err, boolean isInteractive) {
    private static final Pattern CONTROL_CHARACTER =
            Pattern.compile("[\\x00-\\x1f\\x7f-\\x9f\\u202a-\\u202e\\u2066-\\u2069]");

    private static final Duration PROGRESS_DELAY = Duration.ofMillis(400);
    private static final Duration PROGRESS_INTERVAL = Duration.ofMillis(100);
    private static final String SPINNER = "|/-\\";

    /** Work that may take long. */
    @FunctionalInterface
    public interface Task<T> {
        T run() throws IOException, InterruptedException;
    }

    /**
     * Escapes control characters as in JSON, so that text from a client cannot control the
     * terminal.
     */
    public static String escape(String text) {
        return CONTROL_CHARACTER
                .matcher(text)
                .replaceAll(match -> "\\\\u" + HexFormat.of().toHexDigits(match.group().charAt(0)));
    }

    /** Prints a result. Line breaks are kept, and other control characters are escaped. */
    public void println(String text) {
        print(out, text);
    }

    /** Prints a message that is not part of the result, escaped like {@link #println}. */
    public void info(String text) {
        print(err, MasterRealm.withAlias(text));
    }

    private static void print(PrintWriter writer, String text) {
        writer.println(text.lines().map(Terminal::escape).collect(Collectors.joining("\n")));
        writer.flush();
    }

    /** Prints an error with its hint. */
    public void error(CommandException failure) {
        info("patchbay: " + failure.getMessage());
        if (!failure.hint().isEmpty()) {
            info(failure.hint());
        }
    }

    /** Returns whether the reader of the output has gone, as {@code head} does. */
    public boolean isOutputClosed() {
        return out.checkError();
    }

    /** Reads a file, or the standard input if the name is {@code -}. */
    public byte[] read(String file) throws IOException {
        return file.equals("-") ? in.readAllBytes() : Files.readAllBytes(Path.of(file));
    }

    /** Reads the first line of a file, or of the standard input if the name is {@code -}. */
    public String readSecret(String file) throws IOException {
        return new String(read(file), UTF_8)
                .lines()
                .findFirst()
                .orElseThrow(() -> CommandException.usage(file + " is empty"));
    }

    /** Prompts for a secret without echo; empty if there is no terminal. */
    public Optional<String> promptSecret(String prompt) {
        return console().map(console -> console.readPassword("%s: ", prompt)).map(String::new);
    }

    /** Asks for confirmation on a terminal, and fails unless it is given. Scripts are not asked. */
    public void confirm(String question) {
        console()
                .ifPresent(
                        console -> {
                            String answer =
                                    String.valueOf(
                                            console.readLine(
                                                    "%s [y/N] ", MasterRealm.withAlias(question)));
                            if (!answer.strip().matches("(?i)y|yes")) {
                                throw CommandException.failure("canceled");
                            }
                        });
    }

    private Optional<Console> console() {
        return isInteractive ? Optional.ofNullable(System.console()) : Optional.empty();
    }

    /** Runs a task, and shows a spinner with the elapsed time on a terminal if it takes long. */
    public <T> T withProgress(String label, Task<T> task) throws IOException, InterruptedException {
        if (!isInteractive) {
            return task.run();
        }
        var done = new CountDownLatch(1);
        Thread spinner = Thread.ofPlatform().daemon().start(() -> spin(escape(label), done));
        try {
            return task.run();
        } finally {
            done.countDown();
            spinner.join();
        }
    }

    private void spin(String label, CountDownLatch done) {
        long start = System.nanoTime();
        try {
            if (done.await(PROGRESS_DELAY.toMillis(), TimeUnit.MILLISECONDS)) {
                return;
            }
            for (int frame = 0;
                    !done.await(PROGRESS_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
                    frame++) {
                long seconds = Duration.ofNanos(System.nanoTime() - start).toSeconds();
                err.printf(
                                "\r%c %s (%d s)",
                                SPINNER.charAt(frame % SPINNER.length()), label, seconds)
                        .flush();
            }
            err.append("\r\033[K").flush();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
