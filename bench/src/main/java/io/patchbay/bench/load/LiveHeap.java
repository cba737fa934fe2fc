package io.patchbay.bench.load;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/**
 * Measures the live heap of another JVM after a full GC, using {@code jcmd} from the current JDK.
 */
final class LiveHeap {
    private static final long TIMEOUT_SECONDS = 60;

    private LiveHeap() {}

    static long bytes(long pid) {
        try {
            return parse(histogram(pid));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new LoadRunException("interrupted");
        }
    }

    /**
     * Returns the class histogram. The output goes to a file because the target JVM is paused until
     * it has been consumed.
     */
    private static String histogram(long pid) throws IOException, InterruptedException {
        Path outputFile = Files.createTempFile("histogram", ".txt");
        try {
            String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
            Process process =
                    new ProcessBuilder(jcmd, Long.toString(pid), "GC.class_histogram")
                            .redirectErrorStream(true)
                            .redirectOutput(outputFile.toFile())
                            .start();
            if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
            return Files.readString(outputFile);
        } finally {
            Files.delete(outputFile);
        }
    }

    /** Parses the {@code Total <instances> <bytes>} line of a class histogram. */
    static long parse(String histogram) {
        return histogram
                .lines()
                .filter(line -> line.startsWith("Total"))
                .map(line -> line.trim().split("\\s+"))
                .mapToLong(fields -> Long.parseLong(fields[2]))
                .findFirst()
                .orElseThrow(
                        () ->
                                new LoadRunException(
                                        "jcmd returned no class histogram: " + histogram.strip()));
    }
}
