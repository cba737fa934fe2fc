package io.patchbay.gateway.rest;

import static io.patchbay.api.config.SettingsBinder.require;
import static io.patchbay.api.management.Schema.BOOLEAN;
import static io.patchbay.api.management.Schema.INTEGER;
import static io.patchbay.api.management.Schema.STRING;
import static io.patchbay.api.management.Schema.enumOf;
import static io.patchbay.api.management.Schema.mapOf;
import static io.patchbay.api.management.Schema.object;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.config.Setting;
import io.patchbay.api.http.BodyWriter;
import io.patchbay.api.http.HttpExchange;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.http.HttpRoute;
import io.patchbay.api.http.RequestHandling;
import io.patchbay.api.http.TargetUri;
import io.patchbay.api.management.Schema;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.support.http.PercentEncoding;
import io.patchbay.wamp.format.LetterCase;

import java.io.ByteArrayOutputStream;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;

/**
 * Passes an operator's request to the gateway without a listener, and reads the start of the
 * response. The request has the operator's address, but none of the operator's credentials, so it
 * is authenticated, limited and counted like that of a client.
 */
final class TrialExchange implements HttpExchange {
    static final Schema REQUEST =
            object("TestRequest")
                    .required(STRING, "path")
                    .optional(STRING, "method", "host", "query", "body")
                    .optional(enumOf("http", "https"), "scheme")
                    .optional(mapOf(STRING), "headers");
    static final Schema RESPONSE =
            object("TestResponse")
                    .required(INTEGER, "status")
                    .required(mapOf(STRING), "headers")
                    .required(STRING, "body")
                    .required(
                            BOOLEAN.describedAs(
                                    "False if the body is cut after 64 KiB or 5 seconds"),
                            "complete");

    private static final int MAX_RESPONSE_BYTES = 64 << 10;
    private static final int RESPONSE_TIMEOUT_SECONDS = 30;
    private static final int STREAM_TIMEOUT_SECONDS = 5;

    /** A request, with the checks that a listener would apply. */
    record Request(
            @Setting(
                            key = "method",
                            byDefault = "GET",
                            choices = {"GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"})
                    String method,
            @Setting(
                            key = "scheme",
                            byDefault = "http",
                            choices = {"http", "https"})
                    String scheme,
            @Setting(key = "host", byDefault = "localhost") String host,
            @Setting(key = "path") String path,
            @Setting(key = "query", secret = true) Optional<String> query,
            @Setting(key = "headers.*") Map<String, String> headers,
            @Setting(key = "body") Optional<byte[]> body) {
        private static final String OWN_HEADERS =
                "(?i)host|connection|upgrade|content-length|transfer-encoding";

        Request {
            require(host.matches("[\\w.-]+"), "host", "a host name without a port");
            require(
                    path.matches("/[!-~&&[^?#]]*") && isDecodable(path),
                    "path",
                    "a percent-encoded path that starts with /");
            require(
                    query.stream()
                            .allMatch(text -> text.matches("[!-~&&[^#]]*") && isDecodable(text)),
                    "query",
                    "a percent-encoded query");
            headers.forEach(
                    (name, value) ->
                            require(
                                    name.matches("[\\w.-]+")
                                            && !name.matches(OWN_HEADERS)
                                            && value.matches("[\\t -~]*"),
                                    "headers." + name,
                                    "printable ASCII text, in a header that does not control the connection"));
        }

        private static boolean isDecodable(String text) {
            try {
                PercentEncoding.decode(text);
                return true;
            } catch (IllegalArgumentException e) {
                return false;
            }
        }

        private Map<String, List<String>> parameters() {
            var parameters = new LinkedHashMap<String, List<String>>();
            for (String pair : query.orElse("").split("&", -1)) {
                String[] parts = pair.split("=", 2);
                if (!parts[0].isEmpty()) {
                    parameters
                            .computeIfAbsent(
                                    URLDecoder.decode(parts[0], UTF_8), name -> new ArrayList<>())
                            .add(parts.length == 1 ? "" : URLDecoder.decode(parts[1], UTF_8));
                }
            }
            return parameters;
        }
    }

    private final Request request;
    private final byte[] content;
    private final String requestId = "test-" + UUID.randomUUID();
    private final CompletableFuture<Void> aborted = new CompletableFuture<>();

    TrialExchange(Request request) {
        this.request = request;
        this.content = request.body.orElse(new byte[0]);
    }

