package io.patchbay.http.client;

import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.net.Dialer;
import io.patchbay.net.EventLoops;

import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import javax.net.ssl.SSLException;

/**
 * A non-blocking HTTP/1.1 client that runs on the router's event loops. It streams bodies in both
 * directions concurrently and accepts a response that arrives before the request is complete. Idle
 * connections are pooled briefly. Registered as an OSGi service; thread-safe.
 */
@Component(service = HttpClient.class)
public final class HttpClient {
    private final Dialer dialer;
    private final ClientConnectionPool pool = new ClientConnectionPool();
    private volatile @Nullable SslContext tls;

    @Activate
    public HttpClient(@Reference EventLoops loops) {
        this.dialer = new Dialer(loops, "http-client", Optional.empty());
    }

    /**
     * Sends a request. The future completes on an event loop when the response head arrives. The
     * response body is a stream that the caller must consume or cancel. Canceling the future aborts
     * the request. If the server accepts an {@code upgrade} header, the stream is an {@link
     * UpgradedConnection}.
     *
     * <p>The future fails with {@link java.net.http.HttpTimeoutException} on a timeout, or with
     * another {@link IOException} if the server is unreachable, disconnects without responding or
     * sends invalid HTTP. A {@linkplain ClientRequest#isRetryable retryable} request is resent once
     * if a reused connection closes before the response arrives.
     *
     * @throws IllegalArgumentException if the URI, method or a header is invalid
     */
    public CompletableFuture<HttpResponse> send(ClientRequest request) {
        HttpClientCall call = HttpClientCall.of(request);
        HttpClientConnection pooled = pool.acquire(call.server());
        if (pooled == null) {
            dial(call);
        } else {
            pooled.begin(call);
        }
        return call.response();
    }

    /**
     * Connects from a virtual thread, because the DNS lookup and loading the trust store may block.
     */
    private void dial(HttpClientCall call) {
        Thread.startVirtualThread(() -> resolveAndDial(call));
    }

    private void resolveAndDial(HttpClientCall call) {
        try {
            UpstreamServer server = call.server();
            SslContext context = server.isTls() ? tls() : null;
            dialer.dial(
                    new InetSocketAddress(InetAddress.getByName(server.host()), server.port()),
                    call.request().connectTimeout(),
                    channel ->
                            new HttpClientConnection(channel, server, pool, this::dial)
                                    .install(context, call),
                    call.response()::completeExceptionally);
        } catch (IOException | RuntimeException e) {
            call.response().completeExceptionally(e);
        }
    }

    private SslContext tls() throws SSLException {
        SslContext context = tls;
        if (context == null) {
            context = SslContextBuilder.forClient().sslProvider(SslProvider.JDK).build();
            tls = context;
        }
        return context;
    }

    @Deactivate
    public void close() {
        pool.close();
    }
}
