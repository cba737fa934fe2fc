package io.patchbay.gateway.outbound;

import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.outbound.ClientRequest;
import io.patchbay.api.outbound.ConnectionSettings;
import io.patchbay.api.outbound.Outbound;
import io.patchbay.api.outbound.OutboundClient;
import io.patchbay.api.outbound.OutboundException;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.WampException;
import io.patchbay.gateway.outbound.ServiceAuthenticator.Credential;
import io.patchbay.gateway.outbound.ServiceSpec.Procedure;
import io.patchbay.json.Json;
import io.patchbay.spi.trace.TraceHeaders;
import io.patchbay.support.concurrent.Backoff;
import io.patchbay.support.health.ProblemKind;
import io.patchbay.support.health.ProblemReporter;
import io.patchbay.support.http.HeaderBuilder;
import io.patchbay.support.http.PercentEncoding;
import io.patchbay.support.http.UrlBuilder;
import io.patchbay.support.log.RateLimitedLog;
import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.MemoryBudget.Use;
import io.patchbay.support.memory.NodeMemory;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.DecodeLimitException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Handles WAMP invocations by sending HTTP requests to one service, retrying idempotent requests
 * after transient failures. Thread-safe and non-blocking.
 */
final class HttpServiceInvoker implements AutoCloseable {
    private static final Uri NOT_FOUND = Uri.of("wamp.error.not_found");
    static final Uri BAD_GATEWAY = Uri.of("bondy.error.bad_gateway");
    private static final Uri INVALID_ARGUMENT = Uri.of("bondy.error.invalid_argument");
    private static final Set<String> METHODS_WITHOUT_BODY = Set.of("GET", "DELETE", "HEAD");
    private static final Set<String> IDEMPOTENT_METHODS = Set.of("GET", "HEAD", "PUT", "DELETE");
    private static final Set<Integer> TRANSIENT_STATUSES = Set.of(502, 503, 504);
    private static final Set<OutboundException.Reason> CONNECTION_FAILURES =
            Set.of(
                    OutboundException.Reason.UNREACHABLE,
                    OutboundException.Reason.PROXY,
                    OutboundException.Reason.CLOSED);
    private static final String HEADERS = "_headers";
    private static final String BODY = "_body";
    private static final Pattern REQUEST_ID = Pattern.compile("[\\x21-\\x7e]{1,128}");

    private static final int MAX_RESPONSE_BYTES = 25_000_000;

    private static final Logger LOG = LoggerFactory.getLogger(HttpServiceInvoker.class);

    /** A body is held as bytes and as text, which can take two bytes per character. */
    private static final int BODY_COPIES = 3;

    private static final int EXCHANGE_BYTES = 32 * 1024;
    private static final Backoff BACKOFF =
            new Backoff(Duration.ofMillis(100), Duration.ofMinutes(1));

    private final String name;
    private final ProblemReporter problems = new ProblemReporter();
    private final OutboundClient client;
    private final ServiceSpec service;
    private final UrlBuilder baseUrl;
    private final Optional<ServiceAuthenticator> authenticator;
    private final boolean hasCredentials;
    private final Semaphore permits;
    private final RateLimitedLog failureLog = new RateLimitedLog(LOG);

    /** Outlasts the problem, which ends when there are no more requests. */
    private volatile @Nullable String latestError;

    HttpServiceInvoker(Outbound outbound, String name, ServiceDefinition definition) {
        String label = "HTTP service " + name;
        ConnectionSettings connection = definition.connection();
        this.name = name;
        this.service = definition.spec();
        this.baseUrl = service.url();
        this.permits = new Semaphore(service.pool().size());
        this.client = outbound.open(label, connection);
        this.authenticator =
                service.auth()
                        .map(auth -> new ServiceAuthenticator(outbound, label, auth, connection));
        this.hasCredentials =
                authenticator.isPresent()
                        || connection.oauth().isEnabled()
                        || connection.certificateFile().isPresent()
                        || !connection.headers().isEmpty();
    }

    /** Returns why the latest request failed, if it did. */
    Optional<String> error() {
        return Optional.ofNullable(latestError);
    }

    @Override
    public void close() {
        problems.close();
        client.close();
        authenticator.ifPresent(ServiceAuthenticator::close);
    }

    LocalSession.CallHandler handler(Procedure procedure) {
        return (details, payload) -> invoke(procedure, details, payload);
    }

