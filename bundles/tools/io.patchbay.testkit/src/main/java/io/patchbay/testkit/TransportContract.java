package io.patchbay.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.transport.CloseReason;
import io.patchbay.api.transport.Connection;
import io.patchbay.api.transport.ConnectionAcceptor;
import io.patchbay.api.transport.Transport;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;

/**
 * Contract tests for every transport. A transport's test class extends this class and adds
 * transport-specific tests.
 */
@Timeout(180)
public abstract class TransportContract {
    private static final int MESSAGE_COUNT = 500;

    /** Few enough messages to fit in the socket buffers while the server is not reading. */
    private static final int SMALL_MESSAGE_COUNT = 100;

    private static final int LARGE_MESSAGE_BYTES = 300_000;
    private static final int MAX_LARGE_MESSAGES = 100;
    private static final int BACKLOG_BYTES = 15 * LARGE_MESSAGE_BYTES;

    protected final RecordingAcceptor router =
            new RecordingAcceptor(StubSerializer.JSON, StubSerializer.MSGPACK, StubSerializer.CBOR);
    private Transport transport;

    /** The client side of an established connection. */
    public interface Client extends AutoCloseable {
        /** Sends one message. */
        void send(byte[] message) throws IOException;

        /** Waits for the next message, and fails if the connection closes. */
        byte[] receive() throws IOException;

        /** Waits until the server closes the connection, discarding any messages. */
        void awaitClosed() throws IOException;

        /** Closes the connection without a WAMP GOODBYE. */
        @Override
        void close() throws IOException;
    }

    /** Starts the transport on an ephemeral port. */
    protected abstract Transport open(ConnectionAcceptor acceptor) throws Exception;

    /** Deactivates the transport, as when its bundle stops. */
    protected abstract void deactivate(Transport transport);

    /** Connects with the MessagePack serializer. */
    protected abstract Client connect(SocketAddress address) throws IOException;

    /**
     * Connects while the router is at capacity, and asserts that the transport reports this and
     * closes the connection.
     */
    protected abstract void assertRefused(SocketAddress address) throws IOException;

    @BeforeEach
    void openTransport() throws Exception {
        transport = open(router);
    }

    @AfterEach
    void closeTransport() {
        deactivate(transport);
    }

    protected final SocketAddress address() {
        return transport.addresses().getFirst();
    }

    @Test
    void receivesMessagesInOrder() throws Exception {
        try (Client client = connect(address())) {
            for (int i = 0; i < MESSAGE_COUNT; i++) {
                client.send(text(i));
            }

            RecordingConnectionHandler handler = router.nextHandler();
            for (int i = 0; i < MESSAGE_COUNT; i++) {
                assertThat(handler.nextMessage()).isEqualTo(text(i));
            }
        }
    }

    @Test
    void sendsMessagesInOrder() throws Exception {
        try (Client client = connect(address())) {
            RecordingConnectionHandler handler = router.nextHandler();
            for (int i = 0; i < MESSAGE_COUNT; i++) {
                handler.send(text(i));
            }

            for (int i = 0; i < MESSAGE_COUNT; i++) {
                assertThat(client.receive()).isEqualTo(text(i));
            }
        }
    }

    @Test
    void transfersLargeMessagesInBothDirections() throws Exception {
        router.echo();
        byte[] large = largeMessage();
        try (Client client = connect(address())) {
            client.send(large);
            client.send(text(1));

            assertThat(client.receive()).isEqualTo(large);
            assertThat(client.receive()).isEqualTo(text(1));
        }
    }

    @Test
    void sendsFromAnotherConnectionsHandler() throws Exception {
        try (Client receiver = connect(address())) {
            RecordingConnectionHandler first = router.nextHandler();
            router.onMessage((handler, message) -> first.send(message));
            try (Client sender = connect(address())) {
                sender.send(text(7));

                assertThat(receiver.receive()).isEqualTo(text(7));
            }
        }
    }

    @Test
    void deliversNothingWhileReadingIsDisabled() throws Exception {
        router.onMessage((handler, message) -> handler.connection().setReading(false));
        try (Client client = connect(address())) {
            RecordingConnectionHandler handler = router.nextHandler();
            for (int i = 0; i < SMALL_MESSAGE_COUNT; i++) {
                client.send(text(i));
            }

            for (int i = 0; i < SMALL_MESSAGE_COUNT; i++) {
                assertThat(handler.nextMessage()).isEqualTo(text(i));
                assertThat(handler.queuedMessages()).isZero();
                handler.onLoop(TransportContract::resumeReading);
            }
        }
    }

    @Test
    void allowsTogglingReadingWithinOneCallback() throws Exception {
        router.onMessage(
                (handler, message) -> {
                    handler.connection().setReading(false);
                    handler.connection().setReading(true);
                });
        try (Client client = connect(address())) {
            for (int i = 0; i < MESSAGE_COUNT; i++) {
                client.send(text(i));
            }

            RecordingConnectionHandler handler = router.nextHandler();
            for (int i = 0; i < MESSAGE_COUNT; i++) {
                assertThat(handler.nextMessage()).isEqualTo(text(i));
            }
        }
    }

