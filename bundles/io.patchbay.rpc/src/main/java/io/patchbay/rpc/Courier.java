package io.patchbay.rpc;

import io.patchbay.api.http.Percent;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.WampFailure;
import io.patchbay.json.InvalidJson;
import io.patchbay.json.Json;
import io.patchbay.rpc.Service.Procedure;
import io.patchbay.rpc.Tokens.Proof;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;

/** Answers calls by requests to one service. Any thread; nothing blocks. */
final class Courier {
    private static final Uri NOT_FOUND = Uri.of("wamp.error.not_found");
    static final Uri BAD_GATEWAY = Uri.of("bondy.error.bad_gateway");
    private static final Uri INVALID_ARGUMENT = Uri.of("bondy.error.invalid_argument");
    private static final Set<String> WITHOUT_BODY = Set.of("GET", "DELETE", "HEAD");
    private static final Set<String> REPEATABLE = Set.of("GET", "HEAD", "PUT", "DELETE");
    private static final Set<Integer> PASSING = Set.of(502, 503, 504);
    private static final String HEADERS = "_headers";

    /** About the connection, not the request (RFC 9110 section 7.6.1), or made anew. */
    private static final Pattern OWN_HEADER =
            Pattern.compile(
                    "connection|content-length|expect|host|http2-settings|keep-alive|proxy-.*|te"
                            + "|trailer|transfer-encoding|upgrade",
                    Pattern.CASE_INSENSITIVE);

    private static final int PAUSE_MS = 100;

    private final Exchanges exchanges;
    private final Service service;
    private final Tokens tokens;
    private final AtomicInteger open = new AtomicInteger();

    Courier(HttpClient http, Service service) {
        this.exchanges = new Exchanges(http);
        this.service = service;
        this.tokens = new Tokens(exchanges, service.auth());
    }

    LocalSession.CallHandler handler(Procedure procedure) {
        return (details, payload) -> answer(procedure, payload);
    }

    private CompletionStage<Payload> answer(Procedure procedure, Payload payload) {
        if (open.incrementAndGet() > service.connections()) {
            open.decrementAndGet();
            throw new WampFailure(
                    ManagementError.TOO_MANY_REQUESTS,
                    Payload.of("too many requests to the service are open"));
        }
        try {
            var request = new Call(procedure, new LinkedHashMap<>(payload.kwargs()));
            CompletableFuture<Payload> answer = send(request, 0, true).toCompletableFuture();
            answer.whenComplete(
                    (done, failure) -> {
                        open.decrementAndGet();
                        request.end();
                    });
            return answer;
        } catch (RuntimeException e) {
            open.decrementAndGet();
            throw e;
        }
    }

    /** A request but for its proof, which may be sent more than once until nobody waits for it. */
    private final class Call {
        private final String method;
        private final String uri;
        private final Map<String, String> headers;
        private final byte[] body;
        private final CompletableFuture<?> over = new CompletableFuture<>();

        Call(Procedure procedure, Map<String, Object> arguments) {
            headers = headers(arguments.remove(HEADERS));
            method = procedure.method();
            String path = service.baseUrl() + procedure.path().fill(arguments);
            boolean hasBody = !WITHOUT_BODY.contains(method);
            uri = hasBody ? path : withQuery(path, arguments);
            body = hasBody ? Json.write(arguments) : new byte[0];
        }

        CompletableFuture<HttpResponse<byte[]>> send(Proof proof) {
            if (over.isDone()) {
                throw new CancellationException();
            }
            CompletableFuture<HttpResponse<byte[]>> answer =
                    exchanges.send(request(this, proof), service.timeout());
            over.whenComplete((end, failure) -> answer.cancel(true));
            return answer;
        }

        void end() {
            over.complete(null);
        }