    private CompletionStage<Payload> invoke(Procedure procedure, Dict details, Payload payload) {
        if (!permits.tryAcquire()) {
            throw failure(
                    ManagementError.TOO_MANY_REQUESTS,
                    "too many concurrent requests to the service");
        }
        try {
            PendingRequest request = prepare(procedure, details, payload);
            CompletableFuture<Payload> future = request.send().toCompletableFuture();
            future.whenComplete(
                    (done, failure) -> {
                        permits.release();
                        request.finished.complete(null);
                        request.memory.close();
                    });
            return future;
        } catch (RuntimeException e) {
            permits.release();
            throw e instanceof IllegalArgumentException invalid ? invalidArgument(invalid) : e;
        }
    }

    /** Encodes the request, so that the decoded arguments do not wait for the service. */
    private PendingRequest prepare(Procedure procedure, Dict details, Payload payload) {
        try (DecodeBudget budget =
                NodeMemory.SHARED
                        .realm(procedure.realm())
                        .openDecodeBudget(procedure.uri(), DecodeBudget.DEFAULT_LIMIT_BYTES)) {
            var arguments = new LinkedHashMap<>(payload.decode(budget).kwargs());
            var request = new PendingRequest(procedure, details, arguments, budget);
            request.reserveRequest();
            return request;
        } catch (DecodeLimitException e) {
            throw WampException.of(e);
        }
    }

    /** Charges headers or URL-encoded fields, which repeat the name for each item of a list. */
    private static void chargeFields(@Nullable Object fields, DecodeBudget budget) {
        if (fields instanceof Map<?, ?> map) {
            map.forEach((name, value) -> chargeField(name, value, budget));
        }
    }

    private static void chargeField(Object name, @Nullable Object value, DecodeBudget budget) {
        long before = budget.usedBytes();
        List<?> items = value instanceof List<?> list ? list : Collections.singletonList(value);
        for (Object item : items) {
            Json.chargeOutput(name, budget);
            Json.chargeOutput(item, budget);
        }
        budget.charge(2 * (budget.usedBytes() - before)); // percent-encoding triples the length
    }

    /**
     * A request without its credential. It can be sent repeatedly until the invocation completes or
     * is canceled.
     */
    private final class PendingRequest {
        private final Procedure procedure;
        private final Dict details;
        private final String method;
        private final UrlBuilder url;
        private final HeaderBuilder headers;
        private final byte[] body;
        private final CompletableFuture<?> finished = new CompletableFuture<>();

        private final MemoryAccount memory;

        private int retryCount;
        private boolean mayRefreshToken = true;
        private @Nullable Credential credential;

        PendingRequest(
                Procedure procedure,
                Dict details,
                Map<String, Object> arguments,
                DecodeBudget budget) {
            this.procedure = procedure;
            this.details = details;
            method = procedure.method().name();
            chargeFields(arguments.get(HEADERS), budget);
            headers = parseHeaders(details, arguments.remove(HEADERS));
            Object content = arguments.remove(BODY);
            boolean areArgumentsBody = content == null && !METHODS_WITHOUT_BODY.contains(method);
            arguments.forEach(
                    (name, value) -> {
                        if (!areArgumentsBody || procedure.path().contains(name)) {
                            chargeField(name, value, budget);
                        }
                    });
            UrlBuilder path =
                    new ServicePathTemplate(procedure.path(), procedure.encodedSlashes())
                            .expand(baseUrl, arguments);
            if (areArgumentsBody) {
                content = arguments;
                url = path;
            } else {
                url = path.parameters(arguments);
            }
            body = content == null ? new byte[0] : encodeBody(content, headers, budget);
            memory =
                    NodeMemory.SHARED
                            .realm(procedure.realm())
                            .input()
                            .openUnsheddable("a call of " + procedure.uri());
        }

        /** Charges the request, and releases the response to the previous attempt. */
        void reserveRequest() {
            long bytes =
                    EXCHANGE_BYTES
                            + body.length
                            + (long) BODY_COPIES
                                    * (url.toString().length()
                                            + DecodeBudget.sizeOf(headers.build()));
            memory.shrinkTo(bytes);
            if (memory.bytes() < bytes) {
                reserve(bytes);
            }
        }

        private void reserve(long bytes) {
            if (!memory.tryReserve(bytes, Use.TRAFFIC)) {
                throw failure(
                        WampError.UNAVAILABLE,
                        "memory limit reached: the realm has no room for the request to the service or its response");
            }
        }

        /** Makes one attempt, and further ones as needed. Attempts never overlap. */
        CompletionStage<Payload> send() {
            CompletableFuture<?> authenticated =
                    authenticator.isEmpty()
                            ? CompletableFuture.completedFuture(null)
                            : authenticator.get().credential().thenAccept(it -> credential = it);
            // Decoding a large response would delay the other connections of the event loop.
            return authenticated
                    .thenCompose(done -> exchange())
                    .handleAsync(
                            (response, failure) ->
                                    failure == null ? onResponse(response) : onFailure(failure),
                            Thread::startVirtualThread)
                    .thenCompose(next -> next);
        }

