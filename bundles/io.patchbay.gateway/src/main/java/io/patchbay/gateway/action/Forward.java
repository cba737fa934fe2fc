package io.patchbay.gateway.action;

import io.patchbay.api.gateway.ActionRequest;
import io.patchbay.api.gateway.ActionType;
import io.patchbay.api.gateway.Outcome;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.session.WampFailure;
import io.patchbay.http.ClientRequest;
import io.patchbay.json.InvalidJson;
import io.patchbay.json.Json;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/**
 * {@code forward}: sends the request on to another HTTP server. An operation that says nothing of
 * its answer gives that of the server, as it comes.
 */
public final class Forward implements ActionType {
    private static final Set<Integer> PASSING = Set.of(502, 503, 504);
    private static final int ANSWER_MAX_BYTES = 25_000_000;
    private static final String BAD_GATEWAY = "bondy.error.bad_gateway";
    private static final byte[] NOTHING = {};

    /** About the connection, not the request (RFC 9110 section 7.6.1), or made anew. */
    private static final Set<String> OWN_HEADERS =
            Set.of(
                    "connection",
                    "content-length",
                    "expect",
                    "host",
                    "http2-settings",
                    "keep-alive",
                    "proxy-authenticate",
                    "proxy-authorization",
                    "proxy-connection",
                    "te",
                    "trailer",
                    "transfer-encoding",
                    "upgrade");

    /** By which a client says how it wants to have an answer: not one that the gateway reads. */
    private static final Set<String> WISHES =
            Set.of("accept-encoding", "if-modified-since", "if-none-match", "if-range", "range");

    private final List<String> hosts;
    private final Function<ClientRequest, CompletableFuture<HttpResponse>> http;

    /**
     * @param hosts those that requests may be forwarded to; empty: those that specifications name
     * @param http sends them, as {@code HttpClient} does
     */
    public Forward(
            List<String> hosts, Function<ClientRequest, CompletableFuture<HttpResponse>> http) {
        this.hosts = hosts;
        this.http = http;
    }

    @Override
    public String name() {
        return "forward";
    }

    @Override
    public Map<String, Object> defaults() {
        return Map.ofEntries(
                Map.entry("http_method", "{{request.method}}"),
                Map.entry("path", "{{request.path}}"),
                Map.entry("query_string", "{{request.query_string}}"),
                Map.entry("headers", "{{request.headers |> without([authorization, cookie])}}"),
                Map.entry("timeout", "{{defaults.timeout}}"),
                Map.entry("connect_timeout", "{{defaults.connect_timeout}}"),
                Map.entry("retries", "{{defaults.retries}}"),
                Map.entry("retry_timeout", "{{defaults.retry_timeout}}"));
    }

    /** A host that requests could choose would make an open proxy. */
    @Override
    public Map<String, String> faults(Map<String, ?> known, Set<String> later) {
        if (later.contains("host")) {
            return hosts.isEmpty()
                    ? Map.of("host", "one that depends on no request, or setting forward.hosts")
                    : Map.of();
        }
        try {
            URI target = Target.of(String.valueOf(known.get("host")), "/", "");
            boolean isHttp = String.valueOf(target.getScheme()).matches("https?");
            return isHttp && (hosts.isEmpty() || Target.isAllowed(target, hosts))
                    ? Map.of()
                    : Map.of("host", "http:// or https:// and a host of forward.hosts");
        } catch (IllegalArgumentException e) {
            return Map.of("host", "http:// or https:// and a host");
        }
    }

    @Override
    public boolean takesStreams() {
        return true;
    }

    @Override
    public String upstream(Map<String, ?> action) {
        return Target.server(String.valueOf(action.get("host")));
    }

    @Override
    public CompletionStage<Outcome> perform(ActionRequest request) {
        try {
            return new Sending(request).send();
        } catch (IllegalArgumentException e) {
            return CompletableFuture.completedStage(
                    failed(400, "wamp.error.invalid_argument", "the request cannot be forwarded"));
        }
    }

