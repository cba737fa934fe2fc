package io.patchbay.gateway.outbound;

import io.patchbay.api.management.ManagementError;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.WampException;
import io.patchbay.gateway.outbound.AccessTokenProvider.RequestCredential;
import io.patchbay.gateway.outbound.ServiceSpec.Procedure;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.support.http.BoundedHttpClient;
import io.patchbay.support.http.ResponseTooLargeException;
import io.patchbay.support.log.RateLimitedLog;
import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.MemoryBudget.Use;
import io.patchbay.support.memory.NodeMemory;
import io.patchbay.support.retry.Backoff;
import io.patchbay.support.secret.SecretReferences;
import io.patchbay.support.trace.TraceHeaders;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.format.DecodeBudget;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;

/**
 * Handles WAMP invocations by sending HTTP requests to one service, retrying idempotent requests
 * after transient failures. Thread-safe and non-blocking.
 */
final class HttpServiceInvoker {
    private static final Uri NOT_FOUND = Uri.of("wamp.error.not_found");
    static final Uri BAD_GATEWAY = Uri.of("bondy.error.bad_gateway");
    private static final Uri INVALID_ARGUMENT = Uri.of("bondy.error.invalid_argument");
    private static final Set<String> METHODS_WITHOUT_BODY = Set.of("GET", "DELETE", "HEAD");
    private static final Set<String> IDEMPOTENT_METHODS = Set.of("GET", "HEAD", "PUT", "DELETE");
    private static final Set<Integer> TRANSIENT_STATUSES = Set.of(502, 503, 504);
    private static final String HEADERS = "_headers";
    private static final Pattern REQUEST_ID = Pattern.compile("[\\x21-\\x7e]{1,128}");

    /** Hop-by-hop headers (RFC 9110 section 7.6.1) and headers set by the HTTP client. */
    private static final Pattern RESTRICTED_HEADER =
            Pattern.compile(
                    "connection|content-length|expect|host|http2-settings|keep-alive|proxy-.*|te"
                            + "|trailer|transfer-encoding|upgrade",
                    Pattern.CASE_INSENSITIVE);

    private static final int MAX_RESPONSE_BYTES = 25_000_000;

    private static final Logger LOG = LoggerFactory.getLogger(HttpServiceInvoker.class);

    /** A body is held as bytes and as text, which can take two bytes per character. */
    private static final int BODY_COPIES = 3;

    private static final int EXCHANGE_BYTES = 32 * 1024;
    private static final Backoff BACKOFF =
            new Backoff(Duration.ofMillis(100), Duration.ofMinutes(1));

    private final BoundedHttpClient client;
    private final ServiceSpec service;
    private final String baseUrl;
    private final Optional<AccessTokenProvider> tokenProvider;
    private final Semaphore permits;
    private final RateLimitedLog failureLog = new RateLimitedLog(LOG);

