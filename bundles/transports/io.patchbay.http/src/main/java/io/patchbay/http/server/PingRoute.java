package io.patchbay.http.server;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.http.HttpRoute;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Liveness probe. Responds to {@code GET /ping} with 204, which shows that the process and its
 * event loops are running. It is part of this bundle so that no deployment interrupts it.
 */
public final class PingRoute implements HttpRoute {
    @Override
    public String path() {
        return "/ping";
    }

    @Override
    public CompletionStage<HttpResponse> handle(HttpRequest request) {
        return CompletableFuture.completedStage(
                request.method().equals("GET")
                        ? HttpResponse.of(204)
                        : HttpResponse.of(405).withHeader("allow", "GET, HEAD"));
    }
}
