package io.patchbay.transport.websocket;

import static io.patchbay.testsupport.Timeouts.await;
import static io.patchbay.transport.websocket.WsClient.BINARY;
import static io.patchbay.transport.websocket.WsClient.CONTINUATION;
import static io.patchbay.transport.websocket.WsClient.FIN;
import static io.patchbay.transport.websocket.WsClient.PING;
import static io.patchbay.transport.websocket.WsClient.PONG;
import static io.patchbay.transport.websocket.WsClient.TEXT;
import static io.patchbay.transport.websocket.WsClient.concat;
import static io.patchbay.transport.websocket.WsClient.frame;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.transport.Connection;
import io.patchbay.testkit.RecordingConnectionHandler;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;

class FramingTest extends WsTest {
    private static final String MULTIBYTE_TEXT = "grün κόσμε € 𝄞 \uFFFF ok";

    @ParameterizedTest
    @ValueSource(
            ints = {0, 1, 7, 8, 9, 15, 16, 125, 126, 127, 128, 65_535, 65_536, 65_537, 1_000_000})
    void roundTripsMessagesOfVariousLengths(int length) throws IOException {
        router.echo();
        byte[] message = randomBytes(length);
        try (WsClient client = connect("msgpack")) {
            client.send(message);

            assertThat(client.receive()).isEqualTo(message);
            assertThat(router.nextHandler().nextMessage()).isEqualTo(message);
        }
    }

    @Test
    void roundTripsText() throws IOException {
        router.echo();
        try (WsClient client = connect("json")) {
            client.write(frame(FIN | TEXT, MULTIBYTE_TEXT));

            var response = client.readFrame();
            assertThat(response.bits()).isEqualTo(FIN | TEXT);
            assertThat(response.text()).isEqualTo(MULTIBYTE_TEXT);
        }
    }

    @Test
    void reassemblesMessageFragmentedAtAnyOffset() throws IOException {
        byte[] message = MULTIBYTE_TEXT.getBytes(StandardCharsets.UTF_8);
        try (WsClient client = connect("json")) {
            RecordingConnectionHandler peer = router.nextHandler();
            for (int i = 0; i <= message.length; i++) {
                client.write(
                        concat(
                                frame(TEXT, Arrays.copyOf(message, i)),
                                frame(FIN | PING, "still here"),
                                frame(CONTINUATION, new byte[0]),
                                frame(
                                        FIN | CONTINUATION,
                                        Arrays.copyOfRange(message, i, message.length))));

                assertThat(peer.nextMessage()).isEqualTo(message);
                var pong = client.readFrame();
                assertThat(pong.bits()).isEqualTo(FIN | PONG);
                assertThat(pong.text()).isEqualTo("still here");
            }
        }
    }

    @Test
    void reassemblesSingleByteFragments() throws IOException {
        byte[] message = randomBytes(3_000);
        try (WsClient client = connect("cbor")) {
            for (int i = 0; i < message.length; i++) {
                int bits = (i == 0 ? BINARY : 0) | (i == message.length - 1 ? FIN : 0);
                client.write(frame(bits, new byte[] {message[i]}));
            }

            assertThat(router.nextHandler().nextMessage()).isEqualTo(message);
        }
    }

    @Test
    void decodesFramesSentByteByByte() throws IOException {
        byte[] script =
                concat(
                        frame(FIN | BINARY, randomBytes(5)),
                        frame(FIN | PING, "p"),
                        frame(BINARY, randomBytes(130)),
                        frame(FIN | CONTINUATION, randomBytes(1)),
                        frame(FIN | BINARY, new byte[0]),
                        frame(FIN | BINARY, randomBytes(70_000)));
        try (WsClient client = connect("msgpack")) {
            client.writeByteByByte(Arrays.copyOf(script, 400));
            client.write(Arrays.copyOfRange(script, 400, script.length));

            RecordingConnectionHandler peer = router.nextHandler();
            assertThat(peer.nextMessage()).isEqualTo(randomBytes(5));
            assertThat(peer.nextMessage()).isEqualTo(concat(randomBytes(130), randomBytes(1)));
            assertThat(peer.nextMessage()).isEmpty();
            assertThat(peer.nextMessage()).isEqualTo(randomBytes(70_000));
        }
    }

    @Test
    void decodesFramesSplitAtAnyOffset() throws IOException {
        byte[] script =
                concat(
                        frame(FIN | BINARY, randomBytes(126)),
                        frame(BINARY, randomBytes(3)),
                        frame(FIN | PONG, "unasked"),
                        frame(FIN | CONTINUATION, randomBytes(200)),
                        frame(FIN | BINARY, randomBytes(9)));
        try (WsClient client = connect("msgpack")) {
            RecordingConnectionHandler peer = router.nextHandler();
            for (int i = 1; i < script.length; i++) {
                client.write(Arrays.copyOf(script, i));
                client.write(Arrays.copyOfRange(script, i, script.length));

                assertThat(peer.nextMessage()).isEqualTo(randomBytes(126));
                assertThat(peer.nextMessage()).isEqualTo(concat(randomBytes(3), randomBytes(200)));
                assertThat(peer.nextMessage()).isEqualTo(randomBytes(9));
            }
        }
    }

