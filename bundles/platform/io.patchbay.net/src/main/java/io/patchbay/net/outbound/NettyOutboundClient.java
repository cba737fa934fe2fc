package io.patchbay.net.outbound;

import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.patchbay.api.http.HttpResponse;
import io.patchbay.api.outbound.ClientRequest;
import io.patchbay.api.outbound.ConnectionSettings;
import io.patchbay.api.outbound.OutboundClient;
import io.patchbay.api.outbound.OutboundException;
import io.patchbay.api.outbound.OutboundException.Reason;
import io.patchbay.net.ConnectionLimiter;
import io.patchbay.net.Dialer;
import io.patchbay.net.EventLoops;
import io.patchbay.net.NettyLoop;
import io.patchbay.net.ReadLimiter;
import io.patchbay.net.http.OutgoingBody;
import io.patchbay.support.http.HeaderBuilder;
import io.patchbay.support.http.TokenCache;

import org.jspecify.annotations.Nullable;

import java.net.Socket;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

import javax.net.ssl.SSLContext;

/**
 * The client, on the router's event loops. A request that starts on a loop uses a connection of
 * that loop, so forwarding needs no hand-over between threads. Bodies are streamed in both
 * directions concurrently, and a response may arrive before the request is complete.
 */
public final class NettyOutboundClient implements OutboundClient {
    private static final Duration TOKEN_REFRESH_MARGIN = Duration.ofMinutes(1);

    private static final String BEARER = "Bearer ";

    private final EventLoops loops;
    private final Dialer dialer;
    private final ConnectionLimiter limiter;
    private final ConnectionSettings settings;
    private final LiveCredentials credentials;
    private final Runnable onClose;
    private final ClientConnectionPool pool = new ClientConnectionPool();
    private final TokenCache tokens = new TokenCache(this::fetchToken, TOKEN_REFRESH_MARGIN);

    NettyOutboundClient(
            EventLoops loops,
            ConnectionSettings settings,
            LiveCredentials credentials,
            Runnable onClose) {
        this.loops = loops;
        this.dialer = new Dialer(loops, "client");
        this.limiter = loops.connectionLimiter();
        this.settings = settings;
        this.credentials = credentials;
        this.onClose = onClose;
    }

    @Override
    public CompletableFuture<HttpResponse> stream(ClientRequest request) {
        return start(HttpClientCall.of(request, settings));
    }

    @Override
    public CompletableFuture<HttpResponse> send(
            ClientRequest request, int maxBytes, LongConsumer onData) {
        return aggregate(request, this::start, maxBytes, onData);
    }

    @Override
    public CompletableFuture<HttpResponse> sendDiscardingBody(ClientRequest request) {
        return send(request, ResponseAggregator.DISCARD);
    }

    private CompletableFuture<HttpResponse> aggregate(
            ClientRequest request,
            Function<HttpClientCall, CompletableFuture<HttpResponse>> sender,
            int maxBytes,
            LongConsumer onData) {
        HttpClientCall call = HttpClientCall.of(request, settings);
        if (!call.headers().contains(HttpHeaderNames.USER_AGENT)) {
            call.headers().set(HttpHeaderNames.USER_AGENT, "Patchbay"); // some services require one
        }
        var result = new CompletableFuture<HttpResponse>();
        Runnable expire = () -> result.completeExceptionally(call.timedOut());
        Future<?> timer =
                loops.workers().schedule(expire, call.timeout().toNanos(), TimeUnit.NANOSECONDS);
        result.whenComplete((response, failure) -> timer.cancel(false));
        follow(
                sender.apply(call),
                result,
                head -> {
                    var aggregator = new ResponseAggregator(head, result, maxBytes, onData);
                    head.stream().orElseThrow().subscribe(aggregator);
                });
        return result;
    }

