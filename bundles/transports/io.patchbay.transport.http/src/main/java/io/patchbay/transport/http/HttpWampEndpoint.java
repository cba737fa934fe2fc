package io.patchbay.transport.http;

import static java.util.concurrent.CompletableFuture.completedStage;

import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.http.HttpRoute;
import io.patchbay.api.http.RequestHandling;
import io.patchbay.api.metrics.MetricSource.Sink;
import io.patchbay.api.transport.Connection;
import io.patchbay.api.transport.ConnectionAcceptor;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.api.transport.RequestHeaders;
import io.patchbay.http.spi.OriginCheck;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.net.EventLoops;
import io.patchbay.net.TransportCounters;
import io.patchbay.spi.transport.Subprotocol;
import io.patchbay.support.concurrent.IncrementalTaskQueue;
import io.patchbay.support.crypto.RandomSecrets;
import io.patchbay.support.log.ClientFailure;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The HTTP route that opens logical WAMP connections and dispatches later requests to them.
 * Thread-safe.
 */
final class HttpWampEndpoint implements HttpRoute {
    private static final Logger LOG = LoggerFactory.getLogger(HttpWampEndpoint.class);

    private static final int MAX_OPEN_BYTES = 8 * 1024;
    private static final int ID_BYTES = 16;

    /** Added to the delivery mode's idle timeout to obtain the HTTP response timeout. */
    private static final Duration RESPONSE_TIMEOUT_MARGIN = Duration.ofSeconds(10);

    /** The time allowed for sessions to end when the endpoint closes. */
    private static final Duration SHUTDOWN_GRACE_PERIOD = Duration.ofSeconds(2);

    private final EventLoops loops;
    private final ConnectionAcceptor acceptor;
    private final String path;
    private final TransportCounters counters;
    private final Map<String, HttpWampConnection> connections = new ConcurrentHashMap<>();
    private final CompletableFuture<Boolean> allClosed = new CompletableFuture<>();
    private final UploadGate uploads = new UploadGate();
    private volatile DeliveryStrategy deliveryMode;
    private volatile boolean closing;

    HttpWampEndpoint(EventLoops loops, ConnectionAcceptor acceptor, DeliveryStrategy deliveryMode) {

        this.loops = loops;
        this.acceptor = acceptor;
        this.path = deliveryMode.path();
        this.counters = new TransportCounters(loops, deliveryMode.name());
        this.deliveryMode = deliveryMode;
    }

    /** Sets the configuration for new connections. */
    void configure(DeliveryStrategy next) {
        deliveryMode = next;
    }

    @Override
    public String path() {
        return path + "/*";
    }

    /** The connection ID and action parsed from a request path. */
    private record Operation(String id, String action) {
        static Operation of(String path) {
            int slash = path.indexOf('/');
            return slash < 0
                    ? new Operation("", path)
                    : new Operation(path.substring(0, slash), path.substring(slash + 1));
        }

        boolean is(String name) {
            return action.equals(name) && id.isEmpty() == name.equals("open");
        }
    }

    private Operation parseOperation(HttpRequest request) {
        return Operation.of(request.path().substring(path.length() + 1));
    }

    @Override
    public RequestHandling handling(HttpRequest head) {
        Operation operation = parseOperation(head);
        HttpWampConnection connection = connections.get(operation.id());
        int limit = deliveryMode.endpoint().messageLimitBytes();
        if (connection != null && connection.isTrusted()) {
            head.exchange().markAuthenticated(connection.realm());
        } else if (connection != null) {
            limit = Math.min(limit, Connection.MAX_PRE_AUTH_MESSAGE_BYTES);
        }
        if (operation.is("send")) {
            // A request for an unknown connection is rejected without reading its body.
            return (connection == null || (connection.isTrusted() && UploadGate.appliesTo(head))
                            ? RequestHandling.streamed(this)
                            : RequestHandling.aggregated(this))
                    .withBodyLimit(limit);
        }
        return RequestHandling.aggregated(this)
                .withBodyLimit(MAX_OPEN_BYTES)
                .withResponseTimeout(deliveryMode.idleTimeout().plus(RESPONSE_TIMEOUT_MARGIN));
    }

