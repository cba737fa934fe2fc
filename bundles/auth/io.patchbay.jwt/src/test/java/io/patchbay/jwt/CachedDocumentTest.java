package io.patchbay.jwt;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

class CachedDocumentTest {
    private final List<CompletableFuture<String>> fetches = new ArrayList<>();
    private long nowS;
    private final CachedDocument<String> cache =
            new CachedDocument<>(
                    this::fetch,
                    Duration.ofSeconds(100),
                    Duration.ofSeconds(1000),
                    Duration.ofSeconds(10),
                    () -> Duration.ofSeconds(nowS).toNanos());

    private CompletionStage<String> fetch() {
        fetches.add(new CompletableFuture<>());
        return fetches.getLast();
    }

    private CompletableFuture<String> getAt(long seconds) {
        nowS = seconds;
        return cache.get().toCompletableFuture();
    }

    private void failFetch() {
        fetches.getLast().completeExceptionally(new IssuerException("down"));
    }

    @BeforeEach
    void fill() {
        getAt(0);
        fetches.getLast().complete("old");
    }

    @Test
    void refreshesAheadWithoutDelayingCallers() {
        assertThat(getAt(74)).isCompletedWithValue("old");
        assertThat(fetches).hasSize(1);

        assertThat(getAt(75)).isCompletedWithValue("old");
        assertThat(getAt(76)).isCompletedWithValue("old");
        assertThat(fetches).hasSize(2);
        fetches.getLast().complete("new");
        assertThat(getAt(77)).isCompletedWithValue("new");
    }

    @Test
    void doesNotUseExpiredDocumentOfAvailableIssuer() {
        CompletableFuture<String> result = getAt(100);
        fetches.getLast().complete("new");

        assertThat(result).isCompletedWithValue("new");
    }

    @Test
    void usesExpiredDocumentDuringOutageAndWaitsOnlyOnce() {
        CompletableFuture<String> first = getAt(100);
        failFetch();

        assertThat(first).isCompletedWithValue("old");
        assertThat(getAt(1099)).isCompletedWithValue("old");
        assertThat(cache.refresh()).isCompletedExceptionally();
    }

    @Test
    void alwaysFailsBeyondToleranceUntilIssuerRecovers() {
        for (int i = 0; i < 10; i++) {
            CompletableFuture<String> result = getAt(1100 + i);
            failFetch();
            assertThat(result).isCompletedExceptionally();
        }
        assertThat(fetches).hasSize(3);

        CompletableFuture<String> result = getAt(1110);
        fetches.getLast().complete("new");
        assertThat(result).isCompletedWithValue("new");
    }
}