    HttpServiceInvoker(BoundedHttpClient client, ServiceSpec service, SecretReferences secrets) {
        this.client = client;
        this.service = service;
        this.tokenProvider =
                service.auth().map(auth -> new AccessTokenProvider(client, auth, secrets));
        this.baseUrl = service.url();
        this.permits = new Semaphore(service.pool().size());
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
            var request =
                    new PendingRequest(procedure, details, new LinkedHashMap<>(payload.kwargs()));
            request.reserveRequest();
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
            throw e;
        }
    }

    /**
     * A request without its credential. It can be sent repeatedly until the invocation completes or
     * is canceled.
     */
    private final class PendingRequest {
        private final Procedure procedure;
        private final Dict details;
        private final String method;
        private final String uri;
        private final Map<String, String> headers;
        private final byte[] body;
        private final CompletableFuture<?> finished = new CompletableFuture<>();

        private final MemoryAccount memory;

        private int retryCount;
        private boolean mayRefreshToken = true;

        PendingRequest(Procedure procedure, Dict details, Map<String, Object> arguments) {
            this.procedure = procedure;
            this.details = details;
            headers = parseHeaders(arguments.remove(HEADERS));
            method = procedure.method().name();
            String path = baseUrl + new ServicePathTemplate(procedure.path()).expand(arguments);
            boolean hasBody = !METHODS_WITHOUT_BODY.contains(method);
            uri = hasBody ? path : withQuery(path, arguments);
            body = hasBody ? Json.write(arguments) : new byte[0];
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
                            + (long) BODY_COPIES * (uri.length() + DecodeBudget.sizeOf(headers));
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
            return tokenProvider
                    .map(AccessTokenProvider::credential)
                    .orElseGet(() -> CompletableFuture.completedStage(RequestCredential.NONE))
                    .thenCompose(this::exchange)
                    .handle(this::retryOrComplete)
                    .thenCompose(next -> next);
        }

        private CompletableFuture<HttpResponse<byte[]>> exchange(RequestCredential credential) {
            if (finished.isDone()) {
                throw new CancellationException();
            }
            HttpRequest request;
            try {
                request = toHttpRequest(credential);
            } catch (IllegalArgumentException e) {
                throw failure(
                        WampError.INVALID_ARGUMENT, "invalid request header: " + e.getMessage());
            }
            reserveRequest();
            var response =
                    client.send(
                            request,
                            service.timeout(),
                            MAX_RESPONSE_BYTES,
                            bytes -> reserve(BODY_COPIES * bytes));
            finished.whenComplete((ignored, failure) -> response.cancel(true));
            return response;
        }

        private CompletionStage<Payload> retryOrComplete(
                @Nullable HttpResponse<byte[]> response, @Nullable Throwable failure) {
            int status = response == null ? 0 : response.statusCode();
            if (mayRefreshToken && (status == 401 || status == 403) && tokenProvider.isPresent()) {
                mayRefreshToken = false;
                tokenProvider.get().invalidate();
                return send();
            }
            Throwable cause = WampException.unwrap(failure);
            boolean isTransient =
                    response == null
                            ? isConnectionFailure(cause)
                            : TRANSIENT_STATUSES.contains(status);
            if (isTransient
                    && retryCount < service.retries()
                    && IDEMPOTENT_METHODS.contains(method)) {
                long delayNanos = BACKOFF.jitteredDelayNanos(++retryCount);
                var afterDelay =
                        CompletableFuture.delayedExecutor(delayNanos, TimeUnit.NANOSECONDS);
                return CompletableFuture.supplyAsync(this::send, afterDelay)
                        .thenCompose(next -> next);
            }
            if ((response == null || status >= 500) && !finished.isDone()) {
                logFailure(response == null ? String.valueOf(cause) : "HTTP status " + status);
            }
            if (response == null) {
                return CompletableFuture.failedStage(toWampException(cause));
            }
            if (isJson(response)) {
                reserve(Json.estimateStructureBytes(response.body()));
            }
            return toResult(response);
        }

        /** Omits the request's URI, which may contain arguments and credentials. */
        private void logFailure(String reason) {
            failureLog.warn(
                    procedure.uri(),
                    reason,
                    "Upstream request failed",
                    "realm",
                    procedure.realm(),
                    "procedure",
                    procedure.uri(),
                    "upstream",
                    URI.create(baseUrl).getHost(),
                    "authid",
                    details.get("caller_authid"),
                    "request_id",
                    details.get("_request_id"),
                    "reason",
                    reason);
        }

        private HttpRequest toHttpRequest(RequestCredential credential) {
            String target =
                    credential.isHeader() || credential.value().isEmpty()
                            ? uri
                            : withQuery(uri, Map.of(credential.name(), credential.value()));
            HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(target));
            TraceHeaders.toHeaders(details).forEach(request::setHeader);
            if (details.get("_request_id") instanceof String id
                    && REQUEST_ID.matcher(id).matches()) {
                request.setHeader("x-request-id", id);
            }
            headers.forEach(request::setHeader);
            if (credential.isHeader()) {
                request.setHeader(credential.name(), credential.value());
            }
            if (body.length > 0) {
                request.setHeader("content-type", "application/json");
            }
            return request.method(method, HttpRequest.BodyPublishers.ofByteArray(body)).build();
        }
    }

    private static Map<String, String> parseHeaders(@Nullable Object argument) {
        var headers = new LinkedHashMap<String, String>();
        Map<?, ?> given = argument instanceof Map<?, ?> map ? map : Map.of();
        for (Map.Entry<?, ?> header : given.entrySet()) {
            String name = String.valueOf(header.getKey());
            if (RESTRICTED_HEADER.matcher(name).matches()) {
                String message = "header '" + name + "' cannot be set by the caller";
                throw failure(WampError.INVALID_ARGUMENT, message);
            }
            if (header.getValue() != null) {
                headers.put(name, header.getValue().toString());
            }
        }
        return headers;
    }

    /** Appends query parameters to a URI. */
    private static String withQuery(String uri, Map<String, ?> parameters) {
        String query = FormEncoding.encode(parameters);
        return query.isEmpty() ? uri : uri + (uri.contains("?") ? "&" : "?") + query;
    }

    private static boolean isConnectionFailure(@Nullable Throwable cause) {
        return !(cause instanceof WampException
                        || cause instanceof CancellationException
                        || cause instanceof ResponseTooLargeException)
                && !isTimeout(cause);
    }

    private static boolean isTimeout(@Nullable Throwable cause) {
        return cause instanceof TimeoutException || cause instanceof HttpTimeoutException;
    }

    private static WampException toWampException(@Nullable Throwable cause) {
        if (cause instanceof WampException wampException) {
            return wampException;
        }
        if (cause instanceof ResponseTooLargeException) {
            return failure(BAD_GATEWAY, String.valueOf(cause.getMessage()));
        }
        return isTimeout(cause)
                ? failure(WampError.TIMEOUT, "the request to the service timed out")
                : failure(BAD_GATEWAY, "the service cannot be reached");
    }

    private static CompletionStage<Payload> toResult(HttpResponse<byte[]> response) {
        int status = response.statusCode();
        var result = new LinkedHashMap<String, Object>();
        result.put("status", status);
        result.put("body", decodeBody(response));
        if (status / 100 == 2) {
            return CompletableFuture.completedStage(Payload.of(List.of(), result));
        }
        Payload error = Payload.of(List.of("the service returned HTTP status " + status), result);
        return CompletableFuture.failedStage(new WampException(errorUri(status), error));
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

    private static boolean isJson(HttpResponse<?> response) {
        return response.headers().firstValue("content-type").orElse("").contains("json");
    }

    /** Parses a JSON body. Returns any other body, including malformed JSON, as a string. */
    private static Object decodeBody(HttpResponse<byte[]> response) {
        Object json;
        try {
            json = isJson(response) ? Json.readUntrusted(response.body()) : null;
        } catch (InvalidJsonException e) {
            json = null;
        }
        return json == null ? new String(response.body(), StandardCharsets.UTF_8) : json;
    }

    private static WampException failure(Uri error, String message) {
        return new WampException(error, Payload.of(message));
    }

    /** Uses a shared registration, so that calls are distributed round-robin across nodes. */
    static final Dict REGISTER_OPTIONS = Dict.of("invoke", "roundrobin");
}
