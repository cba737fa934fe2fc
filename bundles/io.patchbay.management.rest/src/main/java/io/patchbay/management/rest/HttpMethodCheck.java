package io.patchbay.management.rest;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;

import java.util.Optional;

/** Restricts a route to GET and HEAD requests. */
final class HttpMethodCheck {
    private HttpMethodCheck() {}

    /** Returns a 405 response if the method is not allowed, otherwise empty. */
    static Optional<HttpResponse> rejection(HttpRequest request) {
        return request.method().equals("GET")
                ? Optional.empty()
                : Optional.of(HttpResponse.of(405).withHeader("allow", "GET, HEAD"));
    }
}
