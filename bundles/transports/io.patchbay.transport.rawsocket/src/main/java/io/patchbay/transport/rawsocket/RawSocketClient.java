package io.patchbay.transport.rawsocket;

import io.patchbay.api.outbound.OutboundClient;
import io.patchbay.api.serializer.Serializer;
import io.patchbay.api.transport.Connection;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.net.Dialer;
import io.patchbay.net.EventLoops;
import io.patchbay.net.NettyLoop;
import io.patchbay.net.TransportCounters;
import io.patchbay.net.outbound.NettyOutboundClient;
import io.patchbay.net.outbound.Trust;
import io.patchbay.spi.transport.ClientTransport;
import io.patchbay.spi.transport.ConnectOptions;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** Opens raw socket connections to other routers. */
@Component(name = "io.patchbay.transport.rawsocket.client", service = ClientTransport.class)
public final class RawSocketClient implements ClientTransport {
    private final EventLoops loops;
    private final Dialer dialer;
    private final TransportCounters counters;

    @Activate
    public RawSocketClient(@Reference EventLoops loops) {
        this.loops = loops;
        this.dialer = new Dialer(loops, "client");
        this.counters = new TransportCounters(loops, "rawsocket");
    }

    @Override
    public EventLoopExecutor loop() {
        return loops.next();
    }

    @Override
    public void connect(
            ConnectOptions destination,
            OutboundClient client,
            Serializer serializer,
            EventLoopExecutor loop,
            Function<Connection, ConnectionHandler> onOpen,
            Consumer<Throwable> onFailure) {
        var nettyLoop = (NettyLoop) loop;
        Optional<ConnectOptions.Tls> tls = destination.tls();
        var handshake =
                new ClientHandshake(
                        nettyLoop,
                        RawSocketSettings.of(destination),
                        counters,
                        serializer.rawSocketId(),
                        dialer,
                        onOpen,
                        onFailure,
                        tls.isPresent() ? client::explain : cause -> cause);
        ((NettyOutboundClient) client)
                .connect(
                        nettyLoop,
                        destination.host(),
                        destination.port(),
                        tls.map(it -> it.verifyPeer() ? Trust.CONFIGURED : Trust.ANY).orElse(null),
                        tls.map(ConnectOptions.Tls::versions).orElse(List.of()),
                        channel -> channel.pipeline().addLast(handshake),
                        onFailure);
    }
}
