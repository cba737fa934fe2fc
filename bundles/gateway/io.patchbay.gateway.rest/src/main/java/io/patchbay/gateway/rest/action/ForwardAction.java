package io.patchbay.gateway.rest.action;

import static java.util.concurrent.CompletableFuture.completedStage;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;

import io.patchbay.api.gateway.ActionRequest;
import io.patchbay.api.gateway.ActionResult;
import io.patchbay.api.gateway.GatewayActionHandler;
import io.patchbay.api.http.HttpExchange;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.http.TargetUri;
import io.patchbay.api.outbound.ClientRequest;
import io.patchbay.api.outbound.OutboundException;
import io.patchbay.api.outbound.OutboundException.Reason;
import io.patchbay.api.session.WampException;
import io.patchbay.gateway.rest.action.UpstreamPool.Server;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.net.outbound.UpgradedConnection;
import io.patchbay.support.http.UrlBuilder;
import io.patchbay.support.log.RateLimitedLog;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.LetterCase;

import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * The {@code forward} action, which proxies a request to one of several upstream HTTP servers.
 * Without a response template, the upstream response is streamed back to the client.
 */
public final class ForwardAction implements GatewayActionHandler {
    static final String WEBSOCKET = "websocket";

    private static final RateLimitedLog LOG =
            new RateLimitedLog(LoggerFactory.getLogger(ForwardAction.class));

    /** The statuses with which a server says that it cannot serve requests at present. */
    private static final Set<Integer> UNAVAILABLE_STATUSES = Set.of(502, 503, 504);

    /** The TLS engine of a paused upstream connection, and its records that exceed one read. */
    private static final int TLS_DOWNLOAD_BYTES = 48 * 1024;

    private static final int MAX_RESPONSE_BYTES = 25_000_000;
    private static final int MAX_POOLS = 1_000;
    private static final String BAD_GATEWAY = "bondy.error.bad_gateway";
    private static final byte[] EMPTY_BODY = {};

    private final List<String> allowedHosts;
    private final UpstreamHealth health;
    private final BiFunction<UpstreamClients.Key, ClientRequest, CompletableFuture<HttpResponse>>
            http;

    /** By the value of {@code host}, so that operations share what they know about a server. */
    private final Cache<Object, UpstreamPool> pools =
            Caffeine.newBuilder().executor(Runnable::run).maximumSize(MAX_POOLS).build();

    /**
     * @param allowedHosts the allowed upstream hosts; if empty, any constant host in a
     *     specification is allowed
     * @param http sends a request, like {@link UpstreamClients#stream}
     */
    public ForwardAction(
            List<String> allowedHosts,
            UpstreamHealth health,
            BiFunction<UpstreamClients.Key, ClientRequest, CompletableFuture<HttpResponse>> http) {
        this.allowedHosts = allowedHosts;
        this.health = health;
        this.http = http;
    }

    @Override
    public String name() {
        return "forward";
    }

    @Override
    public Set<String> fieldsWithoutDefault() {
        var fields = new HashSet<>(ForwardTemplates.CONNECTION_KEYS);
        fields.addAll(List.of(ForwardTemplates.HOST, ForwardTemplates.SECRET_HEADERS, "body"));
        return fields;
    }

    @Override
    public Map<String, Object> defaults() {
        return Map.ofEntries(
                Map.entry("http_method", "{{request.method}}"),
                Map.entry(ForwardTemplates.PATH, "{{request.path}}"),
                Map.entry(ForwardTemplates.QUERY, "{{request.query_string}}"),
                Map.entry(
                        ForwardTemplates.HEADERS,
                        "{{request.headers |> without([authorization, cookie])}}"),
                Map.entry(ForwardTemplates.ENCODED_SLASHES, false),
                Map.entry(ForwardHeaders.PRESERVE_HOST, false),
                Map.entry("timeout", "{{defaults.timeout}}"),
                Map.entry("connect_timeout", "{{defaults.connect_timeout}}"),
                Map.entry("retries", "{{defaults.retries}}"),
                Map.entry("retry_timeout", "{{defaults.retry_timeout}}"));
    }

    /** A request-dependent host requires an allowlist, or else it would create an open proxy. */
    @Override
    public Map<String, String> validate(Map<String, ?> constants, Set<String> dynamicFields) {
        if (!(constants.get(ForwardHeaders.PRESERVE_HOST) instanceof Boolean)) {
            return Map.of(ForwardHeaders.PRESERVE_HOST, "true or false");
        }
        if (dynamicFields.contains(ForwardTemplates.HOST)) {
            return allowedHosts.isEmpty()
                    ? Map.of(
                            ForwardTemplates.HOST,
                            "a constant host, unless forward.hosts is configured")
                    : Map.of();
        }
        try {
            pool(constants);
            return Map.of();
        } catch (IllegalArgumentException e) {
            return Map.of(
                    ForwardTemplates.HOST,
                    "one or more http:// or https:// URLs without credentials or a query, each with a host allowed by forward.hosts");
        }
    }

