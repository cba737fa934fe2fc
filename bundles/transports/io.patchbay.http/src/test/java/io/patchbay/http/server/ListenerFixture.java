package io.patchbay.http.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.util.ResourceLeakDetector;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.http.HttpRoute;
import io.patchbay.api.http.RequestHandling;
import io.patchbay.net.EventLoops;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** A listener named {@code public} on a free port, with its own event loops. */
public final class ListenerFixture implements AutoCloseable {
    static final Map<String, Object> PUBLIC = Map.of(HttpRoute.LISTENER, "public");

    private final EventLoops loops;
    private final HttpListener listener;

    static {
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.PARANOID);
    }

    public ListenerFixture(Object... settings) {
        this(new EventLoops(Map.of("io.threads", 2)), settings);
    }

    private ListenerFixture(EventLoops loops, Object[] settings) {
        this.loops = loops;
        listener = new HttpListener(loops, properties(settings));
    }

    /** Starts a listener whose unauthenticated clients share a budget of that size. */
    static ListenerFixture withBudget(String size) {
        return new ListenerFixture(
                new EventLoops(Map.of("io.threads", 1, "unauthenticated.limit", size)),
                new Object[0]);
    }

    /** Builds properties from alternating keys and values, with defaults for host and port. */
    static Map<String, Object> properties(Object... settings) {
        var properties = new HashMap<String, Object>();
        properties.put("patchbay.config.file", "file:/etc/io.patchbay.http-public.cfg");
        properties.put("host", "127.0.0.1");
        properties.put("port", "0");
        // A default timeout must not close a connection that a test expects the server to close.
        properties.putAll(
                Map.of("request.timeout", "1h", "response.timeout", "1h", "idle.timeout", "1h"));
        for (int i = 0; i < settings.length; i += 2) {
            properties.put((String) settings[i], settings[i + 1]);
        }
        return properties;
    }

    public HttpListener listener() {
        return listener;
    }

    public EventLoops loops() {
        return loops;
    }

    public HttpRoute mount(
            String path, Function<HttpRequest, CompletionStage<HttpResponse>> handler) {
        var route = new TestRoute(path, handler);
        listener.bindRoute(route, PUBLIC);
        return route;
    }

    /** Mounts a route that selects the handling of each request. */
    public HttpRoute mountWithHandling(
            String path, Function<HttpRequest, RequestHandling> selector) {
        var route = new CustomHandlingRoute(path, selector);
        listener.bindRoute(route, PUBLIC);
        return route;
    }

    /** Mounts a route that echoes the method, path, query and body. */
    public HttpRoute mountEcho(String path) {
        return mount(
                path,
                request ->
                        CompletableFuture.completedStage(
                                HttpResponse.of(
                                        200,
                                        "text/plain",
                                        request.method()
                                                + " "
                                                + request.path()
                                                + " "
                                                + request.query()
                                                + " "
                                                + new String(
                                                        request.body(),
                                                        java.nio.charset.StandardCharsets.UTF_8))));
    }

    public int port() {
        assertThat(listener.addresses()).hasSize(1);
        return ((InetSocketAddress) listener.addresses().get(0)).getPort();
    }

    RawHttpClient connect() throws IOException {
        return new RawHttpClient(new Socket("127.0.0.1", port()));
    }

    /** Sends a request and returns everything received until the server closes the connection. */
    String exchange(String request) throws IOException {
        try (RawHttpClient client = connect()) {
            client.send(request);
            return client.readToEnd();
        }
    }

    @Override
    public void close() {
        listener.deactivate();
        loops.close();
    }

    private record CustomHandlingRoute(String path, Function<HttpRequest, RequestHandling> selector)
            implements HttpRoute {
        @Override
        public RequestHandling handling(HttpRequest head) {
            return selector.apply(head);
        }

        @Override
        public CompletionStage<HttpResponse> handle(HttpRequest request) {
            return handling(request).handler().handle(request);
        }
    }

    private record TestRoute(
            String path, Function<HttpRequest, CompletionStage<HttpResponse>> handler)
            implements HttpRoute {
        @Override
        public CompletionStage<HttpResponse> handle(HttpRequest request) {
            return handler.apply(request);
        }
    }
}
