package io.patchbay.api.http;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Flow;

/**
 * An HTTP response with a complete or a streamed body.
 *
 * <p>The server subscribes to a stream when it sends the response, and requests chunks as fast as
 * the client reads them. Emitted chunks must not be modified. The subscription is canceled if the
 * client disconnects or no body is allowed, as for {@code HEAD}. If the stream fails, the response
 * is aborted. A {@code content-length} header is honored for a stream and must then be correct.
 *
 * @param headers the header values by name, in the order in which they are sent
 * @param body the complete body; empty if there is a stream
 */
public record HttpResponse(
        int status,
        Map<String, List<String>> headers,
        byte[] body,
        Optional<Flow.Publisher<ByteBuffer>> stream) {
    private static final byte[] EMPTY_BODY = {};

    /** Returns a response without a body. */
    public static HttpResponse of(int status) {
        return of(status, EMPTY_BODY);
    }

    public static HttpResponse of(int status, byte[] body) {
        return new HttpResponse(status, Map.of(), body, Optional.empty());
    }

    public static HttpResponse of(int status, String contentType, byte[] body) {
        return new HttpResponse(
                status, Map.of("content-type", List.of(contentType)), body, Optional.empty());
    }

    public static HttpResponse of(int status, String contentType, String body) {
        return of(status, contentType, body.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns a response with a streamed body; see {@link BodyWriter}. */
    public static HttpResponse streamed(int status, Flow.Publisher<ByteBuffer> stream) {
        return new HttpResponse(status, Map.of(), EMPTY_BODY, Optional.of(stream));
    }

    /**
     * Returns a copy with an additional header value. Existing values of the header are preserved.
     */
    public HttpResponse withHeader(String header, String value) {
        var newHeaders = new LinkedHashMap<>(headers);
        newHeaders.merge(header, List.of(value), HttpResponse::concat);
        return new HttpResponse(status, newHeaders, body, stream);
    }

    private static List<String> concat(List<String> first, List<String> second) {
        var all = new ArrayList<>(first);
        all.addAll(second);
        return List.copyOf(all);
    }

    /** Returns whether the header {@code content-type} announces server-sent events. */
    public boolean isEventStream() {
        List<String> type = headers.getOrDefault("content-type", List.of());
        return !type.isEmpty() && type.getFirst().startsWith("text/event-stream");
    }
}
