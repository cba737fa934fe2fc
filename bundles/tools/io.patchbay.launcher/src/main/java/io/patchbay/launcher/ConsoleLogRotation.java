package io.patchbay.launcher;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * Rotates the file to which {@code patchbay start} appends the standard output. A process cannot
 * reopen that stream, so the file is copied and truncated; lines written in between are lost. Not
 * thread-safe.
 */
final class ConsoleLogRotation implements Runnable {
    /** Set by {@code patchbay start}. Other redirections may not append, so they are left alone. */
    private static final String FILE_VARIABLE = "PATCHBAY_CONSOLE_LOG";

    private static final Logger LOG = LoggerFactory.getLogger(ConsoleLogRotation.class);

    private final Path file;
    private final long limitBytes;
    private boolean hasFailed;

    ConsoleLogRotation(Path file, long limitBytes) {
        this.file = file;
        this.limitBytes = limitBytes;
    }

    /** Checks the file every second, if the router runs in the background. */
    @SuppressWarnings("FutureReturnValueIgnored") // runs until the process exits
    static void start(Path base) {
        String file = System.getenv(FILE_VARIABLE);
        if (file != null) {
            var rotation =
                    new ConsoleLogRotation(Path.of(file), LogSettings.read(base).fileSizeBytes());
            Executors.newSingleThreadScheduledExecutor(
                            Thread.ofPlatform().name("patchbay-console-log").daemon().factory())
                    .scheduleWithFixedDelay(rotation, 1, 1, TimeUnit.SECONDS);
        }
    }

    @Override
    public void run() {
        try {
            if (Files.exists(file) && Files.size(file) > limitBytes) {
                Files.copy(
                        file,
                        file.resolveSibling("console.1.log"),
                        StandardCopyOption.REPLACE_EXISTING);
                Files.write(file, new byte[0]);
            }
            hasFailed = false;
        } catch (IOException e) {
            if (!hasFailed) {
                LOG.warn("Failed to rotate {}", file, e);
            }
            hasFailed = true;
        }
    }
}
