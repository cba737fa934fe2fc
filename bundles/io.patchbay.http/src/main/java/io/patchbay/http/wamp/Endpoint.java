package io.patchbay.http.wamp;

import io.netty.channel.EventLoop;
import io.patchbay.api.http.HttpIntake;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.http.HttpRoute;
import io.patchbay.api.metrics.MetricSource.Sink;
import io.patchbay.api.serializer.Subprotocol;
import io.patchbay.api.transport.Connection;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.api.transport.Peer;
import io.patchbay.api.transport.RouterDoor;
import io.patchbay.json.InvalidJson;
import io.patchbay.json.Json;
import io.patchbay.transport.netty.Counters;
import io.patchbay.transport.netty.EventLoops;

import org.jspecify.annotations.Nullable;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Opens connections by requests, and leads later requests to them. Any thread. */
final class Endpoint implements HttpRoute {
    private static final int OPEN_BYTES_MAX = 8 * 1024;
    private static final int ID_BYTES = 16;

    /** How much later than usual a request for messages may be answered. */
    private static final Duration MARGIN = Duration.ofSeconds(10);

    /** How long sessions may take to end when the endpoint closes. */
    private static final Duration GRACE = Duration.ofSeconds(2);

    private final EventLoops loops;
    private final RouterDoor door;
    private final String path;
    private final Counters counters;
    private final SecureRandom random = new SecureRandom();
    private final Map<String, RequestConnection> connections = new ConcurrentHashMap<>();
    private final CompletableFuture<Boolean> allEnded = new CompletableFuture<>();
    private volatile EndpointSettings settings;
    private volatile Downstream downstream;
    private volatile boolean closing;

    Endpoint(EventLoops loops, RouterDoor door, EndpointSettings settings, Downstream downstream) {
        this.loops = loops;
        this.door = door;
        this.path = settings.path();
        this.counters = new Counters(loops, downstream.name());
        this.settings = settings;
        this.downstream = downstream;
    }

    /** What is new counts for connections that come. */
    void configure(EndpointSettings next, Downstream nextDownstream) {
        settings = next;
        downstream = nextDownstream;
    }

    @Override
    public String path() {
        return path + "/*";
    }

    /** A request as its path and method have it. */
    private record Wanted(String id, String action) {
        static Wanted of(String path) {
            int slash = path.indexOf('/');
            return slash < 0
                    ? new Wanted("", path)
                    : new Wanted(path.substring(0, slash), path.substring(slash + 1));
        }

        boolean is(String name) {
            return action.equals(name) && id.isEmpty() == name.equals("open");
        }
    }

    private Wanted wanted(HttpRequest request) {
        return Wanted.of(request.path().substring(path.length() + 1));
    }

    @Override
    public HttpIntake intake(HttpRequest head) {
        Wanted wanted = wanted(head);
        RequestConnection connection = connections.get(wanted.id());
        int limit = settings.messageLimitBytes();
        if (connection != null && connection.isTrusted()) {
            head.exchange().trust();
        } else if (connection != null) {
            limit = Math.min(limit, Connection.GREETING_BYTES);
        }
        if (wanted.is("send")) {
            // A request for an unknown connection is rejected without reading its body.
            return (connection == null ? HttpIntake.streamed(this) : HttpIntake.whole(this))
                    .withBodyLimit(limit);
        }
        return HttpIntake.whole(this)
                .withBodyLimit(OPEN_BYTES_MAX)
                .withAnswerTimeout(downstream.patience().plus(MARGIN));
    }

    @Override
    public CompletionStage<HttpResponse> handle(HttpRequest request) {
        List<String> origins = request.header("origin");
        if (!origins.stream().allMatch(settings.origins()::allow)) {
            return refuse("forbidden_origin", Answers.error(403, "forbidden_origin"));
        }
        CompletionStage<HttpResponse> answer = answer(request, wanted(request));
        return answer.thenApply(response -> withHeaders(response, origins));
    }

    private static HttpResponse withHeaders(HttpResponse response, List<String> origins) {
        HttpResponse fresh =
                response.headers().containsKey("cache-control")
                        ? response
                        : response.with("cache-control", "no-store");
        return origins.isEmpty()
                ? fresh
                : fresh.with("access-control-allow-origin", origins.getFirst())
                        .with("access-control-allow-credentials", "true")
                        .with("access-control-expose-headers", "last-event-id")
                        .with("vary", "origin");
    }

    private CompletionStage<HttpResponse> answer(HttpRequest request, Wanted wanted) {
        boolean isReceive = wanted.is("receive");
        String method = isReceive ? downstream.method() : "POST";
        if (!isReceive && !wanted.is("open") && !wanted.is("send") && !wanted.is("close")) {
            return done(Answers.notFound());
        }
        if (request.method().equals("OPTIONS")) {
            return done(Answers.preflight(method));
        }
        if (!request.method().equals(method)) {
            return done(Answers.notAllowed(method));
        }
        return wanted.is("open") ? open(request) : pass(request, wanted);
    }