    /** Throws an {@link IllegalArgumentException} if a host is invalid or not allowed. */
    private UpstreamPool pool(Map<String, ?> action) {
        return pools.get(
                Objects.requireNonNullElse(action.get(ForwardTemplates.HOST), ""),
                host ->
                        new UpstreamPool(
                                UpstreamPool.urlsOf(host), allowedHosts, System::nanoTime));
    }

    @Override
    public boolean supportsStreaming() {
        return true;
    }

    @Override
    public String upstream(Map<String, ?> action) {
        try {
            return pool(action).name();
        } catch (IllegalArgumentException e) {
            return ""; // perform rejects the request
        }
    }

    @Override
    public CompletionStage<ActionResult> perform(ActionRequest request) {
        return perform(request, origin -> {});
    }

    /** Performs the action, and passes the origin of the server of each attempt to a listener. */
    public CompletionStage<ActionResult> perform(
            ActionRequest request, Consumer<String> onAttempt) {
        try {
            return new ForwardedRequest(request, onAttempt).send();
        } catch (IllegalArgumentException e) {
            String message =
                    "cannot forward the request: the upstream request is invalid or not allowed";
            return completedStage(failed(400, "wamp.error.invalid_argument", message));
        }
    }

    /** Returns whether a request is a WebSocket opening handshake (RFC 6455 section 4.2.1). */
    public static boolean isWebSocketUpgrade(HttpRequest request) {
        return request.headers().containsKey("sec-websocket-key")
                && request.header("upgrade").stream().anyMatch(WEBSOCKET::equalsIgnoreCase)
                && request.method().equals("GET")
                && !request.exchange().isHead();
    }

    /** Returns whether the head of a request announces a body. */
    public static boolean hasBody(HttpRequest head) {
        List<String> length = head.header("content-length"); // the listener allows only one
        return head.headers().containsKey("transfer-encoding")
                || !(length.isEmpty() || length.getFirst().equals("0"));
    }

    private static ActionResult.Failed failed(int status, String uri, String message) {
        return new ActionResult.Failed(
                Map.of(
                        "status_code", (long) status,
                        "error_uri", uri,
                        "args", List.of(message),
                        "kwargs", Map.of("message", message),
                        "details", Map.of()));
    }

    /** One forwarded request, including its retries. Attempts never overlap. */
    private final class ForwardedRequest {
        private final Map<String, Object> action;
        private final ActionRequest request;
        private final Consumer<String> onAttempt;
        private final HttpExchange exchange;
        private final UpstreamPool pool;
        private final Map<String, List<String>> headers;
        private final byte[] body;
        private final List<Server> tried = new ArrayList<>(1);
        private final long startNanos = System.nanoTime();
        private long retries;

        private volatile boolean isAborted;

        ForwardedRequest(ActionRequest request, Consumer<String> onAttempt) {
            this.onAttempt = onAttempt;
            this.request = request;
            this.exchange = request.http().exchange();
            this.action = request.action();
            this.pool = pool(action);
            this.headers = ForwardHeaders.of(request);
            this.body = body();
        }

        private long number(String name) {
            return action.get(name) instanceof Number number ? number.longValue() : 0;
        }

        private Duration millis(String name) {
            return Duration.ofMillis(Math.max(1, number(name)));
        }

        private boolean hasElapsed(String limit) {
            return System.nanoTime() - startNanos >= TimeUnit.MILLISECONDS.toNanos(number(limit));
        }

        private String text(String name) {
            return String.valueOf(action.get(name));
        }

        private ClientRequest requestTo(Server server) {
            String method = LetterCase.upper(text("http_method"));
            ClientRequest upstream =
                    ClientRequest.of(method, target(server), headers, body)
                            .withTimeouts(millis("connect_timeout"), millis("timeout"));
            return isBodyStreamed()
                    ? upstream.withStream(exchange.body(), contentLength())
                    : upstream;
        }

        private URI target(Server server) {
            String path = text(ForwardTemplates.PATH);
            String query = text(ForwardTemplates.QUERY);
            UrlBuilder url = server.url.path(path.isEmpty() ? "/" : path);
            TargetUri inbound = request.http().target();
            // A lone question mark is significant (RFC 3986 section 6.2.3).
            boolean hasEmptyQuery = inbound.hasQuery() && inbound.query().isEmpty();
            return (query.isEmpty() && !hasEmptyQuery ? url : url.query(query)).build();
        }

        /** Returns the body specified by the action, or else the unmodified request body. */
        private byte[] body() {
            return action.containsKey("body") ? bytes(action.get("body")) : request.http().body();
        }

