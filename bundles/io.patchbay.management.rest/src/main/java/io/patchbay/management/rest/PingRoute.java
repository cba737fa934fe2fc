package io.patchbay.management.rest;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.http.HttpRoute;

import org.osgi.service.component.annotations.Component;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Liveness probe. Responds to {@code GET /ping} with 204, which shows that the process and its
 * event loops are running.
 */
@Component(property = HttpRoute.LISTENER + "=admin")
public final class PingRoute implements HttpRoute {
    @Override
    public String path() {
        return "/ping";
    }

    @Override
    public CompletionStage<HttpResponse> handle(HttpRequest request) {
        return CompletableFuture.completedStage(
                HttpMethodCheck.rejection(request).orElseGet(() -> HttpResponse.of(204)));
    }
}