        private CompletableFuture<HttpResponse> exchange() {
            if (finished.isDone()) {
                throw new CancellationException();
            }
            reserveRequest();
            CompletableFuture<HttpResponse> response;
            try {
                response =
                        client.send(
                                toClientRequest(),
                                MAX_RESPONSE_BYTES,
                                bytes -> reserve(BODY_COPIES * bytes));
            } catch (IllegalArgumentException e) {
                throw invalidArgument(e);
            }
            finished.whenComplete((ignored, failure) -> response.cancel(true));
            return response;
        }

        private ClientRequest toClientRequest() {
            UrlBuilder target = url;
            if (credential != null) {
                String name = credential.apply().name();
                switch (credential.apply().placement()) {
                    case HEADER -> headers.set(name, credential.value());
                    case QUERY_PARAM -> target = url.parameters(Map.of(name, credential.value()));
                }
            }
            return ClientRequest.of(method, target.build(), headers.build(), body);
        }

        private CompletionStage<Payload> onResponse(HttpResponse response) {
            int status = response.status();
            if ((status == 401 || status == 403) && refreshToken()) {
                return send();
            }
            if (TRANSIENT_STATUSES.contains(status) && mayRetry()) {
                return retry();
            }
            if (status >= 500) {
                reportFailure("HTTP status " + status);
            } else {
                latestError = null;
                problems.clear(ProblemKind.HTTP_SERVICE_FAILING, name);
            }
            return toResult(response);
        }

        private CompletionStage<Payload> onFailure(Throwable failure) {
            if (finished.isDone() || WampException.unwrap(failure) instanceof WampException) {
                return CompletableFuture.failedStage(failure);
            }
            OutboundException cause = OutboundException.of(failure);
            if (CONNECTION_FAILURES.contains(cause.reason()) && mayRetry()) {
                return retry();
            }
            reportFailure(cause.getMessage());
            return CompletableFuture.failedStage(toWampException(cause));
        }

        private boolean refreshToken() {
            boolean isLast = !mayRefreshToken;
            mayRefreshToken = false;
            return credential != null && authenticator.orElseThrow().invalidate(credential, isLast);
        }

        private boolean mayRetry() {
            return retryCount < service.retries() && IDEMPOTENT_METHODS.contains(method);
        }

        private CompletionStage<Payload> retry() {
            long delayNanos = BACKOFF.jitteredDelayNanos(++retryCount);
            var afterDelay = CompletableFuture.delayedExecutor(delayNanos, TimeUnit.NANOSECONDS);
            return CompletableFuture.supplyAsync(this::send, afterDelay).thenCompose(next -> next);
        }

        private CompletionStage<Payload> toResult(HttpResponse response) {
            int status = response.status();
            var result = new LinkedHashMap<String, @Nullable Object>();
            result.put("status", status);
            result.put("headers", exposedHeaders(response));
            result.put("body", decodeBody(response));
            if (status / 100 == 2) {
                return CompletableFuture.completedStage(Payload.of(List.of(), result));
            }
            Payload error =
                    Payload.of(List.of("the service returned HTTP status " + status), result);
            return CompletableFuture.failedStage(new WampException(errorUri(status), error));
        }

        private @Nullable Object decodeBody(HttpResponse response) {
            Map<String, List<String>> fields = response.headers();
            boolean isCompressed =
                    !fields.getOrDefault("content-encoding", List.of()).stream()
                            .allMatch("identity"::equalsIgnoreCase);
            if (isCompressed) {
                return response.body();
            }
            var type = ContentType.of(fields.getOrDefault(ContentType.HEADER, List.of()));
            try {
                return type.decode(
                        response.body(), memory.openDecodeBudget(DecodeBudget.DEFAULT_LIMIT_BYTES));
            } catch (DecodeLimitException e) {
                throw WampException.of(e);
            }
        }

        /** Omits the request's URI, which may contain arguments and credentials. */
        private void reportFailure(String reason) {
            latestError = reason;
            problems.reportFailure(ProblemKind.HTTP_SERVICE_FAILING, name, reason);
            failureLog.warn(
                    procedure.uri(),
                    reason,
                    "Upstream request failed",
                    "realm",
                    procedure.realm(),
                    "procedure",
                    procedure.uri(),
                    "upstream",
                    baseUrl.build().getHost(),
                    "service",
                    name,
                    "authid",
                    details.get("caller_authid"),
                    "request_id",
                    details.get("_request_id"),
                    "reason",
                    reason);
        }
    }

