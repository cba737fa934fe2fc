package io.patchbay.cli.command;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The size of the terminal, in characters. */
public record ScreenSize(int rows, int columns) {
    private static final ScreenSize DEFAULT = new ScreenSize(24, 80);
    private static final Pattern STTY_SIZE = Pattern.compile("([1-9]\\d{0,4}) ([1-9]\\d{0,4})");

    /** Returns the current size, or 24 by 80 if it is unknown. Java has no API for it. */
    public static ScreenSize current() {
        var stty =
                new ProcessBuilder("stty", "size")
                        .redirectInput(new File("/dev/tty"))
                        .redirectError(ProcessBuilder.Redirect.DISCARD);
        try (InputStream output = stty.start().getInputStream()) {
            Matcher size = STTY_SIZE.matcher(new String(output.readAllBytes(), US_ASCII).strip());
            return size.matches()
                    ? new ScreenSize(
                            Integer.parseInt(size.group(1)), Integer.parseInt(size.group(2)))
                    : DEFAULT;
        } catch (IOException e) {
            return DEFAULT;
        }
    }
}
