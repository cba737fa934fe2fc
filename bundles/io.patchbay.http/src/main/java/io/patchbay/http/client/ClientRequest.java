package io.patchbay.http.client;

import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Flow;

/**
 * An outbound request for {@link HttpClient}.
 *
 * @param uri an {@code http} or {@code https} URI with a host
 * @param headers the values by header name, excluding {@code host} and the body framing headers
 * @param body the complete body; empty if {@code stream} is present
 * @param stream the streamed body, requested only as fast as the server reads
 * @param length the length of the stream in bytes, or -1 if unknown
 * @param connectTimeout the timeout for opening a new connection
 * @param timeout the maximum time from sending the request to receiving the response head
 */
public record ClientRequest(
        String method,
        URI uri,
        Map<String, List<String>> headers,
        byte[] body,
        Optional<Flow.Publisher<ByteBuffer>> stream,
        long length,
        Duration connectTimeout,
        Duration timeout) {

    /**
     * Returns whether the request can safely be resent: its method is idempotent (RFC 9110 section
     * 9.2.2) and its body is not streamed.
     */
    public boolean isRetryable() {
        return stream.isEmpty()
                && List.of("GET", "HEAD", "PUT", "DELETE", "OPTIONS").contains(method);
    }
}
