package io.patchbay.gateway.rest;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.wamp.Dict;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The correlation data of a request.
 *
 * @param id the client's {@code x-request-id}, or a random ID
 * @param options the call options that propagate the ID and any W3C Trace Context to the callee
 */
record TraceContext(String id, Dict options) {
    private static final Pattern TRACEPARENT =
            Pattern.compile("[0-9a-f]{2}-[0-9a-f]{32}-[0-9a-f]{16}-[0-9a-f]{2}.*");

    static TraceContext of(HttpRequest request) {
        String id = request.exchange().requestId();
        Dict options = Dict.of("_request_id", id);
        String parent = singleValue(request.header("traceparent"));
        if (TRACEPARENT.matcher(parent).matches()) {
            options = options.with("_traceparent", parent);
            String state = String.join(",", request.header("tracestate"));
            options = state.isEmpty() ? options : options.with("_tracestate", state);
        }
        return new TraceContext(id, options);
    }

    /** Sets the request ID of a response, replacing one that an upstream server has echoed. */
    HttpResponse addTo(HttpResponse response) {
        var headers = new LinkedHashMap<>(response.headers());
        headers.put("x-request-id", List.of(id));
        return new HttpResponse(response.status(), headers, response.body(), response.stream());
    }

    private static String singleValue(List<String> values) {
        return values.size() == 1 ? values.getFirst() : "";
    }
}
