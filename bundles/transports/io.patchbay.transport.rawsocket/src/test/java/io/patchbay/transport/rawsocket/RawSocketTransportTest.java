package io.patchbay.transport.rawsocket;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.patchbay.api.transport.ConnectionAcceptor;
import io.patchbay.api.transport.Transport;
import io.patchbay.net.LargeMessageLimiter;
import io.patchbay.net.NettyConnection;
import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.MemoryBudget;
import io.patchbay.support.memory.NodeMemory;
import io.patchbay.testkit.RecordingConnectionHandler;
import io.patchbay.testkit.TransportContract;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.Map;

/** Runs the transport contract over TCP. Subclasses use other socket types. */
class RawSocketTransportTest extends TransportContract {
    private final Map<Transport, RawSocketTestServer> servers = new IdentityHashMap<>();

    @Override
    protected Transport open(ConnectionAcceptor acceptor) {
        var server = new RawSocketTestServer(acceptor, settings());
        servers.put(server.transport(), server);
        return server.transport();
    }

    @Override
    protected void deactivate(Transport transport) {
        servers.get(transport).close();
    }

    @Override
    protected final Client connect(SocketAddress address) throws IOException {
        return connectWithoutHandshake(address).handshake();
    }

    @Override
    protected final void assertRefused(SocketAddress address) throws IOException {
        try (RawClient client = connectWithoutHandshake(address)) {
            client.assertRefused(4);
        }
    }

    /** Returns the settings as alternating keys and values. */
    String[] settings() {
        return new String[0];
    }

    RawClient connectWithoutHandshake(SocketAddress address) throws IOException {
        return RawClient.connect(address);
    }

    @ParameterizedTest
    @ValueSource(strings = {"delivery", "shedding", "shutdown"})
    void keepsWaitingInputOfAClosedChannelUntil(String end) throws IOException {
        router.echo();
        Uri realm = Uri.of("closed." + end);
        MemoryBudget input = NodeMemory.SHARED.realm(realm).input();
        byte[][] messages = {new byte[100_000], {1}, new byte[200_000], {2}};
        RecordingConnectionHandler peer;
        try (var ownServer = new RawSocketTestServer(router, settings());
                RawClient client = connectWithoutHandshake(ownServer.address())) {
            client.handshake();
            peer = router.nextHandler();
            var connection = (NettyConnection) peer.connection();
            LargeMessageLimiter limiter = connection.loop().largeMessages();
            assertThat(limiter.tryAcquire(Integer.MAX_VALUE)).isTrue();
            connection.loop().execute(() -> connection.chargeTo(realm, 1));
            connection.loop().execute(() -> receiveAndReset(connection, messages));
            await().until(() -> !connection.channel().isRegistered());
            assertThat(peer.isClosed()).isFalse();
            assertThat(input.used()).isGreaterThan(300_000);

            if (end.equals("delivery")) {
                limiter.release(Integer.MAX_VALUE);
                for (byte[] message : messages) {
                    assertThat(peer.nextMessage()).isEqualTo(message);
                }
                assertClosesPromptly(peer);
            } else if (end.equals("shedding")) {
                shedOnlyAccount(input);
                assertClosesPromptly(peer);
            }
        }
        assertThat(peer.isClosed()).isTrue();
        assertThat(peer.queuedMessages()).isZero();
        assertThat(input.used()).isZero();
    }

    /** Reads to the end of the stream although reading is paused, as epoll does. */
    private static void receiveAndReset(NettyConnection connection, byte[][] messages) {
        RawSocketFrameReader reader = ((RawSocketConnection) connection).reader();
        var context = connection.channel().pipeline().context(reader);
        for (byte[] message : messages) {
            reader.channelRead(
                    context, Unpooled.buffer().writeInt(message.length).writeBytes(message));
        }
        reader.exceptionCaught(context, new IOException("Connection reset"));
    }

    private static void shedOnlyAccount(MemoryBudget budget) {
        long size = budget.used(); // the oldest of equal accounts is shed first
        var accounts = new ArrayList<MemoryAccount>();
        for (long total = 0; total < budget.limit(); total += size) {
            accounts.add(budget.open("test", () -> {}));
            accounts.getLast().reserve(size);
        }
        accounts.forEach(MemoryAccount::close);
    }

    /** Counts event loop tasks, because waiting would also accept a close by timeout. */
    private static void assertClosesPromptly(RecordingConnectionHandler peer) {
        boolean isClosed = false;
        for (int i = 0; i < 10 && !isClosed; i++) {
            isClosed = peer.onLoop(connection -> peer.isClosed());
        }
        assertThat(isClosed).isTrue();
    }
}