    private CompletionStage<HttpResponse> pass(HttpRequest request, Wanted wanted) {
        RequestConnection connection = connections.get(wanted.id());
        if (connection == null) {
            boolean isOver = wanted.is("close");
            return done(isOver ? HttpResponse.of(downstream.success()) : Answers.notFound());
        }
        Map<String, String> cookies = connection.info().cookies();
        if (!cookies.isEmpty()) {
            var tickets = Tickets.of(request);
            if (!tickets.contain(cookies)) {
                return done(Answers.error(401, "unauthorized"));
            }
            if (!wanted.is("receive") && tickets.isForged()) {
                return forged();
            }
        }
        var answer = new CompletableFuture<HttpResponse>();
        connection
                .loop()
                .execute(
                        () -> {
                            switch (wanted.action()) {
                                case "receive" -> connection.receive(request, answer);
                                case "send" -> connection.take(request.body(), answer);
                                default -> {
                                    connection.end();
                                    answer.complete(HttpResponse.of(downstream.success()));
                                }
                            }
                        });
        return answer;
    }

    private CompletionStage<HttpResponse> forged() {
        return refuse("forged", Answers.error(403, "csrf_validation_failed"));
    }

    private CompletionStage<HttpResponse> open(HttpRequest request) {
        Downstream valid = downstream;
        var tickets = Tickets.of(request);
        if (tickets.isForged()) {
            return forged();
        }
        List<String> names;
        try {
            names = protocols(Json.readUntrusted(request.body()));
        } catch (InvalidJson | IllegalArgumentException e) {
            return refuse("invalid_json", Answers.error(400, "invalid_json"));
        }
        String suffix = valid.suffix();
        Function<String, String> plain =
                name ->
                        name.endsWith(suffix)
                                ? name.substring(0, name.length() - suffix.length())
                                : name;
        for (String name : names) {
            Optional<Subprotocol> subprotocol =
                    Subprotocol.choose(List.of(plain.apply(name)), door.serializers())
                            .filter(valid::carries);
            if (subprotocol.isPresent()) {
                return open(
                        name, subprotocol.get(), describe(request.connection(), tickets.usable()));
            }
        }
        List<String> there =
                door.serializers().stream()
                        .map(serializer -> new Subprotocol(serializer, false))
                        .filter(valid::carries)
                        .map(subprotocol -> subprotocol.name() + suffix)
                        .sorted()
                        .toList();
        return refuse("unsupported_subprotocol", Answers.noSupportedProtocol(there));
    }

    /**
     * @throws IllegalArgumentException if the document is not as it should be
     */
    private static List<String> protocols(@Nullable Object document) {
        if (document instanceof Map<?, ?> members
                && members.get("protocols") instanceof List<?> names
                && names.stream().allMatch(String.class::isInstance)) {
            return names.stream().map(String.class::cast).toList();
        }
        throw new IllegalArgumentException("no protocols");
    }

    private CompletionStage<HttpResponse> open(
            String name, Subprotocol subprotocol, ConnectionInfo info) {
        String id = newId();
        EventLoop eventLoop = loops.workers().next();
        var connection =
                new RequestConnection(
                        eventLoop,
                        loops.loop(eventLoop),
                        info,
                        subprotocol,
                        downstream,
                        settings,
                        counters.traffic(),
                        loops.unauthenticatedBudget(),
                        () -> ended(id));
        var answer = new CompletableFuture<HttpResponse>();
        connection
                .loop()
                .execute(
                        () -> {
                            boolean isOpen = !closing && enter(id, connection, subprotocol);
                            answer.complete(
                                    isOpen
                                            ? Answers.json(
                                                    200, Map.of("protocol", name, "transport", id))
                                            : refused(
                                                    "router_full",
                                                    Answers.error(503, "too_many_connections")));
                        });
        return answer;
    }

    private boolean enter(String id, RequestConnection connection, Subprotocol subprotocol) {
        Optional<Peer> peer =
                settings.isFull(connections.size())
                        ? Optional.empty()
                        : door.open(connection, subprotocol.serializer());
        if (peer.isEmpty()) {
            return false;
        }
        counters.accepted();
        connections.put(id, connection);
        connection.attach(peer.get());
        if (closing) {
            connection.shutDown();
        }
        return true;
    }

    private void ended(String id) {
        connections.remove(id);
        if (closing && connections.isEmpty()) {
            allEnded.complete(true);
        }
    }

    private String newId() {
        byte[] id = new byte[ID_BYTES];
        random.nextBytes(id);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(id);
    }

    /** It is bound to no TLS connection, as requests may come over any. */
    private ConnectionInfo describe(ConnectionInfo http, Map<String, String> cookies) {
        return new ConnectionInfo(
                downstream.name(),
                http.listener(),
                http.remote(),
                http.secure(),
                http.peerCertificates(),
                Map.of(),
                cookies);
    }

    private CompletionStage<HttpResponse> refuse(String reason, HttpResponse response) {
        return done(refused(reason, response));
    }

    private HttpResponse refused(String reason, HttpResponse response) {
        counters.refused(reason);
        return response;
    }

    private static CompletionStage<HttpResponse> done(HttpResponse response) {
        return CompletableFuture.completedStage(response);
    }

    void collect(Sink sink) {
        counters.collect(sink, "http-" + settings.listener(), connections.size(), 0);
    }

    /** Ends all sessions and waits for that; until then requests are answered. Not on a loop. */
    void close() {
        closing = true;
        connections.values().forEach(open -> open.loop().execute(open::shutDown));
        if (!connections.isEmpty()) {
            allEnded.completeOnTimeout(false, GRACE.toMillis(), TimeUnit.MILLISECONDS).join();
        }
        connections.values().forEach(open -> open.loop().execute(open::end));
    }
}
