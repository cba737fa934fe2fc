package io.patchbay.transport.websocket;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.patchbay.api.transport.CloseReason;
import io.patchbay.spi.transport.BatchReader;
import io.patchbay.spi.transport.BatchWriter;
import io.patchbay.testkit.RecordingConnectionHandler;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Tests batched subprotocols, which carry several WAMP messages in one WebSocket message. */
class BatchedTest extends WsTest {
    private static final int MESSAGE_COUNT = 20_000;

    private static byte[] batch(boolean isText, String... messages) {
        var writer = new BatchWriter(isText);
        for (String message : messages) {
            byte[] bytes = message.getBytes(US_ASCII);
            writer.add(bytes, bytes.length, bytes, 0, 0);
        }
        return Arrays.copyOf(writer.bytes(), writer.length());
    }

    private static String[] numberedMessages() {
        String[] messages = new String[MESSAGE_COUNT];
        Arrays.setAll(messages, number -> "[" + number + "]");
        return messages;
    }

    private static String text(byte[] message) {
        return new String(message, US_ASCII);
    }

    @ParameterizedTest
    @ValueSource(strings = {"json", "msgpack", "cbor"})
    void deliversBatchedMessagesIndividuallyInOrder(String serializer) throws Exception {
        boolean isText = serializer.equals("json");
        try (WsClient client = connect(serializer + ".batched")) {
            int type = isText ? FrameHeader.TEXT : FrameHeader.BINARY;
            client.write(WsClient.frame(0x80 | type, batch(isText, numberedMessages())));

            RecordingConnectionHandler peer = router.nextHandler();
            assertThat(peer.serializer().name()).isEqualTo(serializer);
            for (String expected : numberedMessages()) {
                assertThat(text(peer.nextMessage())).isEqualTo(expected);
            }
        }
    }

    @Test
    void batchesMessagesOfOneIteration() throws Exception {
        try (WsClient client = connect("msgpack.batched")) {
            RecordingConnectionHandler peer = router.nextHandler();
            peer.onLoop(
                    connection -> {
                        for (String message : List.of("one", "two", "three")) {
                            byte[] bytes = message.getBytes(US_ASCII);
                            connection.send(bytes, 1, bytes, 1, bytes.length - 1);
                        }
                        return true;
                    });

            assertThat(client.receive()).isEqualTo(batch(false, "one", "two", "three"));
        }
    }

    @Test
    void preservesOrderAcrossOutboundBatches() throws Exception {
        try (WsClient client = connect("msgpack.batched")) {
            RecordingConnectionHandler peer = router.nextHandler();
            for (String message : numberedMessages()) {
                peer.send(message.getBytes(US_ASCII));
            }

            var received = new ArrayList<String>();
            while (received.size() < MESSAGE_COUNT) {
                byte[] bytes = client.receive();
                var reader = new BatchReader(bytes, 0, bytes.length, false);
                while (reader.hasNext()) {
                    reader.next();
                    received.add(new String(bytes, reader.offset(), reader.length(), US_ASCII));
                }
            }
            assertThat(received).containsExactly(numberedMessages());
        }
    }

    @Test
    void flushesBatchBeforeClose() throws Exception {
        try (WsClient client = connect("msgpack.batched")) {
            RecordingConnectionHandler peer = router.nextHandler();
            peer.onLoop(
                    connection -> {
                        connection.send(new byte[] {7}, 1, new byte[0], 0, 0);
                        connection.close(CloseReason.NORMAL);
                        return true;
                    });

            assertThat(client.receive()).containsExactly(0, 0, 0, 1, 7);
            client.assertCloseFrame(CloseCode.NORMAL);
        }
    }

    /** AutobahnPython uses this separator. */
    @Test
    void adoptsClientBatchSeparator() throws Exception {
        router.echo();
        try (WsClient client = connect("json.batched")) {
            byte[] batch = "[1]\u0018".getBytes(US_ASCII);
            client.write(WsClient.frame(0x80 | FrameHeader.TEXT, batch));

            assertThat(client.readFrame().payload()).isEqualTo(batch);
        }
    }

    @Test
    void suspendsDeliveryWhileReadingIsPaused() throws Exception {
        router.onMessage((peer, message) -> peer.connection().setReading(false));
        try (WsClient client = connect("msgpack.batched")) {
            client.send(batch(false, "1", "2"));
            client.send(batch(false, "3"));

            RecordingConnectionHandler peer = router.nextHandler();
            for (String expected : List.of("1", "2", "3")) {
                assertThat(text(peer.nextMessage())).isEqualTo(expected);
                assertThat(peer.queuedMessages()).isZero();
                peer.onLoop(
                        connection -> {
                            connection.setReading(true);
                            return true;
                        });
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\0\0\0", "\0\0\0\4abc"})
    void closesConnectionOnMalformedBatch(String bytes) throws Exception {
        try (WsClient client = connect("msgpack.batched")) {
            client.send(bytes.getBytes(US_ASCII));

            assertThat(router.nextHandler().nextViolation()).contains("batch");
            client.assertCloseFrame(CloseCode.INVALID_DATA);
        }
    }
}
