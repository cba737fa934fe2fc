package io.patchbay.net;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.ReferenceCountUtil;
import io.patchbay.api.config.SettingsBinder;
import io.patchbay.api.metrics.MetricSource.Sink;
import io.patchbay.support.health.NodeHealth;
import io.patchbay.support.health.Problem;
import io.patchbay.support.health.ProblemKind;
import io.patchbay.testsupport.Ports;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.LongAdder;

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
        assertThat(accepted).hasSize(1);
        listener.close();
    }

    @Test
    void flagsThenDropsConnectionsOverLimit() throws IOException {
        SocketListener listener = open(2);
        List<Socket> clients = new ArrayList<>();
        for (int i = 0; i < 2 + 64 + 10; i++) {
            clients.add(connect(listener));
        }
        await().until(() -> accepted.size() + dropped(listener) == clients.size());

        assertThat(accepted).filteredOn(overLimit -> !overLimit).hasSize(2);
        assertThat(accepted).filteredOn(overLimit -> overLimit).hasSize(64);
        assertThat(dropped(listener)).isEqualTo(10);
        for (Socket client : clients) {
            client.close();
        }
        await().until(() -> listener.connections() == 0);
        listener.close();
    }

    @Test
    void flagsConnectionsBeyondTheDescriptorsUnlessTheListenerHasItsOwnLimit() throws IOException {
        assertThat(HostLimits.maxConnections(20_000)).isBetween(18_000, 19_000);
        assertThat(HostLimits.maxConnections(256)).isEqualTo(128);
        assumeTrue(HostLimits.maxConnections() < 10_000_000, "the descriptors are not limited");
        while (loops.connectionLimiter().onAccepted() < 0) {
            // Other listeners use up the descriptors.
        }

        try (SocketListener derived = open(0);
                SocketListener own = open(10);
                Socket first = connect(derived)) {
            assertThat(first.getInputStream().read()).isEqualTo('x');
            try (Socket second = connect(own)) {
                assertThat(second.getInputStream().read()).isEqualTo('x');
            }
        }

        assertThat(accepted).containsExactly(true, false);
    }

    @Test
    void keepsConnectionsAndPortWhileTheAddressIsUnchanged(@TempDir Path directory)
            throws IOException {
        String unix = directory.resolve("socket").toString();
        try (SocketListener listener = open(0);
                Socket client = connect(listener)) {
            assertThat(client.getInputStream().read()).isEqualTo('x');
            SocketAddress address = listener.addresses().getFirst();

            listener.configure(settings(0, Map.of("backlog", 7, "connections.per.address.max", 5)));
            listener.configure(settings(0, Map.of("unix.path", unix)));
            assertThat(listener.addresses()).hasSize(2);
            listener.configure(settings(0, Map.of()));

            assertThat(listener.addresses()).containsExactly(address);
            assertThat(listener.connections()).isOne();
            try (Socket other = connect(listener)) {
                assertThat(other.getInputStream().read()).isEqualTo('x');
            }
        }
    }

    @Test
    void staysClosedAfterStopAccepting() {
        try (SocketListener listener = open(0)) {
            listener.stopAccepting();

            listener.configure(settings(0, Map.of("backlog", 7)));
            listener.open();

            assertThat(listener.addresses()).isEmpty();
        }
    }

    @Test
    void reportsBindFailureUntilItIsResolved() throws IOException {
        try (var other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var listener = new SocketListener(loops, (by, channel, overLimit) -> {})) {
            listener.configure(settings(other.getLocalPort(), Map.of()));
            listener.openOrReport();
            assertThat(NodeHealth.problems())
                    .extracting(Problem::kind)
                    .contains(ProblemKind.BIND_FAILED);

            listener.configure(settings(0, Map.of()));
            listener.openOrReport();

            assertThat(NodeHealth.problems())
                    .extracting(Problem::kind)
                    .doesNotContain(ProblemKind.BIND_FAILED);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"auto", "nio"})
    @Tag("slow")
    void releasesPortOnStop(String transport) throws IOException {
        int port = Ports.reserve();
        var ownLoops = new EventLoops(Map.of("io.transport", transport));
        SocketListener listener = open(ownLoops, 0, 0, port);
        for (int i = 0; i < 500; i++) {
            listener.disconnect();

            listener.open();
        }
        listener.close();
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

            listener.close();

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
            assertThat(dropped(listener)).isEqualTo(1);

            first.close();
            await().until(() -> listener.connections() == 2);
            try (Socket next = connect(listener)) {
                assertThat(next.getInputStream().read()).isEqualTo('x');
            }
        }
        listener.close();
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
        var listener =
                new SocketListener(
                        loops,
                        (by, channel, overLimit) -> {
                            accepted.add(overLimit);
                            channel.pipeline().addLast(new StubHandler());
                        });
        listener.configure(
                settings(
                        port,
                        Map.of(
                                "connections.max",
                                connectionsMax,
                                "connections.per.address.max",
                                perAddress)));
        listener.open();
        return listener;
    }

    static ListenerSettings settings(int port, Map<String, ?> options) {
        return SettingsBinder.bind(ListenerOptions.class, "test", options, Path.of(""))
                .toSettings("test", "test.cfg", "127.0.0.1", port, List.of());
    }

    private static long dropped(SocketListener listener) {
        var sum = new LongAdder();
        listener.collect(
                new Sink() {
                    @Override
                    public void counter(String name, String help, double value, String... labels) {
                        sum.add((long) value);
                    }

                    @Override
                    public void gauge(String name, String help, double value, String... labels) {}
                });
        return sum.sum();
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
