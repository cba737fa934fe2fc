package io.patchbay.mcp;

import io.modelcontextprotocol.server.McpRequestHandler;
import io.modelcontextprotocol.spec.McpSchema;
import io.modelcontextprotocol.spec.McpSchema.ClientCapabilities;
import io.modelcontextprotocol.spec.McpSchema.JSONRPCRequest;
import io.modelcontextprotocol.spec.McpStreamableServerSession;
import io.patchbay.api.http.HttpExchange;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.mcp.ProtectedResource.Credentials;

import org.jspecify.annotations.Nullable;

import reactor.core.publisher.Mono;

import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The state of one MCP client: its WAMP session, running requests, subscriptions and notification
 * stream. The methods are thread-safe, and the state is confined to one event loop.
 */
final class McpSession {
    private static final int MAX_RUNNING_REQUESTS = 32;
    private static final Duration HEARTBEAT_INTERVAL = Duration.ofSeconds(15);

    /** Keeps the sessions that clients have abandoned from filling the realm's session quotas. */
    private static final Duration LOGIN_IDLE_TIMEOUT = Duration.ofSeconds(15);

    private static final Duration UNUSED_CLIENT_REQUEST_TIMEOUT = Duration.ofSeconds(1);

    /** The methods whose handlers charge the rate quotas, normally by sending a WAMP request. */
    private static final List<String> SELF_CHARGING_METHODS =
            List.of(
                    McpSchema.METHOD_TOOLS_CALL,
                    McpSchema.METHOD_RESOURCES_READ,
                    McpSchema.METHOD_RESOURCES_SUBSCRIBE);

    private final String id;
    private final EndpointContext context;
    private final String owner;
    private final EventLoopExecutor loop;
    private final Notifications notifications;
    private final Resources resources;
    private final McpStreamableServerSession protocol;

    /** By the JSON text of their IDs, so that 1 and "1" differ. */
    private final Map<String, RunningRequest> running = new HashMap<>();

    private @Nullable Login login;
    private EventLoopExecutor.@Nullable Timer timer;
    private boolean hasEnded;
    private volatile boolean isIdle;
    private volatile long lastUsedNanos;

    /**
     * @param owner identifies the user, who alone may use the session
     */
    McpSession(EndpointContext context, String id, String owner, EventLoopExecutor loop) {
        this.id = id;
        this.context = context;
        this.owner = owner;
        this.loop = loop;
        this.notifications = new Notifications(loop, this::updateActivity);
        this.resources = new Resources(context, notifications, loop, this::logOut);
        var tools = new Tools(context);
        Map<String, McpRequestHandler<?>> handlers =
                Map.of(
                        McpSchema.METHOD_PING, handler(request -> Mono.just(Map.of())),
                        McpSchema.METHOD_TOOLS_LIST, handler(tools::list),
                        McpSchema.METHOD_TOOLS_CALL, handler(tools::call),
                        McpSchema.METHOD_RESOURCES_LIST, handler(resources::list),
                        McpSchema.METHOD_RESOURCES_TEMPLATES_LIST,
                                handler(resources::listTemplates),
                        McpSchema.METHOD_RESOURCES_READ, handler(resources::read),
                        McpSchema.METHOD_RESOURCES_SUBSCRIBE, handler(resources::subscribe),
                        McpSchema.METHOD_RESOURCES_UNSUBSCRIBE, handler(resources::unsubscribe));
        // No request is sent to the client, so its capabilities and description are not kept.
        this.protocol =
                new McpStreamableServerSession(
                        id,
                        ClientCapabilities.builder().build(),
                        context.server(),
                        UNUSED_CLIENT_REQUEST_TIMEOUT,
                        handlers,
                        Map.of());
    }

    private <T> McpRequestHandler<T> handler(Function<McpRequest, Mono<T>> method) {
        return (exchange, params) ->
                Mono.deferContextual(
                        view ->
                                method.apply(
                                        new McpRequest(
                                                McpJson.object(params),
                                                exchange,
                                                view.get(LocalSession.class),
                                                view.get(HttpRequest.class),
                                                loop)));
    }

    String id() {
        return id;
    }

    String owner() {
        return owner;
    }

    /** Returns whether the session has neither a running request nor an open stream. */
    boolean isIdle() {
        return isIdle;
    }

    long lastUsedNanos() {
        return lastUsedNanos;
    }

    /** Called by the registry, after it has added the session. */
    void start() {
        loop.execute(
                () -> {
                    updateActivity();
                    scheduleTimer();
                });
    }

    /** Joins the realm. A failure closes this session. */
    CompletionStage<LocalSession> open(Credentials credentials) {
        return onLoop(() -> logIn(credentials).session())
                .whenComplete(
                        (joined, failure) -> {
                            if (failure != null) {
                                context.sessions().close(this);
                            }
                        });
    }

    /** Opens the stream of notifications, in place of any earlier one. */
    CompletionStage<HttpResponse> listen(HttpExchange exchange, Credentials credentials) {
        return onLoop(
                () -> {
                    Login used = logIn(credentials);
                    return used.session().thenApply(joined -> attach(exchange, used));
                });
    }

