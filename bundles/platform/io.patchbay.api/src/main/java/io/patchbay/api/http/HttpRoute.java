package io.patchbay.api.http;

import org.osgi.annotation.versioning.ConsumerType;

import java.util.concurrent.CompletionStage;

/**
 * Handles the requests for one path, regardless of host. The router does not authenticate them.
 * Register it as an OSGi service with the {@link #LISTENER} property. A listener is open while at
 * least one route is mounted on it.
 */
@ConsumerType
public interface HttpRoute extends HttpHandler {
    /** The service property that holds the listener name, {@code public} or {@code admin}. */
    String LISTENER = "patchbay.http.listener";

    /**
     * The optional service property that lists the route's URL in the startup summary under this
     * name.
     */
    String ENDPOINT = "patchbay.endpoint";

    /** The path that matches all requests that no other route of the listener matches. */
    String CATCH_ALL = "/*";

    /**
     * The path that matches the requests that no other route matches or that the {@link #CATCH_ALL}
     * route {@linkplain #declines declines}.
     */
    String FALLBACK = "*";

    /**
     * Returns an exact path such as {@code /ping}, or a prefix that ends with {@code /*} and
     * matches all paths below it.
     */
    String path();

    /**
     * Returns whether the listener's {@link #FALLBACK} route should handle a request instead.
     * Called only for the {@link #CATCH_ALL} route, and only if there is a fallback route. Called
     * on an event loop; must not block.
     */
    default boolean declines(HttpRequest head) {
        return false;
    }

    /**
     * Handles a request. Called on an event loop; must not block. The stage may complete on any
     * thread.
     */
    @Override
    CompletionStage<HttpResponse> handle(HttpRequest request);

    /**
     * Selects how to handle a request after its headers have arrived and before its body is read.
     * Override this method to set limits, stream the body or reject the request early. Called on an
     * event loop; must not block.
     */
    default RequestHandling handling(HttpRequest head) {
        return RequestHandling.aggregated(this);
    }
}
