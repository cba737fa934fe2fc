package io.patchbay.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.StoreException;
import io.patchbay.support.disk.Disk;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;

/** Tests back-pressure when commits arrive faster than they can be written. */
class OverloadTest {
    private static final long LIMIT = 100_000;

    private Path directory;

    private final CountDownLatch releaseWriter = new CountDownLatch(1);
    private DurableStore store;

    /** Simulates a slow disk by blocking the writer thread in a listener. */
    @BeforeEach
    void stall(@TempDir Path base) throws Exception {
        directory = Files.createDirectory(base.resolve("store"));
        store = DurableStore.open(settings(LIMIT));
        var stalled = new CountDownLatch(1);
        store.listen(
                changes -> {
                    stalled.countDown();
                    await(releaseWriter);
                });
        store.commit(List.of(Change.put("m", "first", new byte[1])));
        await(stalled);
    }

    @AfterEach
    void close() {
        releaseWriter.countDown();
        store.close();
    }

    @Test
    @Tag("slow")
    void closeGivesUpOnStalledDiskAndQueuedCommitStillCompletes() throws Exception {
        var queued = store.commit(List.of(Change.put("m", "queued", new byte[1])));
        var writer = queued.thenApply(done -> Thread.currentThread()).toCompletableFuture();
        Disk disk = Disk.open(directory);
        Disk.Lease hung = disk.beginOperation();
        try (disk;
                hung) {
            store.close();
        }
        assertThat(writer).isNotDone();

        releaseWriter.countDown();
        writer.join().join();
        store = DurableStore.open(settings(LIMIT));
        assertThat(store.map("m").get("queued")).isPresent();
    }

    @Test
    void rejectsExcessCommitsAndWritesQueuedOnes() {
        List<CompletableFuture<Void>> accepted = fill(Change.put("m", "key", new byte[1000]));
        assertThat(accepted.size()).isBetween(50, 100);
        assertThat(store.queuedBytes()).isLessThanOrEqualTo(LIMIT);
        assertThat(store.counters().overloaded.sum()).isEqualTo(1);
        assertThat(store.map("m").get("key")).isEmpty();

        releaseWriter.countDown();

        CompletableFuture.allOf(accepted.toArray(CompletableFuture[]::new)).join();
        store.commit(List.of(Change.put("m", "later", new byte[1000])))
                .toCompletableFuture()
                .join();
        assertThat(store.map("m").get("later")).isPresent();
        assertThat(store.queuedBytes()).isZero();
    }

    @Test
    void countsSmallAndEmptyCommitsTowardsLimit() {
        assertThat(fill(Change.remove("m", "k"))).hasSizeLessThan(1000);

        assertRejected(store.commit(List.of()).toCompletableFuture(), LIMIT);
    }

    @Test
    void appliesNewLimitImmediately() {
        fill(Change.put("m", "key", new byte[1000]));

        store.configure(settings(2 * LIMIT));

        assertThat(fill(Change.put("m", "key", new byte[1000]), 2 * LIMIT)).hasSizeBetween(50, 101);
    }

    private List<CompletableFuture<Void>> fill(Change change) {
        return fill(change, LIMIT);
    }

    /** Commits the change until it is rejected and returns the accepted commits. */
    private List<CompletableFuture<Void>> fill(Change change, long limit) {
        var accepted = new ArrayList<CompletableFuture<Void>>();
        while (true) {
            var stage = store.commit(List.of(change)).toCompletableFuture();
            if (stage.isDone()) {
                assertRejected(stage, limit);
                return accepted;
            }
            accepted.add(stage);
        }
    }

    private static void assertRejected(CompletableFuture<Void> stage, long limit) {
        assertThat(stage).isDone();
        assertThatThrownBy(stage::join)
                .isInstanceOf(CompletionException.class)
                .cause()
                .hasMessageContaining("write.queue.limit is " + limit)
                .isInstanceOfSatisfying(
                        StoreException.class,
                        failure ->
                                assertThat(failure.reason())
                                        .isEqualTo(StoreException.Reason.OVERLOADED));
    }

    private StoreSettings settings(long writeQueueLimit) {
        return new StoreSettings(
                directory, 4 << 20, writeQueueLimit, directory.resolve("backup"), Optional.empty());
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
