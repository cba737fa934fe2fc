package io.patchbay.http.client;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import io.patchbay.api.http.HttpResponse;

import java.net.URI;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** An outbound request in flight, which may be retried on another connection. */
record HttpClientCall(
        ClientRequest request,
        HttpHeaders headers,
        UpstreamServer server,
        CompletableFuture<HttpResponse> response) {
    /** Methods that send {@code Content-Length} even for an empty body (RFC 9110 section 8.6). */
    private static final Set<String> METHODS_WITH_BODY = Set.of("POST", "PUT", "PATCH");

    /**
     * Validates the request and adds the host and framing headers.
     *
     * @throws IllegalArgumentException if the URI, method or a header is invalid
     */
    static HttpClientCall of(ClientRequest request) {
        UpstreamServer server = UpstreamServer.of(request.uri());
        HttpMethod.valueOf(request.method()); // throws early if the method is not a valid token
        var headers = new DefaultHttpHeaders();
        request.headers().forEach((name, values) -> headers.add(name, values));
        headers.set(HttpHeaderNames.HOST, server.authority());
        boolean isStreamed = request.stream().isPresent();
        long length = isStreamed ? request.length() : request.body().length;
        if (length > 0 || (length == 0 && METHODS_WITH_BODY.contains(request.method()))) {
            headers.set(HttpHeaderNames.CONTENT_LENGTH, length);
        } else if (length < 0) {
            headers.set(HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderValues.CHUNKED);
        }
        return new HttpClientCall(request, headers, server, new CompletableFuture<>());
    }

    /**
     * Returns the first message to write: the full request, or only its head if the body is
     * streamed.
     */
    HttpRequest message() {
        HttpMethod method = HttpMethod.valueOf(request.method());
        if (request.stream().isPresent()) {
            return new DefaultHttpRequest(HttpVersion.HTTP_1_1, method, target(), headers);
        }
        ByteBuf body = Unpooled.wrappedBuffer(request.body());
        return new DefaultFullHttpRequest(
                HttpVersion.HTTP_1_1, method, target(), body, headers, EmptyHttpHeaders.INSTANCE);
    }

    private String target() {
        URI uri = request.uri();
        String path = uri.getRawPath().isEmpty() ? "/" : uri.getRawPath();
        return uri.getRawQuery() == null ? path : path + "?" + uri.getRawQuery();
    }
}
