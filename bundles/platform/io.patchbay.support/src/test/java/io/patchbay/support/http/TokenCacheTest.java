package io.patchbay.support.http;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

class TokenCacheTest {
    private final List<CompletableFuture<TokenCache.Token>> requests = new ArrayList<>();
    private Duration now = Duration.ZERO;
    private final TokenCache cache =
            new TokenCache(this::fetch, Duration.ofSeconds(20), () -> now.toNanos());

    private CompletableFuture<TokenCache.Token> fetch() {
        requests.add(new CompletableFuture<>());
        return requests.getLast();
    }

    private void issue(String token) {
        requests.getLast().complete(new TokenCache.Token(token, Duration.ofMinutes(1)));
    }

    private void failRequest() {
        requests.getLast().completeExceptionally(new IOException("unavailable"));
    }

    @Test
    void usesTokenUntilItExpiresWhileItsRefreshFails() {
        CompletableFuture<String> first = cache.get();
        issue("a");
        assertThat(first).isCompletedWithValue("a");

        for (now = Duration.ofSeconds(40); now.toSeconds() < 60; now = now.plusMillis(10)) {
            assertThat(cache.get()).isCompletedWithValue("a");
            failRequest();
        }

        assertThat(requests).hasSizeBetween(3, 10);
        assertThat(cache.get()).isCompletedExceptionally();
    }

    @Test
    void recoversWithinTheMaximumBackoff() {
        for (; now.toMinutes() < 10; now = now.plusSeconds(1)) {
            CompletableFuture<String> token = cache.get();
            failRequest();
            assertThat(token).isCompletedExceptionally();
        }

        now = now.plusSeconds(10);
        CompletableFuture<String> token = cache.get();
        issue("a");

        assertThat(token).isCompletedWithValue("a");
    }
}