    private static HeaderBuilder parseHeaders(Dict details, @Nullable Object argument) {
        var headers = new HeaderBuilder();
        Map<?, ?> given = argument instanceof Map<?, ?> map ? map : Map.of();
        given.forEach(
                (name, value) -> {
                    List<?> lines =
                            value instanceof List<?> list ? list : Collections.singletonList(value);
                    lines.stream()
                            .filter(Objects::nonNull)
                            .forEach(line -> headers.add(String.valueOf(name), line.toString()));
                });
        var correlation = new LinkedHashMap<>(TraceHeaders.toHeaders(details));
        if (details.get("_request_id") instanceof String id && REQUEST_ID.matcher(id).matches()) {
            correlation.put("x-request-id", id);
        }
        correlation.keySet().removeIf(name -> !headers.get(name).isEmpty());
        correlation.forEach(headers::set);
        return headers;
    }

    /** Encodes a body for the caller's content type, or else sets the one that suits it. */
    private static byte[] encodeBody(Object content, HeaderBuilder headers, DecodeBudget budget) {
        if (headers.get(ContentType.HEADER).isEmpty()) {
            headers.set(
                    ContentType.HEADER,
                    switch (content) {
                        case byte[] bytes -> "application/octet-stream";
                        case String text -> "text/plain; charset=utf-8";
                        default -> ContentType.JSON;
                    });
        }
        var type = ContentType.of(headers.get(ContentType.HEADER));
        if (content instanceof Map && type.type().equals(ContentType.FORM)) {
            chargeFields(content, budget);
        } else if (!(content instanceof byte[])) {
            Json.chargeOutput(content, budget);
        }
        return type.encode(content);
    }

    /** Returns the end-to-end headers. Only cookies cannot be joined (RFC 9110 section 5.3). */
    private Map<String, Object> exposedHeaders(HttpResponse response) {
        Set<String> hopByHop = HeaderBuilder.connectionOptions(response.headers());
        var exposed = new LinkedHashMap<String, Object>();
        for (Map.Entry<String, List<String>> header : response.headers().entrySet()) {
            String name = header.getKey();
            if (name.equals("set-cookie")) {
                if (!hasCredentials) { // or else the caller would get the router's session
                    exposed.put(name, header.getValue());
                }
            } else if (name.equals("content-length")
                    || !(hopByHop.contains(name) || HeaderBuilder.isConnectionHeader(name))) {
                exposed.put(name, withoutCredential(String.join(", ", header.getValue())));
            }
        }
        return exposed;
    }

    /** The URLs in {@code link} and {@code location} commonly repeat the request's query. */
    private String withoutCredential(String value) {
        return service.auth()
                .map(ServiceSpec.Auth::apply)
                .filter(apply -> apply.placement() == ServiceSpec.Placement.QUERY_PARAM)
                .map(apply -> Pattern.quote(PercentEncoding.encode(apply.name())))
                .map(name -> value.replaceAll("([?&]" + name + "=)[^&#>\\s]*", "$1***"))
                .orElse(value);
    }

    private static WampException invalidArgument(IllegalArgumentException cause) {
        return failure(WampError.INVALID_ARGUMENT, "invalid request: " + cause.getMessage());
    }

    /** Omits the cause's message, which may contain addresses. */
    private static WampException toWampException(OutboundException cause) {
        return switch (cause.reason()) {
            case TIMEOUT, CONNECT_TIMEOUT ->
                    failure(WampError.TIMEOUT, "the request to the service timed out");
            case CREDENTIALS ->
                    failure(WampError.UNAVAILABLE, "the router has no credentials for the service");
            case OVERLOADED ->
                    failure(WampError.UNAVAILABLE, "too many requests wait for the service");
            case CLOSED ->
                    failure(
                            BAD_GATEWAY,
                            "the service closed the connection before its response was complete");
            case TOO_LARGE ->
                    failure(
                            BAD_GATEWAY,
                            "the response body exceeds " + MAX_RESPONSE_BYTES + " bytes");
            default -> failure(BAD_GATEWAY, "the service cannot be reached");
        };
    }

    private static Uri errorUri(int status) {
        return switch (status) {
            case 400, 422 -> WampError.INVALID_ARGUMENT;
            case 401, 403 -> WampError.NOT_AUTHORIZED;
            case 404 -> NOT_FOUND;
            case 408, 504 -> WampError.TIMEOUT;
            case 429 -> ManagementError.TOO_MANY_REQUESTS;
            default -> status / 100 == 4 ? INVALID_ARGUMENT : BAD_GATEWAY;
        };
    }

    private static WampException failure(Uri error, String message) {
        return new WampException(error, Payload.of(message));
    }

    /** Uses a shared registration, so that calls are distributed round-robin across nodes. */
    static final Dict REGISTER_OPTIONS = Dict.of("invoke", "roundrobin");
}
