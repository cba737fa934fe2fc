package io.patchbay.transport.rawsocket;

import io.patchbay.api.serializer.Serializer;
import io.patchbay.api.transport.ClientTransport;
import io.patchbay.api.transport.ConnectOptions;
import io.patchbay.api.transport.Connection;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.net.Dialer;
import io.patchbay.net.EventLoops;
import io.patchbay.net.NettyLoop;
import io.patchbay.net.TlsContext;
import io.patchbay.net.TransportCounters;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** Opens raw socket connections to other routers. */
@Component(name = "io.patchbay.transport.rawsocket.client", service = ClientTransport.class)
public final class RawSocketClient implements ClientTransport {
    private final EventLoops loops;
    private final TransportCounters counters;

    @Activate
    public RawSocketClient(@Reference EventLoops loops) {
        this.loops = loops;
        this.counters = new TransportCounters(loops, "rawsocket");
    }

    @Override
    public EventLoopExecutor loop() {
        return loops.next();
    }

    @Override
    public void connect(
            ConnectOptions destination,
            Serializer serializer,
            EventLoopExecutor loop,
            Function<Connection, ConnectionHandler> onOpen,
            Consumer<Throwable> onFailure) {
        // The DNS lookup and reading the TLS files may block.
        Thread.ofVirtual()
                .name("patchbay-rawsocket-dial")
                .start(() -> dial(destination, serializer, (NettyLoop) loop, onOpen, onFailure));
    }

    private void dial(
            ConnectOptions destination,
            Serializer serializer,
            NettyLoop loop,
            Function<Connection, ConnectionHandler> onOpen,
            Consumer<Throwable> onFailure) {
        try {
            InetAddress host = InetAddress.getByName(destination.host());
            var dialer = new Dialer(loops, "client", tlsContext(destination));
            var settings = RawSocketSettings.of(destination);
            int id = serializer.rawSocketId();
            var handshake =
                    new ClientHandshake(loop, settings, counters, id, dialer, onOpen, onFailure);
            dialer.dial(
                    loop,
                    new InetSocketAddress(host, destination.port()),
                    destination.timeout(),
                    channel -> channel.pipeline().addLast(handshake),
                    onFailure);
        } catch (IOException | RuntimeException e) {
            loop.execute(() -> onFailure.accept(e));
        }
    }

    private static Optional<TlsContext> tlsContext(ConnectOptions destination) throws IOException {
        return destination.tls().isPresent()
                ? Optional.of(TlsContext.forDestination(destination, destination.tls().get()))
                : Optional.empty();
    }
}
