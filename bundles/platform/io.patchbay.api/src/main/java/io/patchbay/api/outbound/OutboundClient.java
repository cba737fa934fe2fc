package io.patchbay.api.outbound;

import io.patchbay.api.http.HttpResponse;

import org.osgi.annotation.versioning.ProviderType;

import java.net.Socket;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

import javax.net.ssl.SSLContext;

/**
 * Connects with one set of {@link ConnectionSettings}. Changed files and secrets take effect within
 * seconds; an invalid replacement is reported and the valid one stays. Thread-safe.
 *
 * <p>HTTP requests use HTTP/1.1 and pooled connections, and follow no redirects. They carry the
 * configured headers, which replace those of the request, and a cached OAuth token. If the server
 * rejects an OAuth token with 401, a request without a streamed body is repeated once with a new
 * token. An {@linkplain ClientRequest#isRetryable idempotent} request is also repeated if a pooled
 * connection was stale. The names of response headers are in lower case. A connection is reused for
 * at most a minute. The connections of all clients share a limit; see {@link
 * OutboundException.Reason#OVERLOADED}.
 *
 * <p>Methods that return a future do not block. The callbacks of the future may run on an event
 * loop and must not block either. It fails with an {@link OutboundException}, and canceling it
 * aborts the request.
 */
@ProviderType
public interface OutboundClient extends AutoCloseable {
    /**
     * Sends a request and completes when the head of the response arrives. The body is a stream
     * that the caller must consume or cancel.
     *
     * <p>The timeout limits how long the server may neither read nor send while it is awaited,
     * until the response ends. It does not limit a wait for the request body before the response
     * begins, nor a wait for the caller to consume the response.
     *
     * @throws IllegalArgumentException if the URI, the method or a header is invalid
     */
    CompletableFuture<HttpResponse> stream(ClientRequest request);

    /**
     * Sends a request and reads the whole response, all within the timeout.
     *
     * @param maxBytes the size limit of the response body
     * @param onData receives the size of each part of the body, for memory accounting; an exception
     *     aborts the request and fails the future
     * @throws IllegalArgumentException if the URI, the method or a header is invalid
     */
    CompletableFuture<HttpResponse> send(ClientRequest request, int maxBytes, LongConsumer onData);

    /** Like {@link #send(ClientRequest, int, LongConsumer)}, without memory accounting. */
    default CompletableFuture<HttpResponse> send(ClientRequest request, int maxBytes) {
        return send(request, maxBytes, bytes -> {});
    }

    /** Like {@link #send(ClientRequest, int)}, but discards a response body of any size. */
    CompletableFuture<HttpResponse> sendDiscardingBody(ClientRequest request);

    /**
     * Connects a socket for another protocol, through the proxy if there is one. Blocks; the
     * connect timeout applies to each step.
     *
     * @param sockets returns a new, unconnected socket for each address of the host. The caller
     *     closes the last one. To abort this method, it also closes any that it returns later
     * @return the last socket, or a TLS socket on top of it whose server has been verified
     */
    Socket connect(Supplier<Socket> sockets, String host, int port, boolean isTls)
            throws OutboundException;

    /**
     * Returns the current TLS context, for a library that opens its own connections. Call it for
     * each connection, and enable host name verification. May block on file I/O.
     */
    SSLContext tlsContext() throws OutboundException;

    /**
     * Names the cause of a TLS connection that failed before the server's first message. With TLS
     * 1.3, that is when a rejected client certificate shows.
     */
    OutboundException explain(Throwable failure);

    /**
     * Returns the configured headers by lower-case name, with secrets resolved. With OAuth, {@code
     * authorization} has a new token, because the caller cannot report a rejected one.
     */
    CompletableFuture<Map<String, String>> headers();

    /**
     * Requests a new OAuth access token, for a protocol that does not send it as a header.
     *
     * @throws IllegalStateException if the settings have no OAuth credentials
     */
    CompletableFuture<String> fetchAccessToken();

    /**
     * Like {@link Outbound#resolveSecrets}, but returns the latest valid value without blocking.
     * The client keeps each text up to date until it is closed.
     */
    CompletableFuture<String> secret(String text);

    /** Closes the idle connections and stops reloading. Requests in flight are not aborted. */
    @Override
    void close();
}