    @Override
    public CompletionStage<HttpResponse> handle(HttpRequest request) {
        List<String> origins = request.header("origin");
        if (!OriginCheck.passes(deliveryMode.endpoint().origins(), origins)) {
            return reject(
                    request, "forbidden_origin", TransportResponses.error(403, "forbidden_origin"));
        }
        return dispatch(request, parseOperation(request))
                .thenApply(response -> withHeaders(response, origins));
    }

    private static HttpResponse withHeaders(HttpResponse response, List<String> origins) {
        HttpResponse withCacheControl =
                response.headers().containsKey("cache-control")
                        ? response
                        : response.withHeader("cache-control", "no-store");
        if (origins.isEmpty()) {
            return withCacheControl;
        }
        return withCacheControl
                .withHeader("access-control-allow-origin", origins.getFirst())
                .withHeader("access-control-allow-credentials", "true")
                .withHeader("access-control-expose-headers", "last-event-id")
                .withHeader("vary", "origin");
    }

    private CompletionStage<HttpResponse> dispatch(HttpRequest request, Operation operation) {
        boolean isReceive = operation.is("receive");
        String method = isReceive ? deliveryMode.receiveMethod() : "POST";
        if (!isReceive
                && !operation.is("open")
                && !operation.is("send")
                && !operation.is("close")) {
            return completedStage(TransportResponses.notFound());
        }
        if (request.method().equals("OPTIONS")) {
            return completedStage(TransportResponses.preflight(method));
        }
        if (!request.method().equals(method)) {
            return completedStage(TransportResponses.methodNotAllowed(method));
        }
        return operation.is("open") ? open(request) : dispatchToConnection(request, operation);
    }

    private CompletionStage<HttpResponse> dispatchToConnection(
            HttpRequest request, Operation operation) {
        HttpWampConnection connection = connections.get(operation.id());
        HttpResponse success = HttpResponse.of(deliveryMode.successStatus());
        if (connection == null) {
            return completedStage(operation.is("close") ? success : TransportResponses.notFound());
        }
        Map<String, String> cookies = connection.info().cookies();
        if (!cookies.isEmpty()) {
            var tickets = new TicketCookies(request);
            if (!tickets.containsAll(cookies)) {
                return completedStage(TransportResponses.error(401, "unauthorized"));
            }
            if (!operation.is("receive") && tickets.failsCsrfCheck()) {
                return rejectCsrf(request);
            }
        }
        if (operation.is("send") && UploadGate.appliesTo(request)) {

            return uploads.admit(
                    request, connection, whole -> dispatchToConnection(whole, operation));
        }
        var response = new CompletableFuture<HttpResponse>();
        Runnable task =
                switch (operation.action()) {
                    case "receive" -> () -> connection.handleReceive(request, response);
                    case "send" -> () -> connection.handleSend(request, response);
                    default ->
                            () -> {
                                connection.closeNow();
                                response.complete(success);
                            };
                };
        connection.loop().execute(task);
        return response;
    }

    private CompletionStage<HttpResponse> rejectCsrf(HttpRequest request) {
        return reject(request, "csrf", TransportResponses.error(403, "csrf_validation_failed"));
    }

    private CompletionStage<HttpResponse> open(HttpRequest request) {
        DeliveryStrategy mode = deliveryMode;
        var tickets = new TicketCookies(request);
        if (tickets.failsCsrfCheck()) {
            return rejectCsrf(request);
        }
        List<String> names;
        try {
            names = protocols(Json.readSmall(request.body()));
        } catch (InvalidJsonException | IllegalArgumentException e) {
            return reject(request, "invalid_json", TransportResponses.error(400, "invalid_json"));
        }
        String suffix = mode.subprotocolSuffix();
        for (String name : names) {
            String baseName =
                    name.endsWith(suffix)
                            ? name.substring(0, name.length() - suffix.length())
                            : name;
            Optional<Subprotocol> subprotocol =
                    Subprotocol.choose(List.of(baseName), acceptor.serializers());
            if (subprotocol.isPresent() && mode.supports(subprotocol.get())) {
                ConnectionInfo info = connectionInfo(request, tickets.csrfVerified());
                return open(name, subprotocol.get(), info);
            }
        }
        List<String> supported =
                acceptor.serializers().stream()
                        .map(serializer -> new Subprotocol(serializer, false))
                        .filter(mode::supports)
                        .map(subprotocol -> subprotocol.name() + suffix)
                        .sorted()
                        .toList();
        return reject(
                request,
                "unsupported_subprotocol",
                TransportResponses.noSupportedProtocol(supported));
    }

