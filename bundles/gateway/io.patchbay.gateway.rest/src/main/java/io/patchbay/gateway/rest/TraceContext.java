package io.patchbay.gateway.rest;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.gateway.rest.spec.ApiOperation;
import io.patchbay.spi.trace.Span;
import io.patchbay.spi.trace.TraceHeaders;
import io.patchbay.support.plugin.Tracing;
import io.patchbay.wamp.Dict;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;

/**
 * The correlation data of a request.
 *
 * @param id the client's {@code x-request-id}, or a random ID
 * @param options the call options that propagate the ID and any W3C Trace Context to the callee
 * @param span the span of the request, or {@code null} if tracing is not installed
 */
record TraceContext(String id, Dict options, @Nullable Span span) {
    /** Starts tracing a request, which {@link #finish} ends. */
    static TraceContext start(HttpRequest request, ApiOperation operation) {
        String id = request.exchange().requestId();
        List<String> parents = request.header(TraceHeaders.PARENT);
        Dict options =
                Dict.of(
                                TraceHeaders.toOptions(
                                        parents.size() == 1 ? parents.getFirst() : null,
                                        String.join(",", request.header(TraceHeaders.STATE))))
                        .with("_request_id", id);
        String route = operation.resource().path();
        Span span =
                Tracing.isEnabled()
                        ? Tracing.start(Span.Kind.SERVER, operation.method() + " " + route, options)
                        : null;
        if (span == null) {
            return new TraceContext(id, options, null);
        }
        span.setAttribute("http.request.method", operation.method());
        span.setAttribute("http.route", route);
        span.setAttribute("url.scheme", request.target().scheme());
        span.setAttribute("url.path", request.path());
        span.setAttribute("patchbay.api", operation.resource().version().api());
        span.setAttribute("patchbay.request_id", id);
        return new TraceContext(id, span.inject(options), span);
    }

    /** Ends the span and sets the request ID, replacing one that an upstream server has echoed. */
    HttpResponse finish(HttpResponse response) {
        if (span != null) {
            span.setAttribute("http.response.status_code", (long) response.status());
            span.end(response.status() < 500 ? null : Integer.toString(response.status()));
        }
        var headers = new LinkedHashMap<>(response.headers());
        headers.put("x-request-id", List.of(id));
        return new HttpResponse(response.status(), headers, response.body(), response.stream());
    }
}