    @Test
    void echoesPingPayload() throws IOException {
        try (WsClient client = connect("msgpack")) {
            client.write(frame(FIN | PING, randomBytes(125)));
            client.write(frame(FIN | PING, new byte[0]));

            assertThat(client.readFrame().payload()).isEqualTo(randomBytes(125));
            assertThat(client.readFrame().payload()).isEmpty();
        }
    }

    @Test
    void pausesReadingWhenPongsAreNotRead() throws Exception {
        byte[] pings =
                concat(frame(FIN | PING, randomBytes(125)), frame(FIN | PING, randomBytes(125)));
        try (WsClient client = connect("msgpack")) {
            var writer = Thread.ofVirtual().start(() -> writeManyTimes(client, pings, 200_000));
            RecordingConnectionHandler peer = router.nextHandler();

            await().during(Duration.ofMillis(300))
                    .until(() -> peer.onLoop(c -> c.pendingBytes()) < 1 << 20);
            client.disconnect();
            writer.join();
        }
    }

    @ParameterizedTest
    @CsvSource({
        // reserved bits
        "c1 80 00000000, 1002",
        "a1 80 00000000, 1002",
        "91 80 00000000, 1002",
        "c9 80 00000000, 1002",
        "c8 80 00000000, 1002",
        // reserved types
        "83 80 00000000, 1002",
        "84 80 00000000, 1002",
        "87 80 00000000, 1002",
        "8b 80 00000000, 1002",
        "8f 80 00000000, 1002",
        // not masked
        "81 01 61, 1002",
        "89 00, 1002",
        // control frames that are fragmented or too long
        "09 80 00000000, 1002",
        "08 80 00000000, 1002",
        "89 fe 007e 00000000, 1002",
        "88 fe 007e 00000000, 1002",
        // non-minimal or negative lengths
        "81 fe 0005 00000000, 1002",
        "81 ff 000000000000ffff 00000000, 1002",
        "81 ff 8000000000000000 00000000, 1002",
        // unexpected continuation frames and interleaved messages
        "80 80 00000000, 1002",
        "00 80 00000000, 1002",
        "01 80 00000000 81 80 00000000, 1002",
        "01 80 00000000 c0 80 00000000, 1002",
        // wrong type
        "82 80 00000000, 1003",
        "02 80 00000000, 1003",
        // too big
        "81 ff 0000000100000000 00000000, 1009",
        "81 ff 7fffffffffffffff 00000000, 1009",
        "81 ff 0000000001000001 00000000, 1009",
        // not UTF-8
        "81 81 00000000 ff, 1007",
        "81 82 00000000 c080, 1007",
        "81 83 00000000 eda080, 1007",
        "81 84 00000000 f4908080, 1007",
        "81 82 00000000 e282, 1007",
        "01 82 00000000 e282 80 81 00000000 41, 1007",
        "81 89 00000000 4141414141414141ff, 1007",
        // close frames
        "88 81 00000000 03, 1002",
        "88 82 00000000 03e7, 1002",
        "88 82 00000000 03ec, 1002",
        "88 82 00000000 03ed, 1002",
        "88 82 00000000 03ee, 1002",
        "88 82 00000000 03f7, 1002",
        "88 82 00000000 0000, 1002",
        "88 82 00000000 0bb7, 1002",
        "88 82 00000000 1388, 1002",
        "88 82 00000000 ffff, 1002",
        "88 83 00000000 03e8ff, 1007",
    })
    void closesConnectionOnProtocolViolation(String script, int code) throws IOException {
        try (WsClient client = connect("json", "Sec-WebSocket-Extensions: none")) {
            client.write(HexFormat.of().parseHex(script.replace(" ", "")));

            String text = client.assertCloses(code);
            RecordingConnectionHandler peer = router.nextHandler();
            assertThat(peer.nextViolation()).isEqualTo(text).isNotEmpty();
            assertThat(peer.queuedMessages()).isZero();
            client.disconnect();
            peer.awaitClosed();
            assertThat(metric("patchbay_transport_violations_total")).isEqualTo(1);
        }
    }