    private static Outcome failed(int status, String uri, String message) {
        return new Outcome.Failed(
                Map.of(
                        "status_code", (long) status,
                        "error_uri", uri,
                        "args", List.of(message),
                        "kwargs", Map.of("message", message),
                        "details", Map.of()));
    }

    /** A request on its way, perhaps more than once. */
    private final class Sending {
        private final Map<String, Object> action;
        private final ActionRequest request;
        private final ClientRequest sent;
        private final long until;
        private long retries;
        private long deadline;
        private volatile boolean isGone;

        Sending(ActionRequest request) {
            this.request = request;
            this.action = request.action();
            this.sent = sent();
            this.retries = sent.isRepeatable() ? number("retries") : 0;
            this.until = System.nanoTime() + Duration.ofMillis(number("retry_timeout")).toNanos();
        }

        private long number(String name) {
            return action.get(name) instanceof Number number ? number.longValue() : 0;
        }

        private Duration millis(String name) {
            return Duration.ofMillis(Math.max(1, number(name)));
        }

        private String text(String name) {
            return String.valueOf(action.get(name));
        }

        private ClientRequest sent() {
            URI target = Target.of(text("host"), text("path"), text("query_string"));
            if (!hosts.isEmpty() && !Target.isAllowed(target, hosts)) {
                throw new IllegalArgumentException("a host that is not allowed");
            }
            boolean isStreamed = isOnItsWay();
            return new ClientRequest(
                    text("http_method").toUpperCase(Locale.ROOT),
                    target,
                    headers(),
                    isStreamed ? NOTHING : body(),
                    isStreamed ? Optional.of(request.http().exchange().body()) : Optional.empty(),
                    length(),
                    millis("connect_timeout"),
                    millis("timeout"));
        }

        private Map<String, List<String>> headers() {
            var headers = new LinkedHashMap<String, List<String>>();
            if (action.get("headers") instanceof Map<?, ?> given) {
                Set<String> own = own(given.get("connection"));
                given.forEach(
                        (name, value) -> {
                            String lower = String.valueOf(name).toLowerCase(Locale.ROOT);
                            if (!own.contains(lower) && !isWish(lower, value)) {
                                headers.put(lower, List.of(String.valueOf(value)));
                            }
                        });
            }
            HttpRequest came = request.http();
            came.connection()
                    .address()
                    .ifPresent(
                            from -> headers.put("x-forwarded-for", List.of(from.getHostAddress())));
            headers.put("x-forwarded-proto", List.of(came.target().scheme()));
            headers.put("x-forwarded-host", List.of(came.target().host()));
            return headers;
        }

        /** Whether the client's own one goes no further. */
        private boolean isWish(String name, @Nullable Object value) {
            return request.isShaped()
                    && WISHES.contains(name)
                    && String.join(", ", request.http().header(name)).equals(value);
        }

        /** What came goes on as it came, unless the action has another body. */
        private byte[] body() {
            return action.containsKey("body") ? bytes(action.get("body")) : request.http().body();
        }

        /** Then it can be sent once. */
        private boolean isOnItsWay() {
            HttpRequest came = request.http();
            return !action.containsKey("body")
                    && came.body().length == 0
                    && (came.headers().containsKey("transfer-encoding")
                            || !came.header("content-length").stream().allMatch("0"::equals));
        }

        private long length() {
            List<String> length = request.http().header("content-length");
            return length.isEmpty() ? -1 : Long.parseLong(length.getFirst());
        }

        private static byte[] bytes(@Nullable Object value) {
            return switch (value) {
                case null -> NOTHING;
                case byte[] bytes -> bytes;
                case String text -> text.getBytes(StandardCharsets.UTF_8);
                default -> Json.write(value);
            };
        }