    /**
     * Extracts the subprotocols offered in an open request.
     *
     * @throws IllegalArgumentException if the document has no valid {@code protocols} field
     */
    private static List<String> protocols(@Nullable Object document) {
        if (document instanceof Map<?, ?> fields
                && fields.get("protocols") instanceof List<?> names
                && names.stream().allMatch(String.class::isInstance)) {
            return names.stream().map(String.class::cast).toList();
        }
        throw new IllegalArgumentException("'protocols' must be an array of strings");
    }

    private CompletionStage<HttpResponse> open(
            String name, Subprotocol subprotocol, ConnectionInfo info) {
        String id = RandomSecrets.base64Url(ID_BYTES);
        Runnable onClosed = () -> onConnectionClosed(id);
        var connection =
                new HttpWampConnection(
                        loops, info, subprotocol, deliveryMode, counters.traffic(), onClosed);
        var response = new CompletableFuture<HttpResponse>();
        connection
                .loop()
                .execute(() -> response.complete(register(id, name, connection, subprotocol)));
        return response;
    }

    /** Hands a connection to the router and returns the response to its open request. */
    private HttpResponse register(
            String id, String protocol, HttpWampConnection connection, Subprotocol subprotocol) {
        Optional<ConnectionHandler> peer =
                closing || deliveryMode.endpoint().isFull(connections.size())
                        ? Optional.empty()
                        : acceptor.open(connection, subprotocol.serializer());
        if (peer.isEmpty()) {
            countRejection(connection.info(), "router_full");
            return TransportResponses.error(503, "too_many_connections");
        }
        counters.accepted();
        connections.put(id, connection);
        connection.attach(peer.get());
        if (closing) {
            connection.shutDown();
        }
        return TransportResponses.json(200, Map.of("protocol", protocol, "transport", id));
    }

    private void onConnectionClosed(String id) {
        connections.remove(id);
        if (closing && connections.isEmpty()) {
            allClosed.complete(true);
        }
    }

    /**
     * Builds connection info without channel bindings, because requests may use different TLS
     * connections.
     */
    private ConnectionInfo connectionInfo(HttpRequest request, Map<String, String> cookies) {
        ConnectionInfo http = request.connection();
        return new ConnectionInfo(
                deliveryMode.name(),
                http.listener(),
                http.remote(),
                http.secure(),
                http.peerCertificates(),
                Map.of(),
                cookies,
                RequestHeaders.of(request.headers()));
    }

    private CompletionStage<HttpResponse> reject(
            HttpRequest request, String reason, HttpResponse response) {
        countRejection(request.connection(), reason);
        return completedStage(response);
    }

    private void countRejection(ConnectionInfo client, String reason) {
        counters.rejected(reason);
        ClientFailure.ofConnection(
                        client.remote(), deliveryMode.name(), "the request was refused: " + reason)
                .report();
    }

    void collect(Sink sink) {
        counters.collect(sink, "http-" + deliveryMode.endpoint().listener(), connections.size());
    }

    /**
     * Shuts down all sessions and waits for them, serving requests in the meantime. Must not be
     * called on an event loop.
     */
    void close() {
        closing = true;
        forEachConnection(HttpWampConnection::shutDown);
        if (!connections.isEmpty()) {
            long graceMillis = SHUTDOWN_GRACE_PERIOD.toMillis();
            if (!allClosed.completeOnTimeout(false, graceMillis, TimeUnit.MILLISECONDS).join()) {
                LOG.warn(
                        "Timed out waiting for {} HTTP sessions to close; aborting them",
                        connections.size());
            }
        }
        forEachConnection(HttpWampConnection::closeNow);
    }

    private void forEachConnection(Consumer<HttpWampConnection> action) {
        IncrementalTaskQueue.forEachOnItsLoop(
                connections.values().iterator(), HttpWampConnection::loop, action);
    }
}