    @Test
    void ignoresFramesAfterViolation() throws IOException {
        try (WsClient client = connect("json")) {
            client.write(
                    concat(
                            frame(FIN | TEXT, "good"),
                            frame(FIN | BINARY, "bad"),
                            frame(FIN | TEXT, "never heard"),
                            frame(FIN | PING, "nor this")));

            client.assertCloses(CloseCode.UNSUPPORTED_DATA);
            RecordingConnectionHandler peer = router.nextHandler();
            assertThat(peer.nextMessage()).asString().isEqualTo("good");
            client.disconnect();
            peer.awaitClosed();
            assertThat(peer.queuedMessages()).isZero();
        }
    }

    @Test
    void enforcesMessageLimit() throws IOException {
        configure("message.limit", "1000B");

        try (WsClient client = connect("msgpack")) {
            client.write(frame(BINARY, randomBytes(600)));
            client.write(frame(FIN | CONTINUATION, randomBytes(400)));
            assertThat(router.nextHandler().nextMessage()).hasSize(1000);
            client.write(frame(FIN | BINARY, randomBytes(1001)));
            assertThat(client.assertCloses(CloseCode.TOO_BIG)).contains("message", "1000 bytes");
        }
        try (WsClient client = connect("msgpack")) {
            client.write(frame(BINARY, randomBytes(600)));
            client.write(frame(CONTINUATION, randomBytes(401)));
            assertThat(client.assertCloses(CloseCode.TOO_BIG)).contains("message", "1000 bytes");
        }
    }

    @Test
    void limitsMessageSizeBeforeAuthentication() throws IOException {
        router.leaveUnauthenticated();
        int half = Connection.MAX_PRE_AUTH_MESSAGE_BYTES / 2;

        try (WsClient client = connect("msgpack")) {
            client.write(frame(BINARY, randomBytes(half)));
            client.write(frame(CONTINUATION, randomBytes(half + 1)));

            assertThat(client.assertCloses(CloseCode.TOO_BIG)).contains("message", "131072 bytes");
        }
    }

    @Test
    @Tag("slow")
    void doesNotPreallocateDeclaredLength() throws IOException {
        // Preallocating 16 MiB for each of 1,000 connections would exhaust the heap.
        var clients = new WsClient[1_000];
        byte[] partialFrame = HexFormat.of().parseHex("82ff000000000100000000000000aabbcc");
        for (int i = 0; i < clients.length; i++) {
            clients[i] = connect("msgpack");
            clients[i].write(partialFrame);
        }

        clients[0].write(frame(FIN | PING, new byte[0]));
        for (WsClient client : clients) {
            client.disconnect();
        }
        for (int i = 0; i < clients.length; i++) {
            router.nextHandler().awaitClosed();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"81", "81ff", "818500000000616263", "0183000000006162"})
    @Timeout(30) // without the setting, the default would have the same effect later
    void timesOutIncompleteMessage(String partialFrame) throws IOException {
        configure("frame.timeout", "100ms");
        try (WsClient client = connect("json")) {
            client.write(HexFormat.of().parseHex(partialFrame));

            assertThat(client.assertCloses(CloseCode.POLICY_VIOLATION))
                    .contains("timed out waiting");
        }
    }

    @Test
    @Timeout(30) // without the setting, the default would have the same effect later
    void pingsDoNotResetFrameTimeout() throws Exception {
        configure("frame.timeout", "100ms");
        try (WsClient client = connect("json")) {
            client.write(frame(TEXT, "begun"));
            byte[] ping = frame(FIN | PING, "");
            var writer = Thread.ofVirtual().start(() -> writeManyTimes(client, ping, 100_000));

            var frame = client.readFrame();
            while (frame.bits() == (FIN | PONG)) {
                frame = client.readFrame();
            }
            assertThat(frame.bits()).isEqualTo(FIN | WsClient.CLOSE);
            client.disconnect();
            writer.join();
        }
    }

    @Test
    void doesNotTimeOutWhileMessagesComplete() throws Exception {
        configure("frame.timeout", "500ms");
        try (WsClient client = connect("json")) {
            RecordingConnectionHandler peer = router.nextHandler();
            long end = System.nanoTime() + Duration.ofMillis(1500).toNanos();
            client.write(frame(FIN | TEXT, "x"));
            while (System.nanoTime() < end) {
                assertThat(peer.nextMessage()).asString().isEqualTo("x");
                byte[] next = frame(FIN | TEXT, "x");
                client.write(Arrays.copyOf(next, 3));
                client.write(Arrays.copyOfRange(next, 3, next.length));
            }
            assertThat(peer.isClosed()).isFalse();
        }
    }

    private static void writeManyTimes(WsClient client, byte[] bytes, int times) {
        try {
            for (int i = 0; i < times; i++) {
                client.write(bytes);
            }
        } catch (IOException closed) {
            // The test is over.
        }
    }

    private static byte[] randomBytes(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return bytes;
    }
}