        CompletionStage<Outcome> send() {
            deadline = System.nanoTime() + sent.timeout().toNanos();
            CompletableFuture<HttpResponse> answer = http.apply(sent);
            request.http()
                    .exchange()
                    .onGone(
                            () -> {
                                isGone = true;
                                answer.cancel(true);
                            });
            return answer.handle(this::next).thenCompose(outcome -> outcome);
        }

        private CompletionStage<Outcome> next(
                @Nullable HttpResponse answer, @Nullable Throwable failure) {
            boolean mayPass = answer == null || PASSING.contains(answer.status());
            if (mayPass && retries > 0 && !isGone && System.nanoTime() - until < 0) {
                retries--;
                return answer == null
                        ? send()
                        : whole(answer).handle((a, b) -> a).thenCompose(a -> send());
            }
            if (answer != null && (answer.status() < 200 || answer.status() > 599)) {
                whole(answer).cancel(true);
                return CompletableFuture.completedStage(
                        failed(
                                502,
                                BAD_GATEWAY,
                                "the server gave a status that HTTP does not have"));
            }
            if (answer != null) {
                return request.isShaped() ? shaped(answer) : passedOn(answer);
            }
            return CompletableFuture.completedStage(
                    unanswered(failure, "the server cannot be reached"));
        }

        /** The body, for which there is the time that the head has left. */
        private CompletableFuture<byte[]> whole(HttpResponse answer) {
            CompletableFuture<byte[]> body =
                    Whole.of(
                            answer.stream().orElseThrow(),
                            ANSWER_MAX_BYTES,
                            request.http().exchange());
            request.http().exchange().onGone(() -> body.cancel(true));
            return body.orTimeout(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
        }

        private CompletionStage<Outcome> shaped(HttpResponse answer) {
            return whole(answer)
                    .handle(
                            (body, failure) ->
                                    body == null
                                            ? unanswered(failure, "the answer broke off")
                                            : outcome(answer, body));
        }
    }

    private static Outcome unanswered(@Nullable Throwable failure, String otherwise) {
        Throwable cause = WampFailure.cause(failure);
        return cause instanceof HttpTimeoutException || cause instanceof TimeoutException
                ? failed(504, "bondy.error.timeout", "the server did not answer in time")
                : failed(502, BAD_GATEWAY, otherwise);
    }

    private static Set<String> own(@Nullable Object connection) {
        var own = new HashSet<>(OWN_HEADERS);
        if (connection != null) {
            for (String name : String.valueOf(connection).split(",")) {
                own.add(name.strip().toLowerCase(Locale.ROOT));
            }
        }
        return own;
    }

    private static CompletionStage<Outcome> passedOn(HttpResponse answer) {
        Set<String> own =
                own(String.join(",", answer.headers().getOrDefault("connection", List.of())));
        own.remove("content-length");
        var headers = new LinkedHashMap<>(answer.headers());
        headers.keySet().removeAll(own);
        return CompletableFuture.completedStage(
                new Outcome.Answered(
                        new HttpResponse(
                                answer.status(), headers, answer.body(), answer.stream())));
    }

    private static Outcome outcome(HttpResponse answer, byte[] body) {
        var headers = new HashMap<String, Object>();
        answer.headers().forEach((name, values) -> headers.put(name, String.join(", ", values)));
        var view = new HashMap<String, Object>();
        view.put("status_code", (long) answer.status());
        view.put("headers", headers);
        view.put("body", value(body, String.valueOf(headers.get("content-type"))));
        view.put("uri", headers.getOrDefault("location", ""));
        view.put("error_uri", BAD_GATEWAY);
        return answer.status() < 400 ? new Outcome.Done(view) : new Outcome.Failed(view);
    }

    private static @Nullable Object value(byte[] body, String type) {
        try {
            return type.contains("json") && body.length > 0
                    ? Json.readUntrusted(body)
                    : new String(body, StandardCharsets.UTF_8);
        } catch (InvalidJson e) {
            return new String(body, StandardCharsets.UTF_8);
        }
    }
}
