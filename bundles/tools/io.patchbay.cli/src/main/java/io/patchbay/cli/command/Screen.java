package io.patchbay.cli.command;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A terminal that shows a refreshed view and reads single keys until it is closed. It uses {@code
 * stty}, because Java has no API for the size and the input mode.
 */
public final class Screen implements AutoCloseable {
    private static final String CLEAR = "\033[H\033[2J";
    private static final Duration KEY_POLL_INTERVAL = Duration.ofMillis(50);
    private static final Size DEFAULT_SIZE = new Size(24, 80);
    private static final Pattern STTY_SIZE = Pattern.compile("([1-9]\\d{0,4}) ([1-9]\\d{0,4})");

    private final Terminal terminal;

    /** Empty if the mode is unknown or has been restored. */
    private String originalMode = stty("-g");

    /** A size in characters. */
    public record Size(int rows, int columns) {}

    public Screen(Terminal terminal) {
        this.terminal = terminal;
        if (!originalMode.isEmpty()) {
            Runtime.getRuntime().addShutdownHook(new Thread(this::close));
            stty("-icanon", "-echo");
        }
    }

    /** Returns the current size, or 24 by 80 if it is unknown. */
    public Size size() {
        Matcher size = STTY_SIZE.matcher(stty("size"));
        return size.matches()
                ? new Size(Integer.parseInt(size.group(1)), Integer.parseInt(size.group(2)))
                : DEFAULT_SIZE;
    }

    /** Replaces the content of the screen. */
    public void show(List<String> lines) {
        terminal.out().print(CLEAR);
        terminal.println(String.join("\n", lines));
    }

    /** Waits for the key {@code q}, and returns whether it was pressed in time. */
    public boolean awaitQuit(Duration timeout) throws IOException, InterruptedException {
        for (long polls = timeout.dividedBy(KEY_POLL_INTERVAL); polls > 0; polls--) {
            if (terminal.in().available() > 0 && terminal.in().read() == 'q') {
                return true;
            }
            Thread.sleep(KEY_POLL_INTERVAL);
        }
        return false;
    }

    /** Restores the input mode. Also runs when the process gets a signal. */
    @Override
    public synchronized void close() {
        if (!originalMode.isEmpty()) {
            stty(originalMode);
            originalMode = "";
        }
    }

    /** Returns the output, which is empty after a failure. */
    private static String stty(String... arguments) {
        var stty =
                new ProcessBuilder("stty")
                        .redirectInput(new File("/dev/tty"))
                        .redirectError(ProcessBuilder.Redirect.DISCARD);
        stty.command().addAll(List.of(arguments));
        try (InputStream output = stty.start().getInputStream()) {
            return new String(output.readAllBytes(), US_ASCII).strip();
        } catch (IOException e) {
            return "";
        }
    }
}
