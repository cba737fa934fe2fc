package io.patchbay.gateway.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.gateway.rest.spec.TrafficPolicy;

import org.junit.jupiter.api.Test;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;

class TrafficFilterTest {
    private final TrafficFilter filter =
            new TrafficFilter(
                    new TrafficPolicy(
                            Optional.empty(),
                            Optional.of(new Semaphore(1)),
                            Optional.empty(),
                            Optional.empty(),
                            Optional.empty()));

    @Test
    void rejectsRequestsAboveConcurrencyLimitUntilOneCompletes() {
        var ok = CompletableFuture.completedFuture(HttpResponse.of(200));
        var pending = new CompletableFuture<HttpResponse>();
        send(pending);

        assertThat(send(ok).join().status()).isEqualTo(503);
        pending.completeExceptionally(new IllegalStateException());
        assertThat(send(ok).join().status()).isEqualTo(200);
    }

    private CompletableFuture<HttpResponse> send(CompletableFuture<HttpResponse> response) {
        var connection =
                new ConnectionInfo("http", "public", new InetSocketAddress(0), false, List.of());
        var request = new HttpRequest("GET", "/", Map.of(), Map.of(), new byte[0], connection);
        return filter.filter(request, cached -> response).toCompletableFuture();
    }
}
