package io.patchbay.api.outbound;

import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Flow;

/**
 * An HTTP request for an {@link OutboundClient}.
 *
 * @param uri an {@code http} or {@code https} URI with a host
 * @param headers the values by header name; {@code host} defaults to that of the URI, and the
 *     client sets the body framing headers
 * @param body the complete body; empty if {@code stream} is present
 * @param stream the streamed body, requested only as fast as the server reads
 * @param length the length of the stream in bytes, or -1 if unknown
 * @param connectTimeout replaces the connect timeout of the settings
 * @param timeout replaces the timeout of the settings
 */
public record ClientRequest(
        String method,
        URI uri,
        Map<String, List<String>> headers,
        byte[] body,
        Optional<Flow.Publisher<ByteBuffer>> stream,
        long length,
        Optional<Duration> connectTimeout,
        Optional<Duration> timeout) {
    private static final List<String> IDEMPOTENT =
            List.of("GET", "HEAD", "PUT", "DELETE", "OPTIONS");

    /** Returns a request with a complete body, which may be empty. */
    public static ClientRequest of(
            String method, URI uri, Map<String, List<String>> headers, byte[] body) {
        return new ClientRequest(
                method,
                uri,
                headers,
                body,
                Optional.empty(),
                body.length,
                Optional.empty(),
                Optional.empty());
    }

    /** Returns a copy with a streamed body of the given length in bytes, or -1 if it is unknown. */
    public ClientRequest withStream(Flow.Publisher<ByteBuffer> publisher, long bytes) {
        return new ClientRequest(
                method,
                uri,
                headers,
                new byte[0],
                Optional.of(publisher),
                bytes,
                connectTimeout,
                timeout);
    }

    /** Returns a copy with timeouts of its own. */
    public ClientRequest withTimeouts(Duration connect, Duration response) {
        return new ClientRequest(
                method,
                uri,
                headers,
                body,
                stream,
                length,
                Optional.of(connect),
                Optional.of(response));
    }

    /**
     * Returns whether the request can safely be resent: its method is idempotent (RFC 9110 section
     * 9.2.2) and its body is not streamed.
     */
    public boolean isRetryable() {
        return stream.isEmpty() && IDEMPOTENT.contains(method);
    }
}