    @Test
    void dropsMessagesAfterClose() throws Exception {
        router.onMessage(
                (handler, message) -> {
                    handler.connection().close(CloseReason.NORMAL);
                    handler.connection().send(message, message.length, message, 0, 0);
                });
        try (Client client = connect(address())) {
            client.send(text(1));
            client.send(text(2));
            client.awaitClosed();
        }

        RecordingConnectionHandler handler = router.nextHandler();
        handler.awaitClosed();
        assertThat(handler.nextMessage()).isEqualTo(text(1));
        assertThat(handler.queuedMessages()).isZero();
    }

    @Test
    void flushesPendingMessagesBeforeClose() throws Exception {
        byte[] large = largeMessage();
        try (Client client = connect(address())) {
            RecordingConnectionHandler handler = router.nextHandler();
            for (int i = 0; i < 10; i++) {
                handler.send(large);
            }
            handler.connection()
                    .loop()
                    .execute(() -> handler.connection().close(CloseReason.NORMAL));

            for (int i = 0; i < 10; i++) {
                assertThat(client.receive()).isEqualTo(large);
            }
            client.awaitClosed();
            handler.awaitClosed();
        }
    }

    @Test
    void countsPendingBytesUntilClientReads() throws Exception {
        byte[] large = largeMessage();
        try (Client client = connect(address())) {
            RecordingConnectionHandler handler = router.nextHandler();
            int count = sendUntilBacklog(handler, large);
            int drains = handler.drainCount();
            long pending = handler.onLoop(Connection::pendingBytes);

            assertThat(pending).isGreaterThan(LARGE_MESSAGE_BYTES);
            assertThat(drains).isLessThan(count);
            for (int i = 0; i < count; i++) {
                assertThat(client.receive()).isEqualTo(large);
            }
            awaitDrained(handler, drains);
        }
    }

    @Test
    void closesConnectionWhenClientDoesNotRead() throws Exception {
        Client client = connect(address());
        RecordingConnectionHandler handler = router.nextHandler();
        sendUntilBacklog(handler, largeMessage());
        handler.connection().loop().execute(() -> handler.connection().close(CloseReason.TOO_SLOW));

        handler.awaitClosed();
        client.close();
    }

    @Test
    void notifiesHandlerOfClientDisconnect() throws Exception {
        try (Client client = connect(address())) {
            client.send(text(1));
        }

        RecordingConnectionHandler handler = router.nextHandler();
        handler.awaitClosed();
        assertThat(handler.nextMessage()).isEqualTo(text(1));
    }

    @Test
    void rejectsConnectionsWhenRouterIsFull() throws Exception {
        router.rejectConnections();

        assertRefused(address());
        assertThat(router.queuedHandlers()).isZero();
    }

    @Test
    void keepsConnectionsOpenAfterStopAccepting() throws Exception {
        router.echo();
        try (Client client = connect(address())) {
            transport.stopAccepting();

            client.send(text(1));
            assertThat(client.receive()).isEqualTo(text(1));
            assertThat(transport.addresses()).isEmpty();
        }
    }

    @Test
    void deactivationShutsSessionsDown() throws Exception {
        try (Client client = connect(address())) {
            RecordingConnectionHandler handler = router.nextHandler();
            Thread.startVirtualThread(() -> deactivate(transport));

            assertThat(handler.nextShutDown()).isEqualTo(WampError.SYSTEM_SHUTDOWN);
            client.awaitClosed();
            handler.awaitClosed();
        }
    }

    /**
     * Sends until the socket buffers are full and a backlog remains, and returns the number of
     * messages. A fixed amount that exceeds all buffers would take seconds to encrypt.
     */
    private static int sendUntilBacklog(RecordingConnectionHandler handler, byte[] message) {
        int count = 0;
        while (count < MAX_LARGE_MESSAGES
                && handler.onLoop(Connection::pendingBytes) < BACKLOG_BYTES) {
            handler.send(message);
            count++;
        }
        return count;
    }

    private static boolean resumeReading(Connection connection) {
        connection.setReading(true);
        return true;
    }

    private static void awaitDrained(RecordingConnectionHandler handler, int previousDrainCount) {
        while (handler.drainCount() == previousDrainCount
                || handler.onLoop(Connection::pendingBytes) > 0) {
            Thread.onSpinWait();
        }
    }

    private static byte[] text(int number) {
        return ("message " + number).getBytes(StandardCharsets.US_ASCII);
    }

    /** Returns a large message. It is ASCII, so that text-only transports can carry it. */
    private static byte[] largeMessage() {
        byte[] large = new byte[LARGE_MESSAGE_BYTES];
        for (int i = 0; i < large.length; i++) {
            large[i] = (byte) ('a' + i % 25);
        }
        return large;
    }
}
