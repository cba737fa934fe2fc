package io.patchbay.gateway.rest.route;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.RequestHandling;

import java.util.Map;

/** Serves all requests for a path. */
@FunctionalInterface
public interface PathEndpoint {
    /**
     * Selects the handler and limits for a request before its body is read.
     *
     * @param bindings the percent-encoded path parameters
     */
    RequestHandling accept(HttpRequest head, Map<String, String> bindings);

    /** Returns whether an upstream server, which may parse paths differently, serves requests. */
    default boolean isForwarding() {
        return false;
    }
}
