package io.patchbay.gateway.outbound;

import io.patchbay.api.management.ManagementError;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.WampException;
import io.patchbay.gateway.outbound.AccessTokenProvider.RequestCredential;
import io.patchbay.gateway.outbound.ServiceSpec.Procedure;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.support.http.BoundedHttpClient;
import io.patchbay.support.http.PercentEncoding;
import io.patchbay.support.http.ResponseTooLargeException;
import io.patchbay.support.retry.Backoff;
import io.patchbay.support.secret.SecretReferences;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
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

    /** Hop-by-hop headers (RFC 9110 section 7.6.1) and headers set by the HTTP client. */
    private static final Pattern RESTRICTED_HEADER =
            Pattern.compile(
                    "connection|content-length|expect|host|http2-settings|keep-alive|proxy-.*|te"
                            + "|trailer|transfer-encoding|upgrade",
                    Pattern.CASE_INSENSITIVE);

    private static final int MAX_RESPONSE_BYTES = 25_000_000;
    private static final Backoff BACKOFF =
            new Backoff(Duration.ofMillis(100), Duration.ofMinutes(1));

    private final BoundedHttpClient client;
    private final ServiceSpec service;
    private final String baseUrl;
    private final Optional<AccessTokenProvider> tokenProvider;
    private final AtomicInteger inFlight = new AtomicInteger();

    HttpServiceInvoker(BoundedHttpClient client, ServiceSpec service, SecretReferences secrets) {
        this.client = client;
        this.service = service;
        this.tokenProvider =
                service.auth().map(auth -> new AccessTokenProvider(client, auth, secrets));
        this.baseUrl = service.url();
    }

    LocalSession.CallHandler handler(Procedure procedure) {
        ServicePathTemplate path = ServicePathTemplate.parse(procedure.path());
        return (details, payload) -> invoke(procedure, path, payload);
    }

    private CompletionStage<Payload> invoke(
            Procedure procedure, ServicePathTemplate path, Payload payload) {
        if (inFlight.incrementAndGet() > service.pool().size()) {
            inFlight.decrementAndGet();
            throw new WampException(
                    ManagementError.TOO_MANY_REQUESTS,
                    Payload.of("too many concurrent requests to the service"));
        }
        try {
            var request =
                    new PendingRequest(procedure, path, new LinkedHashMap<>(payload.kwargs()));
            CompletableFuture<Payload> future = send(request, 0, true).toCompletableFuture();
            future.whenComplete(
                    (done, failure) -> {
                        inFlight.decrementAndGet();
                        request.finish();
                    });
            return future;
        } catch (RuntimeException e) {
            inFlight.decrementAndGet();
            throw e;
        }
    }

    /**
     * A request without its credential. It can be sent repeatedly until the invocation completes or
     * is canceled.
     */
    private final class PendingRequest {
        private final String method;
        private final String uri;
        private final Map<String, String> headers;
        private final byte[] body;
        private final CompletableFuture<?> finished = new CompletableFuture<>();

        PendingRequest(
                Procedure procedure, ServicePathTemplate template, Map<String, Object> arguments) {
            headers = parseHeaders(arguments.remove(HEADERS));
            method = procedure.method().name();
            String path = baseUrl + template.expand(arguments);
            boolean hasBody = !METHODS_WITHOUT_BODY.contains(method);
            uri = hasBody ? path : withQuery(path, arguments);
            body = hasBody ? Json.write(arguments) : new byte[0];
        }

        CompletableFuture<HttpResponse<byte[]>> send(RequestCredential credential) {
            if (finished.isDone()) {
                throw new CancellationException();
            }
            CompletableFuture<HttpResponse<byte[]>> future =
                    client.send(
                            buildRequest(this, credential), service.timeout(), MAX_RESPONSE_BYTES);
            finished.whenComplete((ignored, failure) -> future.cancel(true));
            return future;
        }

        void finish() {
            finished.complete(null);
        }

        private HttpRequest toHttpRequest(RequestCredential credential) {
            String target =
                    credential.isHeader() || credential.value().isEmpty()
                            ? uri
                            : withQuery(uri, Map.of(credential.name(), credential.value()));
            HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(target));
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
        if (argument instanceof Map<?, ?> map) {
            map.forEach(
                    (key, value) -> {
                        String name = String.valueOf(key);
                        if (RESTRICTED_HEADER.matcher(name).matches()) {
                            throw failure(
                                    WampError.INVALID_ARGUMENT,
                                    "header '" + name + "' cannot be set by the caller");
                        }
                        if (value != null) {
                            headers.put(name, value.toString());
                        }
                    });
        }
        return headers;
    }

    /** Appends query parameters to a URI, omitting {@code null} values. */
    private static String withQuery(String uri, Map<String, ?> parameters) {
        var query = new StringBuilder(uri);
        parameters.forEach(
                (name, value) -> {
                    List<?> values =
                            value instanceof List<?> list ? list : Collections.singletonList(value);
                    for (Object element : values) {
                        if (element != null) {
                            query.append(query.indexOf("?") < 0 ? '?' : '&')
                                    .append(PercentEncoding.encode(name))
                                    .append('=')
                                    .append(PercentEncoding.encode(element.toString()));
                        }
                    }
                });
        return query.toString();
    }

    private CompletionStage<Payload> send(
            PendingRequest pending, int retryCount, boolean mayRefreshToken) {
        return tokenProvider
                .map(AccessTokenProvider::credential)
                .orElseGet(() -> CompletableFuture.completedStage(RequestCredential.NONE))
                .thenCompose(pending::send)
                .handle(
                        (response, failure) ->
                                retryOrComplete(
                                        pending, retryCount, mayRefreshToken, response, failure))
                .thenCompose(next -> next);
    }

    private static HttpRequest buildRequest(PendingRequest pending, RequestCredential credential) {
        try {
            return pending.toHttpRequest(credential);
        } catch (IllegalArgumentException e) {
            throw failure(WampError.INVALID_ARGUMENT, "invalid request header: " + e.getMessage());
        }
    }

    private CompletionStage<Payload> retryOrComplete(
            PendingRequest pending,
            int retryCount,
            boolean mayRefreshToken,
            @Nullable HttpResponse<byte[]> response,
            @Nullable Throwable failure) {
        int status = response == null ? 0 : response.statusCode();
        if (mayRefreshToken && (status == 401 || status == 403) && tokenProvider.isPresent()) {
            tokenProvider.get().invalidate();
            return send(pending, retryCount, false);
        }
        Throwable cause = WampException.unwrap(failure);
        boolean isTransient =
                TRANSIENT_STATUSES.contains(status)
                        || (response == null && isConnectionFailure(cause));
        if (isTransient
                && retryCount < service.retries()
                && IDEMPOTENT_METHODS.contains(pending.method)) {
            return CompletableFuture.supplyAsync(
                            () -> send(pending, retryCount + 1, mayRefreshToken),
                            CompletableFuture.delayedExecutor(
                                    BACKOFF.jitteredDelayNanos(retryCount + 1),
                                    TimeUnit.NANOSECONDS))
                    .thenCompose(sent -> sent);
        }
        return response == null
                ? CompletableFuture.failedStage(toWampException(cause))
                : toResult(response);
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
        return CompletableFuture.failedStage(
                new WampException(
                        errorUri(status),
                        Payload.of(List.of("the service returned HTTP status " + status), result)));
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

    /** Parses a JSON body. Returns any other body, including malformed JSON, as a string. */
    private static Object decodeBody(HttpResponse<byte[]> response) {
        String type = response.headers().firstValue("content-type").orElse("");
        try {
            Object json = type.contains("json") ? Json.readUntrusted(response.body()) : null;
            if (json != null) {
                return json;
            }
        } catch (InvalidJsonException e) {
            return new String(response.body(), StandardCharsets.UTF_8);
        }
        return new String(response.body(), StandardCharsets.UTF_8);
    }

    private static WampException failure(Uri error, String message) {
        return new WampException(error, Payload.of(message));
    }

    /** Uses a shared registration, so that calls are distributed round-robin across nodes. */
    static final Dict REGISTER_OPTIONS = Dict.of("invoke", "roundrobin");
}