    /** Continues after a step. Its failure fails the result, and an early result cancels it. */
    private static <T> void follow(
            CompletableFuture<T> step, CompletableFuture<?> result, Consumer<T> next) {
        result.whenComplete((value, failure) -> step.cancel(true));
        step.whenComplete(orFail(result, next));
    }

    private static <T> BiConsumer<T, @Nullable Throwable> orFail(
            CompletableFuture<?> result, Consumer<T> next) {
        return (value, failure) -> {
            if (failure != null) {
                result.completeExceptionally(
                        failure instanceof CompletionException
                                ? OutboundException.of(failure)
                                : failure);
                return;
            }
            try {
                next.accept(value);
            } catch (RuntimeException e) {
                result.completeExceptionally(e);
            }
        };
    }

    private CompletableFuture<HttpResponse> start(HttpClientCall call) {
        NettyLoop loop = loops.current();
        if (settings.oauth().isEnabled()) {
            sendWithToken(call, loop, false);
        } else {
            sendWithHeaders(call, loop);
        }
        return call.response();
    }

    private void sendWithToken(HttpClientCall call, @Nullable NettyLoop loop, boolean isRetry) {
        follow(
                tokens.get(),
                call.response(),
                token -> {
                    HttpClientCall attempt = call.copy();
                    attempt.headers().set(HttpHeaderNames.AUTHORIZATION, BEARER + token);
                    follow(
                            attempt.response(),
                            call.response(),
                            response -> {
                                boolean isLast = isRetry || call.request().stream().isPresent();
                                if (response.status() == 401 && tokens.invalidate(token, isLast)) {
                                    OutgoingBody.discard(response);
                                    sendWithToken(call, loop, true);
                                } else if (!call.response().complete(response)) {
                                    OutgoingBody.discard(response);
                                }
                            });
                    sendWithHeaders(attempt, loop);
                });
    }

    private void sendWithHeaders(HttpClientCall call, @Nullable NettyLoop loop) {
        credentials
                .snapshot()
                .whenComplete(
                        orFail(
                                call.response(),
                                current -> {
                                    setConfigured(call, current.settings().headers());
                                    exchange(call, call.route(current, Trust.CONFIGURED), loop);
                                }));
    }

    /** Also removes aliases such as {@code x_api_key}, with which a client could imitate them. */
    private static void setConfigured(HttpClientCall call, Map<String, String> configured) {
        if (configured.isEmpty()) {
            return;
        }
        var names = configured.keySet().stream().map(HeaderBuilder::canonicalName).toList();
        for (String name : call.headers().names().toArray(String[]::new)) {
            if (names.contains(HeaderBuilder.canonicalName(name))) {
                call.headers().remove(name);
            }
        }
        configured.forEach(call.headers()::set);
    }

    private CompletableFuture<HttpResponse> exchange(
            HttpClientCall call, Route route, @Nullable NettyLoop loop) {
        var key = new ClientConnectionPool.Key(route, loop);
        HttpClientConnection pooled = pool.acquire(key);
        if (pooled == null) {
            dial(call, key);
        } else {
            pooled.begin(call);
        }
        return call.response();
    }

    private void dial(HttpClientCall call, ClientConnectionPool.Key key) {
        String server = key.route().host() + ":" + key.route().port();
        if (!limiter.tryAcquire(server)) {
            String message = "this node has reached its limit of connections to " + server;
            call.response()
                    .completeExceptionally(
                            new OutboundException(Reason.OVERLOADED, message, null, true));
            return;
        }
        NettyLoop loop = key.loop() == null ? loops.next() : key.loop();
        Consumer<Channel> onOpen =
                channel -> {
                    channel.closeFuture().addListener(closed -> limiter.release(server));
                    new HttpClientConnection(channel, loop, key, pool, next -> dial(next, key))
                            .install(call);
                };
        Consumer<Throwable> onFailure =
                failure -> {
                    limiter.release(server);
                    call.response().completeExceptionally(failure);
                };
        new ChannelConnector(loop, key.route(), call.connectTimeout(), onOpen, onFailure)
                .initializedBy(it -> ReadLimiter.install(it, HttpClientConnection.READ_BYTES))
                .start(dialer, List.of());
    }

