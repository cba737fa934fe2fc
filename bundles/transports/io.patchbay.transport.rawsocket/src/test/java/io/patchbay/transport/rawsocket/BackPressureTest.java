package io.patchbay.transport.rawsocket;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.epoll.Epoll;
import io.patchbay.api.transport.CloseReason;
import io.patchbay.api.transport.Connection;
import io.patchbay.net.NettyConnection;
import io.patchbay.net.NettyLoop;
import io.patchbay.support.memory.MemoryBudget;
import io.patchbay.support.memory.NodeMemory;
import io.patchbay.testkit.RecordingAcceptor;
import io.patchbay.testkit.RecordingConnectionHandler;
import io.patchbay.testkit.StubSerializer;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.SocketException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/** Tests back-pressure and timeouts with slow or unresponsive peers. */
@Tag("slow")
class BackPressureTest {
    private static final int PING = 1 << 24;
    private static final int PONG = 2 << 24;

    private final RecordingAcceptor router = new RecordingAcceptor(StubSerializer.MSGPACK);
    private RawSocketTestServer server = new RawSocketTestServer(router);

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void pausesReadingWhenPongsAreNotRead() throws Exception {
        byte[] ping = RawClient.frame(PING | 60_000, new byte[60_000]);
        try (RawClient client = RawClient.connectAndHandshake(server.address())) {
            RecordingConnectionHandler peer = router.nextHandler();
            Thread flood = Thread.startVirtualThread(() -> flood(client, ping, 1_000));

            await().until(() -> peer.onLoop(Connection::pendingBytes) > 0);
            for (int i = 0; i < 1_000; i++) {
                assertThat(peer.onLoop(Connection::pendingBytes)).isLessThan(400_000);
            }
            for (int i = 0; i < 1_000; i++) {
                assertThat(client.readInt()).isEqualTo(PONG | 60_000);
                client.readBytes(60_000);
            }
            flood.join();
        }
    }

    @Test
    void chargesAPongUntilItIsRead() throws Exception {
        int length = 15_000_000;
        Uri realm = Uri.of("com.example.pongs");
        MemoryBudget input = NodeMemory.SHARED.realm(realm).input();
        try (RawClient client = RawClient.connectAndHandshake(server.address())) {
            RecordingConnectionHandler peer = router.nextHandler();
            peer.onLoop(
                    connection -> {
                        connection.chargeTo(realm, 1);
                        return true;
                    });

            client.write(RawClient.frame(PING | length, new byte[length]));
            assertThat(client.readInt()).isEqualTo(PONG | length);
            await().until(() -> input.used() >= length);

            client.readBytes(length);
            await().until(() -> input.used() == 0);
        }
    }

    @Test
    void interruptsSlowMessagesOfOneReadAndDeliversThemAfterClose() throws Exception {
        int count = 50;
        var order = new CopyOnWriteArrayList<Integer>();
        router.onMessage(
                (peer, message) -> {
                    if (order.isEmpty()) {
                        // As after a HELLO with further messages behind it.
                        peer.connection().chargeTo(Uri.of("com.example.slow"), 1);
                        peer.connection().loop().schedule(() -> order.add(-1), Duration.ZERO);
                    }
                    order.add((int) message[0]);
                    long start = System.nanoTime();
                    while (System.nanoTime() - start < 2_000_000) {
                        Thread.onSpinWait();
                    }
                });
        var frames = new ByteArrayOutputStream();
        for (int i = 0; i < count; i++) {
            frames.write(RawClient.frame(1, new byte[] {(byte) i}));
        }
        RecordingConnectionHandler peer;
        try (RawClient client = RawClient.connectAndHandshake(server.address())) {
            peer = router.nextHandler();
            client.write(frames.toByteArray());
        }
        peer.awaitClosed();

        assertThat(order.indexOf(-1)).as("the timer").isBetween(1, count / 2);
        assertThat(order).filteredOn(it -> it >= 0).hasSize(count).isSorted();
    }

