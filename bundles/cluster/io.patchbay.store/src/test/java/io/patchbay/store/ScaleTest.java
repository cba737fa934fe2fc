package io.patchbay.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.spi.store.Change;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/** Measures heap use and file size. Pass {@code -Dscale.records=1000000} for a larger run. */
@Tag("slow")
class ScaleTest {
    private static final Logger LOG = LoggerFactory.getLogger(ScaleTest.class);
    private static final int RECORDS = Integer.getInteger("scale.records", 20_000);
    private static final int VALUE_BYTES = Integer.getInteger("scale.value.bytes", 200);
    private static final int CONCURRENCY = 64;

    private Path directory;

    private final Random random = new Random(1);

    @BeforeEach
    void createDirectory(@TempDir Path base) throws IOException {
        directory = Files.createDirectory(base.resolve("store"));
    }

    @Test
    void boundsHeapPerRecord() throws IOException {
        fillAndClose();
        long before = usedHeap();
        long start = System.nanoTime();

        try (var store = open()) {
            long millis = (System.nanoTime() - start) / 1_000_000;
            long bytesPerRecord = (usedHeap() - before) / RECORDS;
            LOG.info(
                    "{} records: {} ms to load, {} bytes of heap each",
                    RECORDS,
                    millis,
                    bytesPerRecord);
            assertThat(store.recordCount()).isEqualTo(RECORDS);
            assertThat(bytesPerRecord).isLessThan(600);
        }
    }

    @Test
    void returnsSpaceOfRemovedRecords() throws IOException {
        fillAndClose();
        long full;
        try (var store = open()) {
            full = store.fileBytes();
            assertThat(full).isLessThan(2 * store.liveBytes());
            var removals = new ArrayList<Change>();
            store.map("users")
                    .forEach("", (key, value) -> removals.add(Change.remove("users", key)));
            store.commit(removals).toCompletableFuture().join();
        }
        try (var store = open()) {
            assertThat(store.fileBytes()).isLessThan(full / 10);
        }
    }

    @Test
    void groupsConcurrentCommits() throws IOException {
        try (var store = open()) {
            // The listener runs on the writer thread, so all its commits wait for the same sync.
            var stages = new ArrayList<CompletableFuture<Void>>();
            store.listen(
                    changes -> {
                        while (stages.size() < CONCURRENCY) {
                            stages.add(put(store, stages.size()));
                        }
                    });
            put(store, 0).join();
            stages.forEach(CompletableFuture::join);

            assertThat(store.counters().syncs.sum()).isEqualTo(2);
        }
    }

    private void fillAndClose() throws IOException {
        try (var store = open()) {
            fill(store);
        }
    }

    private void fill(DurableStore store) {
        CompletableFuture<Void> last = CompletableFuture.completedFuture(null);
        for (int i = 0; i < RECORDS; i++) {
            last = put(store, i);
            if (i % 10_000 == 0) {
                last.join();
            }
        }
        last.join();
    }

    private CompletableFuture<Void> put(DurableStore store, int number) {
        byte[] value = new byte[VALUE_BYTES];
        random.nextBytes(value);
        var change = Change.put("users", "user%08d".formatted(number), value);
        return store.commit(List.of(change)).toCompletableFuture();
    }

    private DurableStore open() throws IOException {
        return DurableStore.open(DurableStoreTest.settings(directory));
    }

    private static long usedHeap() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }
}
