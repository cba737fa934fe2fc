package io.patchbay.transport.websocket;

import static io.patchbay.transport.websocket.WsClient.BINARY;
import static io.patchbay.transport.websocket.WsClient.CONTINUATION;
import static io.patchbay.transport.websocket.WsClient.FIN;
import static io.patchbay.transport.websocket.WsClient.PING;
import static io.patchbay.transport.websocket.WsClient.TEXT;
import static io.patchbay.transport.websocket.WsClient.frame;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.net.LargeMessageLimiter;
import io.patchbay.net.NettyConnection;
import io.patchbay.net.NettyLoop;
import io.patchbay.spi.transport.SharingConnection;
import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.MemoryPolicy;
import io.patchbay.support.memory.NodeMemory;
import io.patchbay.testkit.RecordingConnectionHandler;
import io.patchbay.testsupport.StubSharedMessage;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;

class PerMessageDeflateTest extends WsTest {
    private static final int RSV1 = 0x40;
    private static final String OFFER = "Sec-WebSocket-Extensions: permessage-deflate";
    private static final byte[] LONG_TEXT =
            "[50,1,2,{},[\"grün\"]] ".repeat(1_000).getBytes(StandardCharsets.UTF_8);

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "permessage-deflate | permessage-deflate; server_no_context_takeover;"
                        + " client_no_context_takeover",
                "permessage-deflate; client_max_window_bits | permessage-deflate;"
                        + " server_no_context_takeover; client_no_context_takeover",
                "permessage-deflate; client_max_window_bits=10 | permessage-deflate;"
                        + " server_no_context_takeover; client_no_context_takeover",
                "permessage-deflate; server_max_window_bits=15 | permessage-deflate;"
                        + " server_no_context_takeover; client_no_context_takeover;"
                        + " server_max_window_bits=15",
                "permessage-deflate; server_max_window_bits=10, permessage-deflate |"
                        + " permessage-deflate; server_no_context_takeover; client_no_context_takeover",
                "x-other, permessage-deflate; client_no_context_takeover | permessage-deflate;"
                        + " server_no_context_takeover; client_no_context_takeover",
                "permessage-deflate; server_max_window_bits=10 | ",
                "permessage-deflate; client_max_window_bits=7 | ",
                "permessage-deflate; client_max_window_bits=16 | ",
                "permessage-deflate; unknown | ",
                "permessage-deflate; server_no_context_takeover=1 | ",
                "permessage-deflate; client_no_context_takeover; client_no_context_takeover | ",
                "permessage-bzip2 | ",
                "; | ",
            })
    void negotiatesExtensionOffers(String offer, String response) throws IOException {
        try (WsClient client = WsClient.connect(server().address())) {
            String head = client.upgrade("json", "Sec-WebSocket-Extensions: " + offer);

            if (response == null) {
                assertThat(head).doesNotContain("sec-websocket-extensions");
            } else {
                assertThat(head).contains("sec-websocket-extensions: " + response + "\r\n");
            }
        }
    }

    @Test
    void rejectsCompressionWhenDisabled() throws IOException {
        configure("compression", "false");

        try (WsClient client = WsClient.connect(server().address())) {
            assertThat(client.upgrade("json", OFFER)).doesNotContain("sec-websocket-extensions");
            client.write(frame(FIN | TEXT | RSV1, "x"));
            client.assertCloses(CloseCode.PROTOCOL_ERROR);
        }
    }

    @Test
    void decodesRfc7692Examples() throws IOException {
        try (WsClient client = connect("json", OFFER)) {
            RecordingConnectionHandler peer = router.nextHandler();
            String[] hellos = {
                "f248cdc9c90700", // section 7.2.3.1
                "000500faff48656c6c6f00", // 7.2.3.3: uncompressed block
                "f348cdc9c9070000", // 7.2.3.4: block with BFINAL set
                "f248050000 00ffffcac9c90700", // 7.2.3.5: two blocks
            };
            for (String hello : hellos) {
                client.write(
                        frame(FIN | TEXT | RSV1, HexFormat.of().parseHex(hello.replace(" ", ""))));
                assertThat(peer.nextMessage()).asString().isEqualTo("Hello");
            }
        }
    }

    @Test
    void compressesOnlyMessagesAboveThreshold() throws Exception {
        router.echo();
        try (WsClient client = connect("json", OFFER)) {
            client.write(frame(FIN | TEXT, LONG_TEXT));
            client.write(frame(FIN | TEXT, "short"));

            var big = client.readFrame();
            assertThat(big.bits()).isEqualTo(FIN | RSV1 | TEXT);
            assertThat(big.payload().length).isLessThan(LONG_TEXT.length / 10);
            assertThat(inflate(new Inflater(true), big.payload())).isEqualTo(LONG_TEXT);
            var small = client.readFrame();
            assertThat(small.bits()).isEqualTo(FIN | TEXT);
            assertThat(small.text()).isEqualTo("short");
        }
    }

    /** Both connections get the same bytes, although they have different contexts. */
    @ParameterizedTest
    @CsvSource({
        "json, false, false", "json, true, false", "json, true, true",
        "json.batched, false, false", "json.batched, true, false", "json.batched, true, true"
    })
    void sendsSharedMessageInOrder(String protocol, boolean compresses, boolean takeover)
            throws Exception {
        configure("compression", "" + compresses, "compression.context.takeover", "" + takeover);
        var shared = new StubSharedMessage(compressible(1_000_000));
        List<byte[]> messages = List.of(LONG_TEXT, shared.bytes(), LONG_TEXT);
        byte[] separator = protocol.endsWith("batched") ? new byte[] {0x1e} : new byte[0];

        for (int i = 0; i < 2; i++) {
            try (WsClient client = connect(protocol, OFFER)) {
                router.nextHandler()
                        .onLoop(
                                connection -> {
                                    connection.send(LONG_TEXT, LONG_TEXT.length, LONG_TEXT, 0, 0);
                                    ((SharingConnection) connection).send(shared);
                                    connection.send(LONG_TEXT, LONG_TEXT.length, LONG_TEXT, 0, 0);
                                    return true;
                                });

                var inflater = new Inflater(true);
                for (byte[] expected : messages) {
                    var frame = client.readFrame();
                    assertThat(frame.bits()).isEqualTo(FIN | TEXT | (compresses ? RSV1 : 0));
                    assertThat(compresses ? inflate(inflater, frame.payload()) : frame.payload())
                            .isEqualTo(WsClient.concat(expected, separator));
                }
            }
        }
        assertThat(shared.releases()).isEqualTo(2);
    }

    @Test
    void sendsIncompressibleMessageUncompressed() throws Exception {
        router.echo();
        byte[] bytes = randomBytes(10_000);
        try (WsClient client = connect("msgpack", OFFER)) {
            client.send(bytes);

            assertThat(client.receive()).isEqualTo(bytes);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 100, 4_080, 4_096, 65_536, 300_000, 2_000_000})
    @Tag("slow")
    void roundTripsMessagesOfVariousLengths(int length) throws Exception {
        configure("compression.threshold", "0");
        router.echo();
        byte[] message = compressible(length);
        try (WsClient client = connect("msgpack", OFFER)) {
            for (int i = 0; i < 3; i++) {
                client.write(frame(FIN | BINARY | RSV1, deflate(new Deflater(9, true), message)));

                var response = client.readFrame();
                byte[] plain =
                        (response.bits() & RSV1) == 0
                                ? response.payload()
                                : inflate(new Inflater(true), response.payload());
                assertThat(plain).isEqualTo(message);
            }
        }
    }

    @Test
    void usesContextTakeoverWhenNegotiated() throws Exception {
        configure("compression.context.takeover", "true", "compression.threshold", "10B");
        router.echo();
        var deflater = new Deflater(9, true);
        var inflater = new Inflater(true);
        byte[] message = randomBytes(2_000);
        try (WsClient client = WsClient.connect(server().address())) {
            assertThat(client.upgrade("msgpack", OFFER))
                    .contains("sec-websocket-extensions: permessage-deflate\r\n");
            int first = 0;
            int later = 0;
            for (int i = 0; i < 20; i++) {
                client.write(frame(FIN | BINARY | RSV1, deflate(deflater, message)));
                var response = client.readFrame();
                assertThat(response.bits()).isEqualTo(FIN | RSV1 | BINARY);
                assertThat(inflate(inflater, response.payload())).isEqualTo(message);
                first = i == 0 ? response.payload().length : first;
                later = response.payload().length;
            }
            assertThat(later).isLessThan(first / 10);
        }
    }

    @Test
    void reassemblesFragmentedCompressedMessage() throws IOException {
        byte[] deflated = deflate(new Deflater(9, true), LONG_TEXT);
        try (WsClient client = connect("json", OFFER)) {
            RecordingConnectionHandler peer = router.nextHandler();
            for (int i = 0; i < deflated.length; i++) {
                client.write(frame(TEXT | RSV1, Arrays.copyOf(deflated, i)));
                client.write(frame(FIN | PING, ""));
                client.write(
                        frame(
                                FIN | CONTINUATION,
                                Arrays.copyOfRange(deflated, i, deflated.length)));

                assertThat(peer.nextMessage()).isEqualTo(LONG_TEXT);
            }
        }
    }

    @Test
    void rejectsDecompressionBomb() throws IOException {
        configure("message.limit", "100000B");
        byte[] bomb = deflate(new Deflater(9, true), new byte[50_000_000]);
        assertThat(bomb.length).isLessThan(100_000);
        try (WsClient client = connect("msgpack", OFFER)) {
            client.write(frame(FIN | BINARY | RSV1, bomb));

            client.assertCloses(CloseCode.TOO_BIG);
            assertThat(router.nextHandler().nextViolation()).contains("100000 bytes");
        }
    }

    @Test
    void rejectsCorruptDataWithoutAffectingOtherConnections() throws IOException {
        byte[] message = deflate(new Deflater(9, true), LONG_TEXT);
        try (WsClient good = connect("json", OFFER)) {
            RecordingConnectionHandler peer = router.nextHandler();
            for (int i = 0; i < 10; i++) {
                try (WsClient bad = connect("json", OFFER)) {
                    bad.write(frame(FIN | TEXT | RSV1, HexFormat.of().parseHex("ffffffff")));
                    bad.assertCloses(CloseCode.INVALID_DATA);
                }
                good.write(frame(FIN | TEXT | RSV1, message));
                assertThat(peer.nextMessage()).isEqualTo(LONG_TEXT);
            }
        }
    }

    @Test
    void validatesUtf8AfterDecompression() throws IOException {
        byte[] invalid = deflate(new Deflater(9, true), new byte[] {'a', (byte) 0xc3, 'b'});
        try (WsClient client = connect("json", OFFER)) {
            client.write(frame(FIN | TEXT | RSV1, invalid));

            client.assertCloses(CloseCode.INVALID_DATA);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"c9 80 00000000", "41 80 00000000 c0 80 00000000"})
    void rejectsRsv1OnControlAndContinuationFrames(String script) throws IOException {
        try (WsClient client = connect("json", OFFER)) {
            client.write(HexFormat.of().parseHex(script.replace(" ", "")));

            client.assertCloses(CloseCode.PROTOCOL_ERROR);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void defersLargeMessagesWhileNodeIsCongested(boolean takeover) throws IOException {
        configure("compression.context.takeover", String.valueOf(takeover));
        byte[] large = new byte[200_000];
        byte[] small = {1};
        MemoryAccount queued = NodeMemory.SHARED.handOffs().openUnsheddable("a queue");
        try (WsClient client = connect("msgpack", OFFER)) {
            RecordingConnectionHandler peer = router.nextHandler();
            queued.reserve(NodeMemory.SHARED.limit() / 4);

            client.write(
                    WsClient.concat(
                            takeover ? frame(FIN | BINARY, small) : compressedFrame(small),
                            compressedFrame(large),
                            frame(FIN | BINARY, small)));

            assertThat(peer.nextMessage()).isEqualTo(small);
            int delivered = peer.onLoop(connection -> peer.queuedMessages());
            assertThat(delivered).isZero();
            queued.close();
            assertThat(peer.nextMessage()).isEqualTo(large);
            assertThat(peer.nextMessage()).isEqualTo(small);
            client.write(compressedFrame(large));
            assertThat(peer.nextMessage()).isEqualTo(large);
        } finally {
            queued.close();
        }
    }

    private static byte[] compressedFrame(byte[] message) {
        return frame(FIN | BINARY | RSV1, deflate(new Deflater(6, true), message));
    }

    private static byte[] deflate(Deflater deflater, byte[] data) {
        byte[] out = new byte[data.length + 1_000];
        deflater.setInput(data);
        int length = deflater.deflate(out, 0, out.length, Deflater.SYNC_FLUSH);
        assertThat(length).isLessThan(out.length);
        return Arrays.copyOf(out, length - 4);
    }

    private static byte[] inflate(Inflater inflater, byte[] data) throws DataFormatException {
        byte[] in = Arrays.copyOf(data, data.length + 4);
        in[data.length + 2] = (byte) 0xff;
        in[data.length + 3] = (byte) 0xff;
        byte[] out = new byte[5_000_000];
        inflater.setInput(in);
        int length = inflater.inflate(out);
        assertThat(inflater.needsInput()).isTrue();
        return Arrays.copyOf(out, length);
    }

    private static byte[] compressible(int length) {
        byte[] data = randomBytes(length);
        for (int i = 0; i < length; i++) {
            data[i] &= 7;
        }
        return data;
    }

    private static byte[] randomBytes(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return bytes;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keepsTheOrderOfMessagesThatWaitForOtherLoops(boolean takeover) throws IOException {
        configure("compression.context.takeover", String.valueOf(takeover));
        var random = new Random(1);
        var messages = new ArrayList<byte[]>();
        for (int length : new int[] {65_537, 1, 65_536, 65_538, 300_000, 3_000_000, 2}) {
            byte[] message = new byte[length];
            for (int i = 0; i < length; i += 5000) {
                message[i] = (byte) random.nextInt();
            }
            messages.add(message);
        }
        byte[] first = {1};
        try (WsClient client = connect("msgpack", OFFER)) {
            RecordingConnectionHandler peer = router.nextHandler();
            LargeMessageLimiter limiter =
                    peer.onLoop(connection -> ((NettyLoop) connection.loop()).largeMessages());
            assertThat(limiter.tryAcquire(Integer.MAX_VALUE)).isTrue();

            byte[] frames = compressedFrame(first);
            for (byte[] message : messages) {
                frames = WsClient.concat(frames, compressedFrame(message));
            }
            client.write(frames);

            assertThat(peer.nextMessage()).isEqualTo(first);
            int delivered = peer.onLoop(connection -> peer.queuedMessages());
            assertThat(delivered).isZero();
            limiter.release(Integer.MAX_VALUE);
            for (byte[] message : messages) {
                assertThat(peer.nextMessage()).isEqualTo(message);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void deliversWaitingMessagesAfterTheChannelHasClosed(boolean takeover) throws IOException {
        configure("compression.context.takeover", String.valueOf(takeover));
        router.echo();
        byte[] small = {1};
        byte[] large = new byte[300_000];
        try (WsClient client = connect("msgpack", OFFER)) {
            RecordingConnectionHandler peer = router.nextHandler();
            var connection = (NettyConnection) peer.connection();
            LargeMessageLimiter limiter = connection.loop().largeMessages();
            assertThat(limiter.tryAcquire(Integer.MAX_VALUE)).isTrue();
            client.write(
                    WsClient.concat(
                            compressedFrame(small),
                            compressedFrame(large),
                            compressedFrame(small),
                            WsClient.close(1000, "")));
            assertThat(peer.nextMessage()).isEqualTo(small);

            // Only epoll would notice the client's close while reading is paused.
            connection.channel().close().syncUninterruptibly();
            boolean isClosed = peer.onLoop(unused -> peer.isClosed());
            limiter.release(Integer.MAX_VALUE);

            assertThat(isClosed).isFalse();
            assertThat(peer.nextMessage()).isEqualTo(large);
            assertThat(peer.nextMessage()).isEqualTo(small);
            peer.awaitClosed();
        }
    }

    @Test
    void reservesLittleForAnOrdinaryCompressionRatio() throws IOException {
        byte[] message = new byte[200_000];
        new Random(1).nextBytes(message);
        try (WsClient client = connect("msgpack", OFFER)) {
            RecordingConnectionHandler peer = router.nextHandler();
            LargeMessageLimiter limiter = ((NettyLoop) peer.connection().loop()).largeMessages();
            int others = Math.toIntExact(MemoryPolicy.DOCUMENT.bytes() / 2 - 2_000_000);
            assertThat(limiter.tryAcquire(others)).isTrue();

            client.write(compressedFrame(message));

            assertThat(peer.nextMessage()).isEqualTo(message);
            limiter.release(others);
        }
    }
}
