package io.patchbay.transport.http;

import io.patchbay.api.http.HttpResponse;
import io.patchbay.json.Json;

import java.util.List;
import java.util.Map;

/** Builds the transport responses that carry no WAMP messages. */
final class TransportResponses {
    private TransportResponses() {}

    static HttpResponse json(int status, Map<String, ?> body) {
        return HttpResponse.of(status, "application/json", Json.write(body));
    }

    static HttpResponse error(int status, String error) {
        return json(status, Map.of("error", error));
    }

    /** Returns the response for an unknown or closed connection. */
    static HttpResponse notFound() {
        return error(404, "transport_not_found");
    }

    static HttpResponse noSupportedProtocol(List<String> supported) {
        return json(400, Map.of("error", "no_supported_protocol", "supported", supported));
    }

    static HttpResponse methodNotAllowed(String method) {
        return error(405, "method_not_allowed").withHeader("allow", method + ", OPTIONS");
    }

    /** Returns the response to a CORS preflight request. */
    static HttpResponse preflight(String method) {
        return HttpResponse.of(204)
                .withHeader("access-control-allow-methods", method)
                .withHeader(
                        "access-control-allow-headers",
                        "content-type, x-csrf-token, last-event-id, cache-control")
                .withHeader("access-control-max-age", "600");
    }
}
