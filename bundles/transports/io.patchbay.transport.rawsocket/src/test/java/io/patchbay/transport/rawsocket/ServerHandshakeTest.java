package io.patchbay.transport.rawsocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.testkit.RecordingAcceptor;
import io.patchbay.testkit.RecordingConnectionHandler;
import io.patchbay.testkit.StubSerializer;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;

class ServerHandshakeTest {
    private final RecordingAcceptor router =
            new RecordingAcceptor(StubSerializer.JSON, StubSerializer.MSGPACK, StubSerializer.CBOR);

    @ParameterizedTest
    @CsvSource({"0, json, 1, 512", "7, msgpack, 2, 65536", "15, cbor, 3, 16777216"})
    void negotiatesSerializerAndMessageLimit(int length, String name, int serializer, int maxBytes)
            throws IOException {
        try (var server = new RawSocketTestServer(router, "message.limit", "1MiB");
                RawClient client = RawClient.connect(server.address())) {
            client.write(0x7f, length << 4 | serializer, 0, 0);

            assertThat(client.readInt()).isEqualTo(0x7fb00000 | serializer << 16);
            RecordingConnectionHandler peer = router.nextHandler();
            assertThat(peer.serializer().name()).isEqualTo(name);
            assertThat(peer.connection().maxMessageBytes()).isEqualTo(maxBytes);
        }
    }

    @Test
    void providesConnectionInfo() throws IOException {
        try (var server = new RawSocketTestServer(router);
                RawClient client = RawClient.connectAndHandshake(server.address())) {
            var info = router.nextHandler().connection().info();

            assertThat(client).isNotNull();
            assertThat(info.transport()).isEqualTo("rawsocket");
            assertThat(info.listener()).isEqualTo("rawsocket-test");
            assertThat(info.secure()).isFalse();
            assertThat(info.address()).get().matches(address -> address.isLoopbackAddress());
        }
    }

    @Test
    void acceptsSplitHandshakeFollowedByMessage() throws IOException {
        try (var server = new RawSocketTestServer(router);
                RawClient client = RawClient.connect(server.address())) {
            client.write(0x7f).write(0xf2).write(0).write(0, 0, 0, 0, 1, 42);

            assertThat(client.readInt()).isEqualTo(0x7ff20000);
            assertThat(router.nextHandler().nextMessage()).containsExactly(42);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5, 6, 15})
    void rejectsUnsupportedSerializer(int serializer) throws IOException {
        try (var server = new RawSocketTestServer(router);
                RawClient client = RawClient.connect(server.address())) {
            client.write(0x7f, 0xf0 | serializer, 0, 0);

            assertThat(client.readInt()).isEqualTo(0x7f100000);
            client.assertClosed();
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "0, 1", "128, 0", "255, 255"})
    void rejectsReservedBits(int third, int fourth) throws IOException {
        try (var server = new RawSocketTestServer(router);
                RawClient client = RawClient.connect(server.address())) {
            client.write(0x7f, 0xf2, third, fourth);

            assertThat(client.readInt()).isEqualTo(0x7f300000);
            client.assertClosed();
        }
    }

    @Test
    void rejectsConnectionsOverLimit() throws IOException {
        router.echo();
        try (var server = new RawSocketTestServer(router, "connections.max", "1");
                RawClient first = RawClient.connectAndHandshake(server.address());
                RawClient second = RawClient.connect(server.address())) {
            second.assertRefused(4);

            first.send(new byte[] {1});
            assertThat(first.receive()).containsExactly(1);
        }
    }

    @Test
    void acceptsConnectionAfterAnotherCloses() throws IOException {
        try (var server = new RawSocketTestServer(router, "connections.max", "1")) {
            RawClient.connectAndHandshake(server.address()).close();
            router.nextHandler().awaitClosed();

            try (RawClient next = RawClient.connectAndHandshake(server.address())) {
                assertThat(next).isNotNull();
            }
        }
    }

    @Test
    void closesWithoutReplyOnSerializerZero() throws IOException {
        try (var server = new RawSocketTestServer(router);
                RawClient client = RawClient.connect(server.address())) {
            client.write(0x7f, 0xf0, 0, 0);

            client.assertClosed();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 0x7e, 'G', 0x16, 0xff})
    void closesOnWrongMagicAtTheFirstOctet(int first) throws IOException {
        try (var server = new RawSocketTestServer(router);
                RawClient client = RawClient.connect(server.address())) {
            client.write(first);

            client.assertClosed();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 3})
    void timesOutIncompleteHandshake(int octets) throws IOException {
        try (var server = new RawSocketTestServer(router, "handshake.timeout", "50ms");
                RawClient client = RawClient.connect(server.address())) {
            for (int i = 0; i < octets; i++) {
                client.write(new int[] {0x7f, 0xf2, 0}[i]);
            }

            client.assertClosed();
            assertThat(router.queuedHandlers()).isZero();
        }
    }

    @Test
    void cancelsTimeoutAfterHandshake() throws IOException {
        router.echo();
        try (var server = new RawSocketTestServer(router, "handshake.timeout", "100ms");
                RawClient client = RawClient.connectAndHandshake(server.address());
                RawClient late = RawClient.connect(server.address())) {
            late.assertClosed(); // the first client's timeout would also have expired

            client.send(new byte[] {1});
            assertThat(client.receive()).containsExactly(1);
        }
    }
}
