package io.patchbay.support.disk;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;

class StallDetectorTest {
    private final StallDetector detector = new StallDetector();

    private void tick(int ticks) {
        for (int i = 0; i < ticks; i++) {
            detector.tick();
        }
    }

    private void operate(int ticks) {
        Disk.Lease operation = detector.begin();
        tick(ticks);
        operation.close();
    }

    private CompletableFuture<Void> request() {
        var result = new CompletableFuture<Void>();
        detector.failOnStall(result, IOException::new);
        return result;
    }

    @Test
    void reportsHangingOperationAndThenFailsRequests() {
        Disk.Lease operation = detector.begin();
        CompletableFuture<Void> waiting = request();
        tick(StallDetector.STALLED_TICKS - 1);
        assertThat(detector.isSlow()).isTrue();
        assertThat(waiting).isNotDone();

        tick(1);
        assertThat(waiting).isCompletedExceptionally();
        assertThat(request()).isCompletedExceptionally();
        assertThat(detector.hasWaiters()).isFalse();

        operation.close();
        tick(1);
        assertThat(request()).isNotDone();
    }

    @Test
    void ignoresBusyDiskAndSingleDelay() {
        for (int i = 0; i < 100; i++) {
            operate(i == 50 ? 8 : 2);
            assertThat(detector.isSlow()).isFalse();
        }
    }

    @Test
    void reportsRepeatedDelaysWithoutFlapping() {
        operate(8);
        operate(8);
        for (int i = 0; i < 10; i++) {
            operate(8);
            tick(30);
            assertThat(detector.isSlow()).isTrue();
        }
        tick(64);
        assertThat(detector.isSlow()).isFalse();
    }
}