        private HttpRequest with(Proof proof) {
            String target =
                    proof.isHeader() || proof.value().isEmpty()
                            ? uri
                            : withQuery(uri, Map.of(proof.name(), proof.value()));
            HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(target));
            headers.forEach(request::setHeader);
            if (proof.isHeader() && !service.auth().isEmpty()) {
                request.setHeader(proof.name(), proof.value());
            }
            if (body.length > 0) {
                request.setHeader("content-type", "application/json");
            }
            return request.method(method, HttpRequest.BodyPublishers.ofByteArray(body)).build();
        }
    }

    private static Map<String, String> headers(@Nullable Object given) {
        var headers = new LinkedHashMap<String, String>();
        if (given instanceof Map<?, ?> map) {
            map.forEach(
                    (key, value) -> {
                        String name = String.valueOf(key);
                        if (OWN_HEADER.matcher(name).matches()) {
                            throw failure(
                                    WampError.INVALID_ARGUMENT,
                                    "header '" + name + "' is not for callers to say");
                        }
                        if (value != null) {
                            headers.put(name, value.toString());
                        }
                    });
        }
        return headers;
    }

    /** What is null is left out. */
    private static String withQuery(String uri, Map<String, ?> parameters) {
        var query = new StringBuilder(uri);
        parameters.forEach(
                (name, value) -> {
                    List<?> values =
                            value instanceof List<?> list ? list : Collections.singletonList(value);
                    for (Object one : values) {
                        if (one != null) {
                            query.append(query.indexOf("?") < 0 ? '?' : '&')
                                    .append(Percent.encode(name))
                                    .append('=')
                                    .append(Percent.encode(one.toString()));
                        }
                    }
                });
        return query.toString();
    }

    private CompletionStage<Payload> send(Call call, int repetition, boolean mayRenew) {
        return tokens.proof()
                .thenCompose(call::send)
                .handle((response, failure) -> next(call, repetition, mayRenew, response, failure))
                .thenCompose(next -> next);
    }

    private static HttpRequest request(Call call, Proof proof) {
        try {
            return call.with(proof);
        } catch (IllegalArgumentException e) {
            throw failure(WampError.INVALID_ARGUMENT, "a header is not allowed: " + e.getMessage());
        }
    }

    private CompletionStage<Payload> next(
            Call call,
            int repetition,
            boolean mayRenew,
            @Nullable HttpResponse<byte[]> response,
            @Nullable Throwable failure) {
        int status = response == null ? 0 : response.statusCode();
        if (mayRenew && (status == 401 || status == 403) && !service.auth().isEmpty()) {
            tokens.refused();
            return send(call, repetition, false);
        }
        Throwable cause = WampFailure.cause(failure);
        boolean isPassing = PASSING.contains(status) || (response == null && isNoAnswer(cause));
        if (isPassing && repetition < service.retries() && REPEATABLE.contains(call.method)) {
            return CompletableFuture.supplyAsync(
                            () -> send(call, repetition + 1, mayRenew),
                            CompletableFuture.delayedExecutor(
                                    (long) PAUSE_MS << repetition, TimeUnit.MILLISECONDS))
                    .thenCompose(sent -> sent);
        }
        return response == null ? CompletableFuture.failedStage(told(cause)) : result(response);
    }

    private static boolean isNoAnswer(@Nullable Throwable cause) {
        return !(cause instanceof WampFailure || cause instanceof CancellationException)
                && !isLate(cause);
    }

    private static boolean isLate(@Nullable Throwable cause) {
        return cause instanceof TimeoutException || cause instanceof HttpTimeoutException;
    }

    private static WampFailure told(@Nullable Throwable cause) {
        if (cause instanceof WampFailure known) {
            return known;
        }
        return isLate(cause)
                ? failure(WampError.TIMEOUT, "the service did not answer in time")
                : failure(BAD_GATEWAY, "the service cannot be reached");
    }

    private static CompletionStage<Payload> result(HttpResponse<byte[]> response) {
        int status = response.statusCode();
        var result = new LinkedHashMap<String, Object>();
        result.put("status", status);
        result.put("body", body(response));
        if (status / 100 == 2) {
            return CompletableFuture.completedStage(Payload.of(List.of(), result));
        }
        return CompletableFuture.failedStage(
                new WampFailure(
                        error(status),
                        Payload.of(List.of("the service answered " + status), result)));
    }

    private static Uri error(int status) {
        return switch (status) {
            case 400, 422 -> WampError.INVALID_ARGUMENT;
            case 401, 403 -> WampError.NOT_AUTHORIZED;
            case 404 -> NOT_FOUND;
            case 408, 504 -> WampError.TIMEOUT;
            case 429 -> ManagementError.TOO_MANY_REQUESTS;
            default -> status / 100 == 4 ? INVALID_ARGUMENT : BAD_GATEWAY;
        };
    }

    /** JSON as what it says, anything else as text. */
    private static Object body(HttpResponse<byte[]> response) {
        String type = response.headers().firstValue("content-type").orElse("");
        try {
            Object json = type.contains("json") ? Json.readUntrusted(response.body()) : null;
            if (json != null) {
                return json;
            }
        } catch (InvalidJson e) {
            return new String(response.body(), StandardCharsets.UTF_8);
        }
        return new String(response.body(), StandardCharsets.UTF_8);
    }

    private static WampFailure failure(Uri error, String message) {
        return new WampFailure(error, Payload.of(message));
    }

    /** Procedures of several nodes answer in turn. */
    static final Dict OPTIONS = Dict.of("invoke", "roundrobin");
}
