package io.patchbay.net.outbound;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.outbound.ClientRequest;
import io.patchbay.api.outbound.ConnectionSettings;
import io.patchbay.api.outbound.OutboundException;

import java.net.URI;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** An outbound request in flight, which may be retried on another connection. */
record HttpClientCall(
        ClientRequest request,
        HttpHeaders headers,
        Duration connectTimeout,
        Duration timeout,
        CompletableFuture<HttpResponse> response) {
    /** Methods that send {@code Content-Length} even for an empty body (RFC 9110 section 8.6). */
    private static final Set<String> METHODS_WITH_BODY = Set.of("POST", "PUT", "PATCH");

    /**
     * Validates the request and adds the host and framing headers.
     *
     * @throws IllegalArgumentException if the URI, method or a header is invalid
     */
    static HttpClientCall of(ClientRequest request, ConnectionSettings settings) {
        URI uri = request.uri();
        if (uri.getHost() == null || !(isTls(uri) || "http".equalsIgnoreCase(uri.getScheme()))) {
            throw new IllegalArgumentException("URI must have an http or https scheme and a host");
        }
        HttpMethod.valueOf(request.method()); // throws early if the method is not a valid token
        var headers = new DefaultHttpHeaders();
        request.headers().forEach((name, values) -> headers.add(name, values));
        if (!headers.contains(HttpHeaderNames.HOST)) {
            headers.set(HttpHeaderNames.HOST, authority(uri));
        }
        headers.remove(HttpHeaderNames.CONTENT_LENGTH).remove(HttpHeaderNames.TRANSFER_ENCODING);
        boolean isStreamed = request.stream().isPresent();
        long length = isStreamed ? request.length() : request.body().length;
        if (length > 0 || (length == 0 && METHODS_WITH_BODY.contains(request.method()))) {
            headers.set(HttpHeaderNames.CONTENT_LENGTH, length);
        } else if (length < 0) {
            headers.set(HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderValues.CHUNKED);
        }
        return new HttpClientCall(
                request,
                headers,
                request.connectTimeout().orElse(settings.connectTimeout()),
                request.timeout().orElse(settings.timeoutOrDefault()),
                new CompletableFuture<>());
    }

    private static boolean isTls(URI uri) {
        return "https".equalsIgnoreCase(uri.getScheme());
    }

    private static int defaultPort(URI uri) {
        return isTls(uri) ? 443 : 80;
    }

    private static String authority(URI uri) {
        boolean isDefault = uri.getPort() < 0 || uri.getPort() == defaultPort(uri);
        return isDefault ? uri.getHost() : uri.getHost() + ":" + uri.getPort();
    }

    OutboundException timedOut() {
        String message = "the request timed out after " + timeout.toMillis() + " ms";
        return new OutboundException(OutboundException.Reason.TIMEOUT, message);
    }

    /** Returns a call with the same request and a response of its own. */
    HttpClientCall copy() {
        return new HttpClientCall(
                request, headers.copy(), connectTimeout, timeout, new CompletableFuture<>());
    }

    /** Proxies commonly allow tunnels only to TLS ports, so plain requests are not tunneled. */
    Route route(LiveCredentials.Snapshot credentials, Trust trust) {
        URI uri = request.uri();
        return new Route(
                uri.getHost(),
                uri.getPort() < 0 ? defaultPort(uri) : uri.getPort(),
                isTls(uri) ? trust : null,
                credentials.tls(),
                credentials.proxy(),
                isTls(uri) || headers.contains(HttpHeaderNames.UPGRADE));
    }

    /** Returns the head of the request. */
    HttpRequest head(Route route) {
        HttpMethod method = HttpMethod.valueOf(request.method());
        String target = target();
        HttpProxy proxy = route.proxy();
        if (proxy != null && !route.isTunneled()) {
            target = "http://" + authority(request.uri()) + target;
            if (proxy.authorization() != null) {
                headers.set(HttpHeaderNames.PROXY_AUTHORIZATION, proxy.authorization());
            }
        }
        return new DefaultHttpRequest(HttpVersion.HTTP_1_1, method, target, headers);
    }

    private String target() {
        URI uri = request.uri();
        String path = uri.getRawPath().isEmpty() ? "/" : uri.getRawPath();
        return uri.getRawQuery() == null ? path : path + "?" + uri.getRawQuery();
    }
}
