package io.patchbay.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.spi.store.Change;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

class CompactionPolicyTest {
    private static final long MEGABYTE = 1 << 20;

    @TempDir Path directory;

    @Test
    void skipsSmallFile() {
        assertThat(new CompactionPolicy().isDue(4 * MEGABYTE, 0, true)).isFalse();
    }

    @Test
    void usesHigherThresholdWhenBusy() {
        var compaction = new CompactionPolicy();

        assertThat(compaction.isDue(39 * MEGABYTE, 10 * MEGABYTE, false)).isFalse();
        assertThat(compaction.isDue(41 * MEGABYTE, 10 * MEGABYTE, false)).isTrue();
        assertThat(compaction.isDue(19 * MEGABYTE, 10 * MEGABYTE, true)).isFalse();
        assertThat(compaction.isDue(21 * MEGABYTE, 10 * MEGABYTE, true)).isTrue();
    }

    @Test
    void retriesOnlyAfterFileHasDoubled() {
        var compaction = new CompactionPolicy();
        compaction.recordAttempt(30 * MEGABYTE);

        assertThat(compaction.isDue(60 * MEGABYTE, 10 * MEGABYTE, true)).isFalse();
        assertThat(compaction.isDue(61 * MEGABYTE, 10 * MEGABYTE, true)).isTrue();
    }

    @Test
    void boundsFileSizeUnderRepeatedOverwrites() throws Exception {
        try (var store = DurableStore.open(DurableStoreTest.settings(directory))) {
            for (int round = 0; round < 40; round++) {
                overwrite(store, round);
                assertThat(CorruptionTest.dataFiles(directory)).isNotEmpty();
                assertThat(store.fileBytes()).isLessThan(16 * MEGABYTE);
            }
            assertThat(store.ioStats().bytes.sum()).isGreaterThan(40 * MEGABYTE);
            assertThat(store.counters().compactions.sum()).isPositive();
        }
        assertThat(CorruptionTest.dataFiles(directory)).hasSize(1);
        try (var store = DurableStore.open(DurableStoreTest.settings(directory))) {
            assertThat(store.map("m").get("key3").orElseThrow()[0]).isEqualTo((byte) 39);
        }
        assertThat(Files.size(CorruptionTest.dataFiles(directory).getFirst()))
                .isLessThan(16 * MEGABYTE);
    }

    /** Overwrites ten records, one megabyte in total, in separate commits. */
    private static void overwrite(DurableStore store, int round) {
        var stages = new ArrayList<CompletableFuture<Void>>();
        for (int key = 0; key < 10; key++) {
            byte[] value = new byte[(int) (MEGABYTE / 10)];
            value[0] = (byte) round;
            stages.add(
                    store.commit(List.of(Change.put("m", "key" + key, value)))
                            .toCompletableFuture());
        }
        CompletableFuture.allOf(stages.toArray(CompletableFuture[]::new)).join();
    }
}
