package io.patchbay.gateway.rest.action;

import io.patchbay.api.gateway.ActionRequest;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.spi.trace.TraceHeaders;
import io.patchbay.support.http.HeaderBuilder;
import io.patchbay.wamp.format.LetterCase;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Decides which headers cross the gateway when it forwards a request. */
final class ForwardHeaders {
    static final String PRESERVE_HOST = "preserve_host";

    /**
     * Encoding, conditional and range headers. The client's values are dropped when the gateway
     * itself has to read the response.
     */
    private static final Set<String> REPRESENTATION_HEADERS =
            Set.of("accept-encoding", "if-modified-since", "if-none-match", "if-range", "range");

    private final ActionRequest request;
    private final HttpRequest inbound;
    private final HeaderBuilder headers = new HeaderBuilder();

    private ForwardHeaders(ActionRequest request) {
        this.request = request;
        this.inbound = request.http();
    }

    /**
     * Returns the headers of the upstream request.
     *
     * @throws IllegalArgumentException if one is invalid
     */
    static Map<String, List<String>> of(ActionRequest request) {
        return new ForwardHeaders(request).build();
    }

    private Map<String, List<String>> build() {
        Map<String, Object> action = request.action();
        if (Boolean.TRUE.equals(action.get(PRESERVE_HOST)) && !inbound.target().host().isEmpty()) {
            headers.set("host", inbound.target().authority());
        }
        if (action.get(ForwardTemplates.HEADERS) instanceof Map<?, ?> configured) {
            configured.forEach(
                    (name, value) -> setConfigured(LetterCase.lower(String.valueOf(name)), value));
        }
        boolean replacesBody = action.containsKey("body");
        if (replacesBody
                && !(action.get("body") instanceof byte[])
                && isFromClient("content-encoding")) {
            headers.remove("content-encoding");
        }
        if (ForwardAction.isWebSocketUpgrade(inbound)
                && !request.hasResponseTemplate()
                && !replacesBody) {
            addHandshakeHeaders();
        }
        inbound.connection()
                .address()
                .ifPresent(address -> headers.set("x-forwarded-for", address.getHostAddress()));
        headers.set("x-forwarded-proto", inbound.target().scheme())
                .set("x-forwarded-host", inbound.target().authority())
                .set("x-forwarded-port", Integer.toString(inbound.target().port()));
        propagate("x-request-id", "_request_id");
        propagate(TraceHeaders.PARENT, TraceHeaders.PARENT_OPTION);
        propagate(TraceHeaders.STATE, TraceHeaders.STATE_OPTION);
        return headers.build();
    }

    /** The client's own {@code host} is not among these; see {@link ForwardTemplates}. */
    private void setConfigured(String name, @Nullable Object value) {
        if (HeaderBuilder.isConnectionHeader(name) && !name.equals("host")) {
            return;
        }
        List<String> received = inbound.header(name);
        boolean isUnchanged = !received.isEmpty() && join(received).equals(value);
        if (!isUnchanged) {
            headers.set(name, fieldLines(value));
        } else if (!(request.hasResponseTemplate() && REPRESENTATION_HEADERS.contains(name))) {
            headers.set(name, received); // keeps the client's separate field lines
        }
    }

    private static List<String> fieldLines(@Nullable Object value) {
        return value instanceof List<?> values
                ? values.stream().map(String::valueOf).toList()
                : List.of(String.valueOf(value));
    }

    private static String join(List<String> lines) {
        return lines.size() == 1 ? lines.getFirst() : String.join(", ", lines);
    }

    private boolean isFromClient(String name) {
        return headers.get(name).equals(inbound.header(name));
    }

    /** Sets a correlation header, unless the action gives it a value of its own. */
    private void propagate(String name, String option) {
        String value = request.traceOptions().string(option);
        if (value != null && (headers.get(name).isEmpty() || isFromClient(name))) {
            headers.set(name, value);
        }
    }

    /** Adds the headers that a WebSocket handshake needs, even if the action omits them. */
    private void addHandshakeHeaders() {
        headers.set("connection", "upgrade").set("upgrade", ForwardAction.WEBSOCKET);
        for (Map.Entry<String, List<String>> header : inbound.headers().entrySet()) {
            String name = header.getKey();
            boolean isNeeded = name.startsWith("sec-websocket-") || name.equals("origin");
            if (isNeeded && headers.get(name).isEmpty()) {
                headers.set(name, header.getValue());
            }
        }
    }

    /** Returns an upstream response without the headers of its connection. */
    static HttpResponse endToEnd(HttpResponse response) {
        Set<String> hopByHop = HeaderBuilder.connectionOptions(response.headers());
        String framing = response.status() == 101 ? "upgrade" : "content-length";
        var headers = new LinkedHashMap<>(response.headers());
        headers.keySet()
                .removeIf(
                        name ->
                                !name.equals(framing)
                                        && (hopByHop.contains(name)
                                                || HeaderBuilder.isConnectionHeader(name)));
        return new HttpResponse(response.status(), headers, response.body(), response.stream());
    }
}
