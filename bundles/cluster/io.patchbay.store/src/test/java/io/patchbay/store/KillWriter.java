package io.patchbay.store;

import io.patchbay.spi.store.Change;

import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A process that writes continuously until it is killed and journals each submission and
 * acknowledgment.
 */
final class KillWriter {
    private static final int KEYS = 500;
    private static final int MAX_IN_FLIGHT = 50;

    private KillWriter() {}

    public static void main(String[] arguments) throws Exception {
        var journal = new FileOutputStream(arguments[1], true);
        String round = arguments[2];
        var store = DurableStore.open(DurableStoreTest.settings(Path.of(arguments[0])));
        var random = new Random(Long.parseLong(round));
        // Numbers increase across rounds.
        var number = new AtomicLong(Long.parseLong(round) * 1_000_000_000L);
        var permits = new Semaphore(MAX_IN_FLIGHT);
        while (true) {
            permits.acquire();
            String entry = round + ":key" + random.nextInt(KEYS) + ":" + number.incrementAndGet();
            String[] parts = entry.split(":");
            append(journal, "-" + entry);
            String value = parts[2] + " ".repeat(random.nextInt(2000));
            var change = Change.put("m", parts[1], value.getBytes(StandardCharsets.US_ASCII));
            store.commit(List.of(change))
                    .thenRun(
                            () -> {
                                append(journal, "+" + entry);
                                permits.release();
                            });
        }
    }

    /** Appends a line with a single unbuffered write, so that it survives the kill. */
    private static void append(FileOutputStream journal, String line) {
        try {
            journal.write((line + "\n").getBytes(StandardCharsets.US_ASCII));
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }
}