    /** Returns a {@link #RESPONSE}, whose status is 504 if the route does not answer in time. */
    CompletionStage<Map<String, Object>> send(HttpRoute route, ConnectionInfo operator) {
        HttpRequest head = head(operator);
        RequestHandling handling = route.handling(head);
        if (content.length > handling.bodyLimitBytes().orElse(Long.MAX_VALUE)) {
            return read(HttpResponse.of(413));
        }
        var response = new CompletableFuture<HttpResponse>();
        handling.handler()
                .handle(handling.isStreamed() ? head : head.withBody(content))
                .whenComplete(
                        (answer, failure) -> {
                            if (failure != null) {
                                response.completeExceptionally(failure);
                            } else if (!response.complete(answer)) {
                                answer.stream().ifPresent(new Prefix()::discard);
                            }
                        });
        HttpResponse timeout = HttpResponse.of(504);
        return response.completeOnTimeout(timeout, RESPONSE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .thenCompose(
                        answer -> {
                            if (answer.equals(timeout)) {
                                aborted.complete(null);
                            }
                            return read(answer);
                        });
    }

    private HttpRequest head(ConnectionInfo operator) {
        String host = LetterCase.lower(request.host);
        var headers = new TreeMap<String, List<String>>();
        request.headers.forEach(
                (name, value) -> headers.put(LetterCase.lower(name), List.of(value)));
        headers.put("host", List.of(host));
        if (content.length > 0) {
            headers.put("content-length", List.of(Integer.toString(content.length)));
        }
        return new HttpRequest(
                isHead() ? "GET" : request.method,
                new TargetUri(
                        request.scheme,
                        host,
                        TargetUri.defaultPort(request.scheme),
                        request.path,
                        request.query.orElse("")),
                PercentEncoding.decode(request.path),
                request.parameters(),
                headers,
                new byte[0],
                new ConnectionInfo(
                        "http",
                        operator.listener(),
                        operator.remote(),
                        operator.secure(),
                        List.of()),
                this);
    }

    private CompletionStage<Map<String, Object>> read(HttpResponse response) {
        var prefix = new Prefix();
        response.stream()
                .ifPresentOrElse(
                        stream -> stream.subscribe(prefix),
                        () -> {
                            prefix.onNext(ByteBuffer.wrap(response.body()));
                            prefix.onComplete();
                        });
        var headers = new TreeMap<String, String>();
        response.headers().forEach((name, values) -> headers.put(name, String.join(", ", values)));
        return prefix.result
                .completeOnTimeout(false, STREAM_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .thenApply(
                        isComplete -> {
                            if (!isComplete) {
                                aborted.complete(null);
                            }
                            return Map.of(
                                    "status",
                                    (long) response.status(),
                                    "headers",
                                    headers,
                                    "body",
                                    isHead() ? "" : prefix.bytes.toString(UTF_8),
                                    "complete",
                                    isComplete);
                        });
    }

    /** Collects the start of a body, and cancels the rest. */
    private static final class Prefix implements Flow.Subscriber<ByteBuffer> {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

        /** Whether the whole body was read. */
        final CompletableFuture<Boolean> result = new CompletableFuture<>();

        void discard(Flow.Publisher<ByteBuffer> stream) {
            result.complete(false);
            stream.subscribe(this);
        }

        @Override
        public void onSubscribe(Flow.Subscription subscription) {
            var unused = result.thenRun(subscription::cancel);
            subscription.request(Long.MAX_VALUE);
        }

        @Override
        public void onNext(ByteBuffer chunk) {
            byte[] part = new byte[Math.min(chunk.remaining(), MAX_RESPONSE_BYTES - bytes.size())];
            chunk.duplicate().get(part);
            bytes.writeBytes(part);
            if (part.length < chunk.remaining()) {
                result.complete(false);
            }
        }

        @Override
        public void onError(Throwable failure) {
            result.complete(false);
        }

        @Override
        public void onComplete() {
            result.complete(true);
        }
    }

    @Override
    public Flow.Publisher<ByteBuffer> body() {
        var writer = new BodyWriter(content.length);
        writer.write(content);
        writer.end();
        return writer;
    }

    @Override
    public CompletionStage<byte[]> readBody() {
        return CompletableFuture.completedStage(content);
    }

    @Override
    public String requestId() {
        return requestId;
    }

    @Override
    public boolean isHead() {
        return request.method.equals("HEAD");
    }

    @Override
    public void onAbort(Runnable task) {
        var unused = aborted.thenRun(task);
    }

    @Override
    public boolean isAborted() {
        return aborted.isDone();
    }

    @Override
    public boolean reserveMemory(long bytes) {
        return true; // only administrators of the master realm send trial requests
    }
}
