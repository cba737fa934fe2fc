package io.patchbay.transport.websocket;

import io.netty.channel.Channel;
import io.patchbay.api.http.HttpRequest;
import io.patchbay.api.metrics.MetricSource.Sink;
import io.patchbay.api.transport.CloseReason;
import io.patchbay.api.transport.ConnectionAcceptor;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.api.transport.RequestHeaders;
import io.patchbay.http.spi.HttpUpgrade;
import io.patchbay.http.spi.RouterCookies;
import io.patchbay.net.ChannelTracker;
import io.patchbay.net.EventLoops;
import io.patchbay.net.NettyChannels;
import io.patchbay.net.NettyLoop;
import io.patchbay.net.TransportCounters;
import io.patchbay.spi.transport.Subprotocol;
import io.patchbay.support.log.ClientFailure;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.format.DecodeBudget;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/** Upgrades HTTP connections to WebSocket and hands them to the router. Thread-safe. */
final class WebSocketEndpoint implements HttpUpgrade, AutoCloseable {
    /** The time allowed for sessions to end when the endpoint closes. */
    private static final Duration SHUTDOWN_GRACE_PERIOD = Duration.ofSeconds(2);

    private final EventLoops loops;
    private final ConnectionAcceptor acceptor;
    private final TransportCounters counters;
    private final PerMessageDeflateFactory compressionFactory = new PerMessageDeflateFactory();
    private final ChannelTracker channels;

    private volatile WebSocketSettings settings;

    WebSocketEndpoint(EventLoops loops, ConnectionAcceptor acceptor, WebSocketSettings settings) {
        this.loops = loops;
        this.channels = new ChannelTracker(loops);
        this.acceptor = acceptor;
        this.counters = new TransportCounters(loops, "websocket", UpgradeError.values());

        this.settings = settings;
    }

    @Override
    public String path() {
        return settings.path();
    }

    WebSocketSettings settings() {
        return settings;
    }

    /** Sets the configuration for new connections. */
    void configure(WebSocketSettings next) {
        settings = next;
    }

    @Override
    public Result handle(HttpRequest request) {
        WebSocketSettings currentSettings = settings;
        var handshake = new OpeningHandshake(request, currentSettings, acceptor.serializers());
        return switch (handshake.negotiate()) {
            case OpeningHandshake.Rejected rejected -> {
                counters.rejected(rejected.reason().name());
                reportRefusal(request.connection(), describe(rejected.reason(), request));
                yield new Rejected(rejected.response());
            }
            case OpeningHandshake.Negotiated negotiated -> {
                ConnectionInfo info =
                        connectionInfo(request, currentSettings.listenerAlias().orElse(""));
                Consumer<Channel> open =
                        channel -> open(channel, info, negotiated, currentSettings);
                yield new Accepted(negotiated.headers(), NettyChannels.initializer(open));
            }
        };
    }

    /** Shuts down all sessions and waits for them. Must not be called on an event loop. */
    @Override
    public void close() {
        channels.shutDown(WampError.SYSTEM_SHUTDOWN, SHUTDOWN_GRACE_PERIOD);
        compressionFactory.close();
    }

    void collect(Sink sink) {
        counters.collect(sink, "http-" + settings.listener(), channels.size());
    }

    private void open(
            Channel channel,
            ConnectionInfo info,
            OpeningHandshake.Negotiated negotiated,
            WebSocketSettings currentSettings) {
        counters.accepted();
        NettyLoop loop = loops.loop(channel.eventLoop());
        Subprotocol subprotocol = negotiated.subprotocol();
        CompressionSettings compression = negotiated.compression().orElse(null);
        var codec = compression == null ? null : compressionFactory.create(loop, compression);
        var connection =
                new WebSocketConnection(
                        channel, loop, info, subprotocol, codec, currentSettings, counters);
        channels.add(channel);
        // An earlier HTTP request on this channel may have authenticated; the session has not.
        connection.markUnauthenticated();
        boolean hasContext = compression != null && compression.contextTakeover();
        connection.reserveMemory(
                DecodeBudget.sizeOf(info.cookies())
                        + info.headers().sizeBytes()
                        + (hasContext ? PerMessageDeflate.CONTEXT_BYTES : 0));
        Optional<ConnectionHandler> handler = acceptor.open(connection, subprotocol.serializer());
        if (handler.isPresent()) {
            connection.attach(handler.get());
        } else {
            counters.rejected(UpgradeError.ROUTER_FULL.name());
            reportRefusal(info, "the router has reached its connection limit or is stopping");
            connection.close(CloseReason.TRY_AGAIN_LATER);
        }
        channel.pipeline().addLast(connection.reader());
    }

    private static String describe(UpgradeError error, HttpRequest request) {
        return switch (error) {
            case FORBIDDEN_ORIGIN ->
                    "the setting origins does not allow " + request.header("origin");
            case UNSUPPORTED_SUBPROTOCOL ->
                    "no serializer supports the subprotocols "
                            + request.header("sec-websocket-protocol");
            default -> "the request is not a handshake of WebSocket version 13";
        };
    }

    private static void reportRefusal(ConnectionInfo client, String reason) {
        ClientFailure.ofConnection(client.remote(), "websocket", reason).report();
    }

    private static ConnectionInfo connectionInfo(HttpRequest request, String listenerAlias) {
        ConnectionInfo http = request.connection();
        return new ConnectionInfo(
                "websocket",
                listenerAlias.isEmpty() ? http.listener() : listenerAlias,
                http.remote(),
                http.secure(),
                http.peerCertificates(),
                http.channelBindingData(),
                RouterCookies.of(request),
                RequestHeaders.of(request.headers()));
    }
}
