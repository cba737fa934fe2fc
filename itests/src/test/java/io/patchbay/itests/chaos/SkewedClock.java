package io.patchbay.itests.chaos;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;

/** Shifts the wall clock of one router with libfaketime. Its monotonic clock is not affected. */
final class SkewedClock {
    private final Path offsetFile;

    SkewedClock(Path offsetFile) throws IOException {
        this.offsetFile = offsetFile;
        setOffset(0);
    }

    /** Returns the prefix that runs a command with this clock. */
    List<String> commandPrefix() throws IOException {
        return List.of(
                "env",
                "LD_PRELOAD=" + library(),
                "FAKETIME_TIMESTAMP_FILE=" + offsetFile,
                "FAKETIME_CACHE_DURATION=1",
                "FAKETIME_DONT_FAKE_MONOTONIC=1",
                "FAKETIME_FORCE_MONOTONIC_FIX=0", // otherwise the JVM's timed waits return at once
                "NO_FAKE_STAT=1");
    }

    /**
     * Returns the path of libfaketime.
     *
     * @throws IOException if it is not installed
     */
    static Path library() throws IOException {
        try (Stream<Path> directories = Files.list(Path.of("/usr/lib"))) {
            return directories
                    .map(directory -> directory.resolve("faketime/libfaketimeMT.so.1"))
                    .filter(Files::isRegularFile)
                    .findFirst()
                    .orElseThrow(() -> new IOException("libfaketime is not installed"));
        }
    }

    /** Steps the clock to an offset from the real time. Takes effect within two seconds. */
    void setOffset(int seconds) throws IOException {
        Path next = offsetFile.resolveSibling(offsetFile.getFileName() + ".next");
        Files.writeString(next, "%+d%n".formatted(seconds));
        Files.move(next, offsetFile, StandardCopyOption.ATOMIC_MOVE);
    }
}