        /** Returns whether the request body is streamed, in which case it can be sent only once. */
        private boolean isBodyStreamed() {
            HttpRequest inbound = request.http();
            return !action.containsKey("body") && inbound.body().length == 0 && hasBody(inbound);
        }

        private long contentLength() {
            List<String> length = request.http().header("content-length");
            return length.isEmpty() ? -1 : Long.parseLong(length.getFirst());
        }

        private byte[] bytes(@Nullable Object value) {
            return switch (value) {
                case null -> EMPTY_BODY;
                case byte[] bytes -> bytes;
                case String text -> text.getBytes(StandardCharsets.UTF_8);
                default -> Json.write(value, exchange.openDecodeBudget());
            };
        }

        CompletionStage<ActionResult> send() {
            Server server = pool.select(tried);
            if (!tried.contains(server)) {
                tried.add(server);
            }
            ClientRequest sent = requestTo(server);
            onAttempt.accept(server.origin);

            var client =
                    (UpstreamClients.Key)
                            Objects.requireNonNull(action.get(ForwardTemplates.CLIENT));
            CompletableFuture<HttpResponse> pending = http.apply(client, sent);
            exchange.onAbort(
                    () -> {
                        isAborted = true;
                        pending.cancel(true);
                    });
            return pending.handle(
                            (response, failure) ->
                                    failure == null
                                            ? onResponse(server, sent, response)
                                            : onFailure(server, sent, failure))
                    .thenCompose(result -> result);
        }

        private CompletionStage<ActionResult> onFailure(
                Server server, ClientRequest sent, Throwable failure) {
            OutboundException cause = OutboundException.of(failure);
            boolean isAtFault = reportFailure(server, cause);
            if (isAtFault || (cause.reason() == Reason.OVERLOADED && !isAborted)) {
                if (mayFailOver(sent, cause)
                        || (isAtFault && takeRetry(cause.isUnsent() || sent.isRetryable()))) {
                    return send();
                }
            }
            String message =
                    cause.reason() == Reason.CLOSED
                            ? "upstream server closed the connection without a response"
                            : "upstream server is unreachable";
            return completedStage(upstreamFailure(failure, message));
        }

        /** Returns whether the server is at fault, and is therefore avoided. */
        private boolean reportFailure(Server server, OutboundException cause) {
            if (isAborted || cause.reason() == Reason.REQUEST_BODY) {
                return false;
            }
            if (cause.reason() == Reason.CREDENTIALS || cause.reason() == Reason.OVERLOADED) {
                health.reportFailure(server.origin, cause.getMessage());
                return false;
            }
            reportFailure(server, cause.getMessage());
            return true;
        }

        /** Returns whether another server gets the request, even without {@code retries}. */
        private boolean mayFailOver(ClientRequest sent, OutboundException cause) {
            boolean isSafe = cause.isUnsent() || (sent.isRetryable() && !cause.isTimeout());
            return isSafe && tried.size() < pool.servers().size() && !hasElapsed("timeout");
        }

        private boolean takeRetry(boolean isSafe) {
            return isSafe
                    && !isAborted
                    && !hasElapsed("retry_timeout")
                    && retries++ < number("retries");
        }

        private void reportFailure(Server server, String reason) {
            health.reportFailure(server.origin, reason);
            if (pool.report(server, true)) {
                LOG.warn(
                        pool.name(),
                        server.base,
                        "Avoiding an upstream server that has failed",
                        "upstream",
                        server.base.getRawAuthority(),
                        "reason",
                        reason);
            }
        }

        private CompletionStage<ActionResult> onResponse(
                Server server, ClientRequest sent, HttpResponse head) {
            int status = head.status();
            HttpResponse response = head;
            if (UNAVAILABLE_STATUSES.contains(status)) {
                reportFailure(server, "HTTP status " + status);
                if (takeRetry(sent.isRetryable())) {
                    return aggregateBody(response).handle((a, b) -> a).thenCompose(a -> send());
                }
            } else if (status >= 500 && status <= 599) {
                // Not avoided, because the cause may be the request, which would fail on any
                // server.
                pool.report(server, false);
                health.reportFailure(server.origin, "HTTP status " + status);
            } else if (status == 101 || (status >= 200 && status < 500)) {
                response = ResponseObserver.observe(head, failure -> onEnd(server, failure));
            }
            if (UpgradedConnection.of(response).isPresent()) {
                return completedStage(passThrough(response));
            }
            if (status < 200 || status > 599) {
                aggregateBody(response).cancel(true);
                String message = "upstream server returned an invalid HTTP status";
                reportFailure(server, message);
                return completedStage(failed(502, BAD_GATEWAY, message));
            }
            if (server.origin.startsWith("https:") && !response.isEventStream()) {
                exchange.reserveMemory(TLS_DOWNLOAD_BYTES); // the listener handles a refusal
            }
            HttpResponse rewritten = withPublicUrls(response, sent);
            return request.hasResponseTemplate()
                    ? aggregateBody(response)
                            .whenComplete((bytes, error) -> reportIfLate(server, error))
                            .handle(
                                    (bytes, error) ->
                                            toResult(
                                                    rewritten,
                                                    bytes,
                                                    error,
                                                    exchange.openDecodeBudget()))
                    : completedStage(passThrough(rewritten));
        }

