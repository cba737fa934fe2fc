package io.patchbay.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.ReferenceCountUtil;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;

@Timeout(60)
class SocketListenerTest {
    private final EventLoops loops = new EventLoops(Map.of("io.threads", 2));
    private final Queue<Boolean> accepted = new ConcurrentLinkedQueue<>();

    @AfterEach
    void close() {
        loops.close();
    }

    @Test
    void bindsAndReportsEphemeralPort() throws IOException {
        SocketListener listener = open(0);

        try (Socket client = connect(listener)) {
            assertThat(client.getInputStream().read()).isEqualTo('x');
        }
        assertThat(listener.accepted()).isEqualTo(1);
        listener.close(WampError.NORMAL, Duration.ZERO);
    }

    @Test
    void flagsThenDropsConnectionsOverLimit() throws IOException {
        SocketListener listener = open(2);
        List<Socket> clients = new ArrayList<>();
        for (int i = 0; i < 2 + 64 + 10; i++) {
            clients.add(connect(listener));
        }
        await().until(() -> listener.accepted() == clients.size());

        assertThat(accepted).filteredOn(overLimit -> !overLimit).hasSize(2);
        assertThat(accepted).filteredOn(overLimit -> overLimit).hasSize(64);
        assertThat(listener.dropped()).isEqualTo(10);
        for (Socket client : clients) {
            client.close();
        }
        await().until(() -> listener.connections() == 0);
        listener.close(WampError.NORMAL, Duration.ZERO);
    }

    @Test
    void keepsConnectionsAcrossStopAndRestart() throws IOException {
        SocketListener listener = open(0);
        try (Socket client = connect(listener)) {
            assertThat(client.getInputStream().read()).isEqualTo('x');
            listener.stopAccepting();

            assertThat(listener.addresses()).isEmpty();
            assertThat(listener.connections()).isEqualTo(1);
            listener.startAccepting();
            try (Socket other = connect(listener)) {
                assertThat(other.getInputStream().read()).isEqualTo('x');
            }
        }
        listener.close(WampError.NORMAL, Duration.ZERO);
    }

    @ParameterizedTest
    @ValueSource(strings = {"auto", "nio"})
    void releasesPortOnStop(String transport) throws IOException {
        int port;
        try (var socket = new ServerSocket(0)) {
            port = socket.getLocalPort();
        }
        var ownLoops = new EventLoops(Map.of("io.transport", transport));
        SocketListener listener = open(ownLoops, 0, 0, port);
        for (int i = 0; i < 500; i++) {
            listener.stopAccepting();

            listener.startAccepting();
        }
        listener.close(WampError.NORMAL, Duration.ZERO);
        ownLoops.close();
    }

    @Test
    void forciblyClosesConnectionsAfterGracePeriod() throws IOException {
        SocketListener listener = open(0);
        try (Socket closedEarly = connect(listener);
                Socket stillOpen = connect(listener)) {
            closedEarly.getInputStream().read();
            stillOpen.getInputStream().read();
            closedEarly.getOutputStream().write('w');
            await().until(() -> listener.connections() == 1);

            listener.close(WampError.SYSTEM_SHUTDOWN, Duration.ofMillis(50));

            assertThat(listener.connections()).isZero();
            assertThat(stillOpen.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void enforcesPerAddressLimit() throws IOException {
        SocketListener listener = open(loops, 0, 2, 0);
        try (Socket first = connect(listener);
                Socket second = connect(listener);
                Socket third = connect(listener);
                Socket otherAddress = connect(listener, "127.0.0.2")) {
            assertThat(first.getInputStream().read()).isEqualTo('x');
            assertThat(second.getInputStream().read()).isEqualTo('x');
            assertThat(third.getInputStream().read()).isEqualTo(-1);
            assertThat(otherAddress.getInputStream().read()).isEqualTo('x');
            assertThat(listener.dropped()).isEqualTo(1);

            first.close();
            await().until(() -> listener.connections() == 2);
            try (Socket next = connect(listener)) {
                assertThat(next.getInputStream().read()).isEqualTo('x');
            }
        }
        listener.close(WampError.NORMAL, Duration.ZERO);
    }

    private Socket connect(SocketListener listener) throws IOException {
        return connect(listener, "127.0.0.1");
    }

    private Socket connect(SocketListener listener, String from) throws IOException {
        var address = (InetSocketAddress) listener.addresses().getFirst();
        return new Socket(address.getAddress(), address.getPort(), InetAddress.getByName(from), 0);
    }

    private SocketListener open(int connectionsMax) {
        return open(loops, connectionsMax, 0, 0);
    }

    private SocketListener open(EventLoops loops, int connectionsMax, int perAddress, int port) {
        var settings =
                new ListenerSettings(
                        "test",
                        "test.cfg",
                        InetAddress.getLoopbackAddress().getHostAddress(),
                        OptionalInt.of(port),
                        Optional.empty(),
                        Set.of(),
                        128,
                        connectionsMax,
                        perAddress,
                        Optional.empty(),
                        TrustedProxies.NONE,
                        false);
        return SocketListener.open(
                loops,
                settings,
                (listener, channel, overLimit) -> {
                    accepted.add(overLimit);
                    channel.pipeline().addLast(new StubHandler());
                });
    }

    /** A handler that sends {@code x}, closes on any input and ignores {@link ShutdownEvent}. */
    private static final class StubHandler extends ChannelInboundHandlerAdapter {
        @Override
        public void channelActive(ChannelHandlerContext context) {
            context.writeAndFlush(context.alloc().buffer(1).writeByte('x'));
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ReferenceCountUtil.release(message);
            context.close();
        }
    }
}
