package io.patchbay.support.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;

class HandoverTest {
    private static final Duration NEVER = Duration.ofDays(1);

    private final AtomicInteger left = new AtomicInteger(10);

    private CompletionStage<List<String>> copyOne() {
        int count = left.decrementAndGet();
        return CompletableFuture.completedStage(count == 0 ? List.of() : List.of(count + " left"));
    }

    @Test
    void continuesWhileThereIsProgress() {
        assertThat(Handover.await(this::copyOne, () -> true, NEVER)).isTrue();
    }

    @Test
    void failsAtTimeoutOrWithoutReceiver() {
        assertThat(Handover.await(this::copyOne, () -> true, Duration.ZERO)).isFalse();
        assertThat(Handover.await(this::copyOne, () -> false, NEVER)).isFalse();
        assertThat(left).hasValue(8);
    }

    @Test
    @Tag("slow")
    void failsWithoutProgressOrAnswer() {
        assertThat(
                        Handover.await(
                                () -> CompletableFuture.completedStage(List.of("1 left")),
                                () -> true,
                                NEVER))
                .isFalse();
        assertThat(Handover.await(CompletableFuture::new, () -> true, Duration.ZERO)).isFalse();
    }
}
