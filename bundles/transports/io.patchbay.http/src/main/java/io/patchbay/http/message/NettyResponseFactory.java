package io.patchbay.http.message;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.patchbay.api.http.HttpResponse;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Validates a route's response and converts it to a Netty message.
 *
 * @param defaultHeaders the headers to add unless the route sets them
 */
public record NettyResponseFactory(
        RequestHead request,
        HttpResponse response,
        Map<String, String> defaultHeaders,
        boolean keepAlive) {
    /** Headers that the listener sets and a route cannot override. */
    private static final Set<String> RESERVED_HEADERS =
            Set.of("connection", "content-length", "date", "keep-alive", "transfer-encoding");

    private static final int RETRY_AFTER_S = 1;

    /**
     * Builds a response with a complete body.
     *
     * @throws IllegalArgumentException if the status or a header is invalid
     */
    public DefaultFullHttpResponse full() {
        boolean sendsBody = !request.isHead() && mayHaveBody(response.status());
        ByteBuf body =
                sendsBody && response.body().length > 0
                        ? Unpooled.wrappedBuffer(response.body())
                        : Unpooled.EMPTY_BUFFER;
        var message = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status(), body);
        HttpHeaders headers = message.headers();
        addHeaders(headers);
        if (mayHaveBody(response.status())) {
            headers.set(HttpHeaderNames.CONTENT_LENGTH, response.body().length);
        }
        return message;
    }

    /**
     * Builds the head of a streamed response. {@link io.patchbay.net.http.OutgoingBody} enforces a
     * declared length. Without one, the body is chunked or delimited by closing the connection.
     *
     * @throws IllegalArgumentException if the status or a header is invalid
     */
    public DefaultHttpResponse streamed() {
        var message = new DefaultHttpResponse(HttpVersion.HTTP_1_1, status());
        HttpHeaders headers = message.headers();
        addHeaders(headers);
        long length = length(response);
        if (length >= 0) {
            headers.set(HttpHeaderNames.CONTENT_LENGTH, length);
        } else if (mayHaveBody(response.status())
                && !request.isHead()
                && request.supportsChunked()) {
            headers.set(HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderValues.CHUNKED);
        }
        return message;
    }

    /**
     * Returns the declared {@code Content-Length}, or -1 if absent.
     *
     * @throws IllegalArgumentException if the header is invalid
     */
    public static long length(HttpResponse response) {
        for (var header : response.headers().entrySet()) {
            if (header.getKey().equalsIgnoreCase("content-length")) {
                List<String> values = header.getValue();
                long length = values.size() == 1 ? Long.parseLong(values.get(0)) : -1;
                if (length < 0) {
                    throw new IllegalArgumentException("Invalid Content-Length: " + values);
                }
                return length;
            }
        }
        return -1;
    }

    public static boolean mayHaveBody(int status) {
        return status != 204 && status != 304;
    }

    private HttpResponseStatus status() {
        if (response.status() < 200 || response.status() > 599) {
            throw new IllegalArgumentException(
                    "HTTP status must be from 200 to 599: " + response.status());
        }
        return HttpResponseStatus.valueOf(response.status());
    }

    private void addHeaders(HttpHeaders headers) {
        for (var header : response.headers().entrySet()) {
            if (!RESERVED_HEADERS.contains(header.getKey().toLowerCase(Locale.ROOT))) {
                headers.add(header.getKey(), header.getValue());
            }
        }
        headers.set(HttpHeaderNames.DATE, DateHeader.now());
        if (response.status() == 503 && !headers.contains(HttpHeaderNames.RETRY_AFTER)) {
            headers.setInt(HttpHeaderNames.RETRY_AFTER, RETRY_AFTER_S);
        }
        for (var header : defaultHeaders.entrySet()) {
            if (!headers.contains(header.getKey())) {
                headers.set(header.getKey(), header.getValue());
            }
        }
        HttpUtil.setKeepAlive(headers, request.head().protocolVersion(), keepAlive);
        if (headers.contains(HttpHeaderNames.UPGRADE)) {
            headers.add(HttpHeaderNames.CONNECTION, HttpHeaderValues.UPGRADE);
        }
    }
}
