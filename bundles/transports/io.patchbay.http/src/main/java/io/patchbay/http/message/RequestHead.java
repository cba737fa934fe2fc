package io.patchbay.http.message;

import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.patchbay.api.http.HttpExchange;
import io.patchbay.api.http.TargetUri;
import io.patchbay.api.transport.ConnectionInfo;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;

/**
 * A parsed request line and headers, with their validation.
 *
 * @param target the request target; empty if malformed
 * @param authority the requested host; empty if missing, invalid or ambiguous
 */
public record RequestHead(
        HttpRequest head, Optional<RequestTarget> target, Optional<UriAuthority> authority) {
    private static final byte[] EMPTY = {};
    private static final Pattern REQUEST_ID = Pattern.compile("[\\x21-\\x7e]{1,128}");

    /** The prefix of the headers that Netty adds to HTTP/2 requests. */
    private static final String INTERNAL_HEADER_PREFIX = "x-http2-";

    public static RequestHead of(HttpRequest head) {
        Optional<RequestTarget> target = RequestTarget.parse(head.uri());
        return new RequestHead(
                head, target, target.flatMap(parsedTarget -> authority(head, parsedTarget)));
    }

    /** Returns a placeholder for a request whose head was not received completely. */
    public static RequestHead placeholder() {
        return of(new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/"));
    }

    /**
     * Determines the host (RFC 9112 section 3.2). Exactly one {@code Host} header is required,
     * though HTTP/1.0 may omit it. The authority of an absolute URI takes precedence.
     */
    private static Optional<UriAuthority> authority(HttpRequest head, RequestTarget target) {
        List<String> hosts = head.headers().getAll(HttpHeaderNames.HOST);
        if (hosts.isEmpty() && head.protocolVersion().equals(HttpVersion.HTTP_1_0)) {
            return Optional.of(UriAuthority.NONE);
        }
        if (hosts.size() != 1) {
            return Optional.empty();
        }
        return UriAuthority.parse(target.authority().isEmpty() ? hosts.get(0) : target.authority());
    }

    /** Returns the error status if the request must be rejected before routing. */
    public Optional<HttpResponseStatus> rejection(int headersMax) {
        if (head.protocolVersion().majorVersion() != 1) {
            return Optional.of(HttpResponseStatus.HTTP_VERSION_NOT_SUPPORTED);
        }
        if (head.method().equals(HttpMethod.TRACE) || head.method().equals(HttpMethod.CONNECT)) {
            return Optional.of(HttpResponseStatus.METHOD_NOT_ALLOWED);
        }
        if (head.headers().size() > headersMax) {
            return Optional.of(HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE);
        }
        if (target.isEmpty() || authority.isEmpty() || hasAmbiguousLength()) {
            return Optional.of(HttpResponseStatus.BAD_REQUEST);
        }
        boolean hasExpectHeader = head.headers().contains(HttpHeaderNames.EXPECT);
        return hasExpectHeader && !HttpUtil.is100ContinueExpected(head)
                ? Optional.of(HttpResponseStatus.EXPECTATION_FAILED)
                : Optional.empty();
    }

    /** Returns whether two parsers could disagree on where the body ends (RFC 9112 section 6). */
    private boolean hasAmbiguousLength() {
        HttpHeaders headers = head.headers();
        List<String> encodings = headers.getAll(HttpHeaderNames.TRANSFER_ENCODING);
        boolean isChunked =
                encodings.size() == 1 && encodings.getFirst().equalsIgnoreCase("chunked");
        boolean hasUnsupportedEncoding = !encodings.isEmpty() && !(isChunked && supportsChunked());
        return hasUnsupportedEncoding || headers.getAll(HttpHeaderNames.CONTENT_LENGTH).size() > 1;
    }

    public boolean hasBody() {
        return HttpUtil.isTransferEncodingChunked(head) || contentLength() > 0;
    }

    /** Returns the {@code Content-Length}, or 0 if absent. */
    public long contentLength() {
        return HttpUtil.getContentLength(head, 0L);
    }

    public boolean isKeepAlive() {
        return HttpUtil.isKeepAlive(head);
    }

    public boolean expectsContinue() {
        return HttpUtil.is100ContinueExpected(head);
    }

    /** Returns whether the client supports chunked transfer encoding. */
    public boolean supportsChunked() {
        return head.protocolVersion().equals(HttpVersion.HTTP_1_1);
    }

    public boolean acceptsGzip() {
        return GzipCompressor.isAccepted(head.headers().getAll(HttpHeaderNames.ACCEPT_ENCODING));
    }

    public boolean isUpgradeRequest() {
        return head.headers().contains(HttpHeaderNames.UPGRADE)
                && head.headers()
                        .containsValue(HttpHeaderNames.CONNECTION, HttpHeaderValues.UPGRADE, true);
    }

    public boolean isHead() {
        return head.method().equals(HttpMethod.HEAD);
    }

    /** Returns the client's request ID if it is valid, otherwise a new random one. */
    public String resolveRequestId() {
        List<String> values = head.headers().getAll("x-request-id");
        if (values.size() == 1 && REQUEST_ID.matcher(values.getFirst()).matches()) {
            return values.getFirst();
        }
        var random = ThreadLocalRandom.current();
        HexFormat hex = HexFormat.of();
        return hex.toHexDigits(random.nextLong()) + hex.toHexDigits(random.nextLong());
    }

    public String path() {
        return target.map(RequestTarget::path).orElse("");
    }

    /** Builds the request for a route or an upgrade. The head must have passed validation. */
    public io.patchbay.api.http.HttpRequest toRequest(
            String method,
            ConnectionInfo peer,
            ForwardedHeaders forwardedHeaders,
            HttpExchange exchange) {
        RequestTarget parsedTarget = target.orElseThrow();
        boolean isProxied = forwardedHeaders.isTrusted(peer);
        ForwardedHeaders.Client client = resolveClient(peer, forwardedHeaders);
        return new io.patchbay.api.http.HttpRequest(
                method,
                uri(client, parsedTarget),
                parsedTarget.path(),
                parsedTarget.query(),
                headers(forwardedHeaders, isProxied),
                EMPTY,
                client.connection(),
                exchange);
    }

    /**
     * Returns the requested host if it is not allowed and the request could come from a browser on
     * this machine. That excludes TLS, because a browser verifies the host's certificate, and Unix
     * domain sockets. The head must have passed validation.
     */
    public Optional<String> findDisallowedHost(
            ConnectionInfo peer,
            ForwardedHeaders forwardedHeaders,
            AllowedHosts allowedHosts,
            boolean isBoundToLoopback) {
        if (peer.secure()) {
            return Optional.empty();
        }
        ForwardedHeaders.Client client = resolveClient(peer, forwardedHeaders);
        // A page can add forwarding headers, and must not reach a loopback listener that way.
        boolean isLocal =
                isLoopback(client.connection())
                        || (isBoundToLoopback
                                && isLoopback(peer)
                                && !forwardedHeaders.isTrusted(peer));
        if (!isLocal) {
            return Optional.empty();
        }
        String host = authority.orElseThrow().host();
        String forwardedHost = client.authority().host();
        if (!allowedHosts.allows(host)) {
            return Optional.of(host);
        }
        return forwardedHost.equals(host) || allowedHosts.allows(forwardedHost)
                ? Optional.empty()
                : Optional.of(forwardedHost);
    }

    private static boolean isLoopback(ConnectionInfo connection) {
        return connection.remote() instanceof InetSocketAddress inet
                && inet.getAddress() != null
                && inet.getAddress().isLoopbackAddress();
    }

    /** Returns the original client behind any trusted proxies. The head need not be valid. */
    public ConnectionInfo client(ConnectionInfo peer, ForwardedHeaders forwardedHeaders) {
        return resolveClient(peer, forwardedHeaders).connection();
    }

    private ForwardedHeaders.Client resolveClient(
            ConnectionInfo peer, ForwardedHeaders forwardedHeaders) {
        UriAuthority host = authority.orElse(UriAuthority.NONE);
        return forwardedHeaders.isTrusted(peer)
                ? forwardedHeaders.resolveClient(peer, host, head.headers())
                : ForwardedHeaders.resolveUntrusted(peer, host, head.headers());
    }

    private static TargetUri uri(ForwardedHeaders.Client client, RequestTarget target) {
        String scheme = client.connection().secure() ? "https" : "http";
        int port = client.authority().port();
        return new TargetUri(
                scheme,
                client.authority().host(),
                port == 0 ? TargetUri.defaultPort(scheme) : port,
                target.rawPath(),
                target.rawQuery(),
                target.hasQuery());
    }

    private Map<String, List<String>> headers(
            ForwardedHeaders forwardedHeaders, boolean isProxied) {
        var headers = new LinkedHashMap<String, List<String>>();
        for (Map.Entry<String, String> header : head.headers()) {
            String name = header.getKey().toLowerCase(Locale.ROOT);
            boolean isHidden =
                    name.startsWith(INTERNAL_HEADER_PREFIX)
                            || forwardedHeaders.shouldStrip(name, isProxied);
            if (!isHidden) {
                headers.computeIfAbsent(name, key -> new ArrayList<>(1)).add(header.getValue());
            }
        }
        if (!head.protocolVersion().equals(HttpVersion.HTTP_1_1)) {
            // RFC 9110 section 7.8: HTTP/1.0 has no upgrades.
            headers.remove("upgrade");
        }
        target.map(RequestTarget::authority)
                .filter(targetHost -> !targetHost.isEmpty())
                .ifPresent(targetHost -> headers.put("host", List.of(targetHost)));
        return headers;
    }
}