    @Test
    void deliversInputThatBackPressureHeldWhenThePeerClosed() throws Exception {
        int count = 50;
        var received = new CopyOnWriteArrayList<Integer>();
        router.onMessage(
                (peer, message) -> {
                    received.add((int) message[0]);
                    peer.connection().setReading(received.size() > 1);
                });
        var frames = new ByteArrayOutputStream();
        for (int i = 0; i < count; i++) {
            frames.write(RawClient.frame(1, new byte[] {(byte) i}));
        }
        RecordingConnectionHandler peer;
        try (RawClient client = RawClient.connectAndHandshake(server.address())) {
            peer = router.nextHandler();
            client.write(frames.toByteArray());
            await().until(() -> received.size() == 1);
        }
        if (Epoll.isAvailable()) { // the other transports do not notice the close while paused
            await().until(() -> !peer.onLoop(it -> ((NettyConnection) it).channel().isActive()));
        }

        peer.onLoop(
                connection -> {
                    connection.setReading(true);
                    return true;
                });
        peer.awaitClosed();

        assertThat(received).hasSize(count).isSorted();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void leavesInputOfClosedPeerInTheSocketWhilePaused(boolean isUnix, @TempDir Path directory)
            throws Exception {
        if (isUnix) {
            server.close();
            server =
                    new RawSocketTestServer(
                            router, "port", "-1", "unix.path", directory.resolve("s").toString());
        }
        Uri realm = Uri.of("com.example.closed");
        var received = new AtomicInteger();
        router.onMessage((peer, message) -> received.incrementAndGet());
        var frames = new ByteArrayOutputStream();
        for (int i = 0; i < 150; i++) {
            frames.write(RawClient.frame(200, new byte[200]));
        }
        RecordingConnectionHandler peer;
        try (RawClient client = RawClient.connectAndHandshake(server.address())) {
            peer = router.nextHandler();
            peer.onLoop(
                    connection -> {
                        connection.chargeTo(realm, 1);
                        connection.setReading(false);
                        return true;
                    });
            client.write(frames.toByteArray());
        }
        MemoryBudget input = NodeMemory.SHARED.realm(realm).input();

        // The loop polls the closed socket between these tasks.
        for (int i = 0; i < 100; i++) {
            long buffered = peer.onLoop(connection -> input.used());
            assertThat(buffered).isLessThan(10_000);
        }
        peer.onLoop(
                connection -> {
                    connection.setReading(true);
                    return true;
                });
        peer.awaitClosed();
        assertThat(received).hasValue(150);
    }

    @Test
    void leavesInputInTheSocketWhileItsRealmWaitsForTurns() throws Exception {
        Uri realm = Uri.of("com.example.busy");
        MemoryBudget input = NodeMemory.SHARED.realm(realm).input();
        var buffered = new CopyOnWriteArrayList<Long>();
        var isBusy = new AtomicBoolean(true);
        router.onMessage(
                (peer, message) -> {
                    buffered.add(input.used());
                    long start = System.nanoTime();
                    while (System.nanoTime() - start < 1_000_000) {
                        Thread.onSpinWait();
                    }
                });
        var frames = new ByteArrayOutputStream();
        for (int i = 0; i < 300; i++) {
            frames.write(RawClient.frame(200, new byte[200]));
        }
        try (RawClient client = RawClient.connectAndHandshake(server.address())) {
            router.nextHandler()
                    .onLoop(
                            connection -> {
                                connection.chargeTo(realm, 1);
                                ((NettyLoop) connection.loop())
                                        .incrementalTasks()
                                        .add(realm, isBusy::get);
                                return true;
                            });

            client.write(frames.toByteArray());
            await().until(() -> buffered.size() == 300);
        } finally {
            isBusy.set(false);
        }

        assertThat(Collections.max(buffered)).isLessThan(frames.size() / 3);
    }

    @Test
    void appliesTcpBackPressureWhileReadingIsPaused() throws Exception {
        router.onMessage((peer, message) -> peer.connection().setReading(false));
        byte[] frame = RawClient.frame(1_000, new byte[1_000]);
        try (RawClient client = RawClient.connectAndHandshake(server.address())) {
            RecordingConnectionHandler peer = router.nextHandler();
            Thread flood = Thread.startVirtualThread(() -> flood(client, frame, 50_000));
            peer.nextMessage();
            peer.onLoop(Connection::pendingBytes);
            assertThat(flood.isAlive()).isTrue();

            int received = 1;
            while (received < 50_000) {
                peer.onLoop(
                        connection -> {
                            connection.setReading(true);
                            return true;
                        });
                peer.nextMessage();
                received++;
            }
            flood.join();
            assertThat(peer.queuedMessages()).isZero();
        }
    }

    @Test
    void suspendsFrameTimeoutWhileReadingIsPaused() throws Exception {
        restart("frame.timeout", "1s"); // long enough to pause first on a busy machine
        try (RawClient client = RawClient.connectAndHandshake(server.address())) {
            RecordingConnectionHandler peer = router.nextHandler();
            client.write(0, 0, 0);
            peer.onLoop(
                    connection -> {
                        connection.setReading(false);
                        return true;
                    });
            try (RawClient other = RawClient.connectAndHandshake(server.address())) {
                other.write(0);
                other.assertClosed(); // the first client's timeout would also have expired
            }
            client.write(2, 1, 2);
            peer.onLoop(
                    connection -> {
                        connection.setReading(true);
                        return true;
                    });

            assertThat(peer.nextMessage()).containsExactly(1, 2);
        }
    }

    @Test
    void drainsInputWhileClosingToDeliverFinalMessage() throws Exception {
        router.onMessage(
                (peer, message) -> {
                    peer.connection().send(message, message.length, message, 0, 0);
                    peer.connection().close(CloseReason.PROTOCOL_VIOLATION);
                });
        byte[] frame = RawClient.frame(50_000, new byte[50_000]);
        try (RawClient client = RawClient.connectAndHandshake(server.address())) {
            for (int i = 0; i < 20; i++) {
                client.write(frame);
            }

            assertThat(client.receive()).hasSize(50_000);
            client.assertClosed();
        }
    }

    @Test
    void closesConnectionOnPingTimeout() throws Exception {
        restart("ping.interval", "50ms", "ping.timeout", "50ms");
        try (RawClient client = RawClient.connectAndHandshake(server.address())) {
            RecordingConnectionHandler peer = router.nextHandler();

            assertThat(client.readInt()).isEqualTo(PING);
            client.assertClosed();
            peer.awaitClosed();
        }
    }

    @Test
    void keepsConnectionWhilePeerSendsPongs() throws Exception {
        restart("ping.interval", "20ms", "ping.timeout", "10s");
        try (RawClient client = RawClient.connectAndHandshake(server.address())) {
            RecordingConnectionHandler peer = router.nextHandler();
            for (int i = 0; i < 10; i++) {
                assertThat(client.readInt()).isEqualTo(PING);
                client.write(2, 0, 0, 0);
            }

            assertThat(peer.isClosed()).isFalse();
        }
    }

    @Test
    void handlerExceptionClosesOnlyItsConnection() throws Exception {
        router.onMessage(
                (peer, message) -> {
                    if (message[0] == 0) {
                        throw new IllegalStateException("thrown by the test");
                    }
                    peer.connection().send(message, message.length, message, 0, 0);
                });
        try (RawClient bad = RawClient.connectAndHandshake(server.address());
                RawClient good = RawClient.connectAndHandshake(server.address())) {
            bad.send(new byte[] {0});
            bad.assertClosed();

            good.send(new byte[] {1});
            assertThat(good.receive()).containsExactly(1);
        }
    }

    private void restart(String... settings) {
        server.close();
        server = new RawSocketTestServer(router, settings);
    }

    private static void flood(RawClient client, byte[] frame, int times) {
        try {
            for (int i = 0; i < times; i++) {
                client.write(frame);
            }
        } catch (SocketException closed) {
            // The test is over.
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