    private CompletableFuture<TokenCache.Token> fetchToken() {
        return credentials
                .snapshot()
                .thenCompose(this::requestToken)
                .handle(ClientCredentialsGrant::parse);
    }

    /** Sends none of the configured headers, which are meant for another server. */
    private CompletableFuture<HttpResponse> requestToken(LiveCredentials.Snapshot current) {
        return aggregate(
                ClientCredentialsGrant.request(current.settings().oauth()),
                call -> exchange(call, call.route(current, Trust.CONFIGURED_AND_JVM), null),
                ClientCredentialsGrant.MAX_RESPONSE_BYTES,
                bytes -> {});
    }

    @Override
    public CompletableFuture<String> fetchAccessToken() {
        if (!settings.oauth().isEnabled()) {
            throw new IllegalStateException("the settings have no OAuth credentials");
        }
        return fetchToken().thenApply(TokenCache.Token::value);
    }

    @Override
    public CompletableFuture<Map<String, String>> headers() {
        CompletableFuture<Map<String, String>> configured =
                credentials.snapshot().thenApply(current -> current.settings().headers());
        if (!settings.oauth().isEnabled()) {
            return configured;
        }
        return configured.thenCombine(
                fetchAccessToken(),
                (headers, token) -> {
                    var all = new HashMap<>(headers);
                    all.put("authorization", BEARER + token);
                    return all;
                });
    }

    @Override
    public CompletableFuture<String> secret(String text) {
        return credentials.secret(text);
    }

    @Override
    public Socket connect(Supplier<Socket> sockets, String host, int port, boolean isTls)
            throws OutboundException {
        return tunneled(awaitCredentials(), host, port, isTls ? Trust.CONFIGURED : null)
                .connect(sockets, settings.connectTimeout());
    }

    /**
     * Opens a channel for another protocol. Exactly one callback is called, on the given loop.
     *
     * @param trust the accepted certificates, or null for plain text
     * @param tlsVersions the enabled versions by their JSSE names, or empty for those of the JVM
     * @param onOpen adds the handlers of the protocol to the channel, which is already active
     */
    public void connect(
            NettyLoop loop,
            String host,
            int port,
            @Nullable Trust trust,
            List<String> tlsVersions,
            Consumer<Channel> onOpen,
            Consumer<Throwable> onFailure) {
        credentials
                .snapshot()
                .whenCompleteAsync(
                        (current, failure) -> {
                            if (failure != null) {
                                onFailure.accept(OutboundException.of(failure));
                                return;
                            }
                            Route route = tunneled(current, host, port, trust);
                            Duration timeout = settings.connectTimeout();
                            new ChannelConnector(loop, route, timeout, onOpen, onFailure)
                                    .start(dialer, tlsVersions);
                        },
                        loop);
    }

    private static Route tunneled(
            LiveCredentials.Snapshot current, String host, int port, @Nullable Trust trust) {
        return new Route(host, port, trust, current.tls(), current.proxy(), true);
    }

    @Override
    public SSLContext tlsContext() throws OutboundException {
        return awaitCredentials().tls().context(Trust.CONFIGURED);
    }

    private LiveCredentials.Snapshot awaitCredentials() throws OutboundException {
        try {
            return credentials.snapshot().join();
        } catch (CompletionException e) {
            throw OutboundException.of(e);
        }
    }

    @Override
    public OutboundException explain(Throwable failure) {
        CompletableFuture<LiveCredentials.Snapshot> current = credentials.snapshot();
        return current.state() == Future.State.SUCCESS
                ? current.resultNow().tls().explain(failure, false)
                : OutboundException.of(failure);
    }

    @Override
    public void close() {
        onClose.run();
        pool.close();
    }
}