        private void onEnd(Server server, @Nullable Throwable failure) {
            if (failure == null) {
                pool.report(server, false);
                health.reportSuccess(server.origin);
            } else {
                OutboundException cause = OutboundException.of(failure);
                if (reportFailure(server, cause)) {
                    LOG.warn(
                            server.origin,
                            "body",
                            "Upstream response was cut off",
                            "upstream",
                            server.origin,
                            "request_id",
                            exchange.requestId(),
                            "reason",
                            cause.getMessage());
                }
            }
        }

        private void reportIfLate(Server server, @Nullable Throwable failure) {
            if (failure instanceof TimeoutException) {
                reportFailure(server, "the response body did not arrive in time");
            }
        }

        private HttpResponse withPublicUrls(HttpResponse response, ClientRequest sent) {
            if (Collections.disjoint(response.headers().keySet(), RedirectRewriter.HEADERS)) {
                return response;
            }
            String host = String.join("", headers.getOrDefault("host", List.of()));
            return new RedirectRewriter(
                            pool, request.http().target(), sent.uri().getRawPath(), host)
                    .rewrite(response);
        }

        /** The whole body must arrive within the timeout, because the client sees no progress. */
        private CompletableFuture<byte[]> aggregateBody(HttpResponse response) {
            var stream = response.stream().orElseThrow();
            var bytes = BodyAggregator.aggregate(stream, MAX_RESPONSE_BYTES, exchange);
            exchange.onAbort(() -> bytes.cancel(true));
            return bytes.orTimeout(millis("timeout").toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    private static ActionResult upstreamFailure(
            @Nullable Throwable failure, String fallbackMessage) {
        Throwable cause = WampException.unwrap(failure);
        boolean isTimeout =
                cause instanceof TimeoutException
                        || (cause instanceof OutboundException outbound && outbound.isTimeout());
        ActionResult.Failed result = failed(502, BAD_GATEWAY, fallbackMessage);
        if (isTimeout) {
            result = failed(504, "bondy.error.timeout", "upstream server timed out");
        } else if (cause instanceof OutboundException it && it.reason() == Reason.OVERLOADED) {
            result =
                    failed(
                            503,
                            "wamp.error.unavailable",
                            "too many requests wait for the upstream server");
        }
        return new ActionResult.Failed(result.error(), cause);
    }

    private static ActionResult passThrough(HttpResponse response) {
        return new ActionResult.DirectResponse(ForwardHeaders.endToEnd(response));
    }

    private static ActionResult toResult(
            HttpResponse response,
            byte @Nullable [] body,
            @Nullable Throwable failure,
            DecodeBudget budget) {
        if (body == null) {
            return upstreamFailure(failure, "failed to read the upstream response body");
        }
        var headers = new HashMap<String, Object>();
        response.headers().forEach((name, values) -> headers.put(name, String.join(", ", values)));
        List<String> cookies = response.headers().getOrDefault("set-cookie", List.of());
        if (cookies.size() > 1) {
            headers.put("set-cookie", cookies); // cannot be combined (RFC 9110 section 5.3)
        }
        var view = new HashMap<String, Object>();
        view.put("status_code", (long) response.status());
        view.put("headers", headers);
        boolean isEncoded =
                !"identity".equals(headers.getOrDefault("content-encoding", "identity"));
        view.put(
                "body",
                isEncoded
                        ? body
                        : decodeBody(body, String.valueOf(headers.get("content-type")), budget));
        view.put("uri", headers.getOrDefault("location", ""));
        view.put("error_uri", BAD_GATEWAY);
        if (response.status() >= 500) {
            return new ActionResult.Failed(
                    view, new IOException("the upstream returned this status"));
        }
        return response.status() < 400
                ? new ActionResult.Succeeded(view)
                : new ActionResult.Failed(view);
    }

    private static @Nullable Object decodeBody(byte[] body, String type, DecodeBudget budget) {
        if (body.length > 0 && (type.contains("msgpack") || type.contains("cbor"))) {
            return body; // even if it happens to be valid UTF-8
        }
        try {
            return type.contains("json") && body.length > 0
                    ? Json.readUntrusted(body, budget)
                    : textOrBinary(body);
        } catch (InvalidJsonException e) {
            return textOrBinary(body);
        }
    }

    private static Object textOrBinary(byte[] body) {
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(body)).toString();
        } catch (CharacterCodingException e) {
            return body;
        }
    }
}