    private HttpResponse attach(HttpExchange exchange, Login used) {
        if (!used.equals(login)) {
            throw new HttpRejection(503, "the token was replaced or revoked during the request");
        }
        return notifications.attach(exchange);
    }

    /**
     * Runs a request.
     *
     * @param bytes the heap size of the message
     */
    CompletionStage<HttpResponse> handle(
            JSONRPCRequest message, long bytes, HttpRequest http, Credentials credentials) {
        String key = McpJson.text(message.id());
        return onLoop(() -> run(key, message, bytes, http, credentials));
    }

    private CompletionStage<HttpResponse> run(
            String key,
            JSONRPCRequest message,
            long bytes,
            HttpRequest http,
            Credentials credentials) {
        if (running.size() >= MAX_RUNNING_REQUESTS) {
            throw new HttpRejection(429, "the session has too many running requests");
        }
        if (running.containsKey(key)) {
            throw new HttpRejection(400, "a request with this ID is still running");
        }
        context.metrics().requests.increment();
        Login used = logIn(credentials);
        var request = new RunningRequest(message, http, context.metrics());
        used.retain();
        running.put(key, request);
        updateActivity();
        request.whenEnded()
                .thenRun(
                        () -> {
                            running.remove(key);
                            used.release();
                            updateActivity();
                        });
        used.session()
                .thenCompose(
                        joined -> {
                            Runnable start =
                                    () -> {
                                        if (!SELF_CHARGING_METHODS.contains(message.method())) {
                                            joined.chargeRequest();
                                        }
                                        request.start(protocol, bytes, joined, loop);
                                    };
                            // The tenant's grants determine what a listing costs.
                            return CompletableFuture.runAsync(start, joined::execute);
                        })
                .whenComplete(
                        (started, failure) -> {
                            if (failure != null) {
                                request.fail(failure);
                            }
                        });
        return request.response();
    }

    /** Cancels a request, unless it is unknown or has ended. */
    void cancel(@Nullable Object requestId) {
        String key = requestId == null ? "" : McpJson.text(requestId);
        loop.execute(() -> Optional.ofNullable(running.get(key)).ifPresent(RunningRequest::cancel));
    }

    void onCatalogChanged() {
        loop.execute(notifications::listsChanged);
    }

    /** Called by the registry, after it has removed the session. */
    void end() {
        loop.execute(
                () -> {
                    hasEnded = true;
                    if (timer != null) {
                        timer.cancel();
                    }
                    List.copyOf(running.values()).forEach(RunningRequest::abort);
                    logOut();
                    resources.clear();
                });
    }

    private <T> CompletionStage<T> onLoop(Supplier<CompletionStage<T>> action) {
        return CompletableFuture.completedFuture(action)
                .thenComposeAsync(
                        next -> {
                            if (hasEnded) {
                                throw HttpRejection.unknownSession();
                            }
                            return next.get();
                        },
                        loop);
    }

    /** Returns the login for a verified token, so that each request has the rights of its own. */
    private Login logIn(Credentials credentials) {
        if (login != null && login.serves(credentials)) {
            return login;
        }
        logOut(); // before the join, so that its place in the session quota is free
        var opened = new CompletableFuture<LocalSession>();
        var created = new Login(credentials.digest(), opened);
        login = created;
        context.wamp()
                .join(
                        context.settings().realm(),
                        credentials.hello().with(LocalSessions.DEDICATED, true),
                        credentials.token(),
                        credentials.connection(),
                        Optional.of(loop))
                .whenComplete(
                        (joined, failure) -> {
                            if (failure != null) {
                                ifCurrent(created, this::logOut);
                                opened.completeExceptionally(failure);
                            } else {
                                ifCurrent(created, () -> resources.attach(joined));
                                joined.whenClosed().thenRun(() -> ifCurrent(created, this::logOut));
                                opened.complete(joined);
                            }
                        });
        return created;
    }

    private void ifCurrent(Login expected, Runnable action) {
        if (expected.equals(login)) {
            action.run();
        }
    }

    /** Also ends the stream, so that it cannot outlive its token. The client then reconnects. */
    private void logOut() {
        if (login != null) {
            login.retire();
            login = null;
        }
        resources.detach();
        notifications.detach();
        if (resources.hasSubscriptions() && context.sessions().exceedsUnchargedLimit()) {
            context.sessions().close(this); // the client starts a new session and subscribes again
        }
    }

    private void updateActivity() {
        lastUsedNanos = loop.nanoTime();
        isIdle = running.isEmpty() && !notifications.isAttached();
    }

    private void scheduleTimer() {
        if (!hasEnded) {
            Duration timeout = context.settings().idleTimeout();
            timer =
                    loop.schedule(
                            this::onTimer, Collections.min(List.of(timeout, HEARTBEAT_INTERVAL)));
        }
    }

    private void onTimer() {
        Duration idleTime = Duration.ofNanos(isIdle ? loop.nanoTime() - lastUsedNanos : 0);
        if (idleTime.compareTo(context.settings().idleTimeout()) >= 0) {
            context.sessions().close(this);
            return;
        }
        if (idleTime.compareTo(LOGIN_IDLE_TIMEOUT) >= 0 && !resources.hasSubscriptions()) {
            logOut();
        }
        notifications.heartbeat();
        scheduleTimer();
    }
}
