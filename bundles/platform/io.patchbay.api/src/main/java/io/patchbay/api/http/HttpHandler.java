package io.patchbay.api.http;

import java.util.concurrent.CompletionStage;

/** An asynchronous handler of HTTP requests. */
@FunctionalInterface
public interface HttpHandler {
    /**
     * Handles a request. Called on an event loop; must not block. The stage may complete on any
     * thread.
     */
    CompletionStage<HttpResponse> handle(HttpRequest request);
}
