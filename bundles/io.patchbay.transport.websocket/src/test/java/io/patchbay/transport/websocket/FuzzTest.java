package io.patchbay.transport.websocket;

import static io.patchbay.transport.websocket.WsClient.BINARY;
import static io.patchbay.transport.websocket.WsClient.CONTINUATION;
import static io.patchbay.transport.websocket.WsClient.FIN;
import static io.patchbay.transport.websocket.WsClient.PING;
import static io.patchbay.transport.websocket.WsClient.TEXT;
import static io.patchbay.transport.websocket.WsClient.concat;
import static io.patchbay.transport.websocket.WsClient.frame;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;

import io.patchbay.testkit.RecordingConnectionHandler;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;

/**
 * Sends randomly mutated frames and checks that every connection closes cleanly, without internal
 * errors, buffer leaks or effects on another session. Netty logs leaks as errors, so one log check
 * covers both.
 */
class FuzzTest extends WsTest {
    private static final int SCRIPTS = 1_500;
    private static final String OFFER = "Sec-WebSocket-Extensions: permessage-deflate";

    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    @BeforeEach
    void captureLogs() {
        log.start();
        root().addAppender(log);
    }

    @AfterEach
    void stopCapturingLogs() {
        root().detachAppender(log);
    }

    @Test
    void malformedFramesDoNotAffectOtherClients() throws IOException {
        router.echo();
        try (WsClient healthyClient = connect("cbor")) {
            RecordingConnectionHandler healthyPeer = router.nextHandler();
            for (int seed = 0; seed < SCRIPTS; seed++) {
                sendMutatedFrames(seed);
                if (seed % 100 == 0) {
                    byte[] message = {(byte) seed};
                    healthyClient.send(message);
                    assertThat(healthyClient.receive()).isEqualTo(message);
                }
            }
            assertThat(healthyPeer.isClosed()).isFalse();
        }
        System.gc();
        try (WsClient newClient = connect("json")) {
            newClient.send(new byte[] {'x'});
            assertThat(newClient.receive()).hasSize(1);
        }
        assertThat(log.list).filteredOn(event -> event.getLevel() == Level.ERROR).isEmpty();
    }

    private void sendMutatedFrames(int seed) throws IOException {
        var random = new Random(seed);
        boolean text = random.nextBoolean();
        try (WsClient client = connect(text ? "json" : "msgpack", OFFER)) {
            RecordingConnectionHandler peer = router.nextHandler();
            byte[] mutated = mutate(script(random, text ? TEXT : BINARY), random);
            try {
                sendInChunks(client, mutated, random);
                client.write(WsClient.close(1000, ""));
            } catch (IOException closed) {
                // The server has already closed the connection.
            }
            client.disconnect();
            peer.awaitClosed();
        }
    }

    private static byte[] script(Random random, int opcode) {
        byte[] script = new byte[0];
        for (int i = 0; i < 5; i++) {
            byte[] payload = new byte[random.nextInt(300)];
            Arrays.fill(payload, (byte) 'a');
            script =
                    concat(
                            script,
                            frame(FIN | opcode, payload),
                            frame(opcode, payload),
                            frame(FIN | PING, "ping"),
                            frame(FIN | CONTINUATION, payload),
                            frame(FIN | 0x40 | opcode, HexFormat.of().parseHex("f248cdc9c90700")));
        }
        return script;
    }

    private static byte[] mutate(byte[] script, Random random) {
        byte[] mutated = script;
        for (int i = 1 + random.nextInt(4); i > 0; i--) {
            int position = random.nextInt(mutated.length);
            mutated =
                    switch (random.nextInt(4)) {
                        case 0 -> flip(mutated, position, 1 << random.nextInt(8));
                        case 1 -> flip(mutated, position, random.nextInt(256));
                        case 2 ->
                                concat(
                                        Arrays.copyOf(mutated, position),
                                        tail(mutated, position + 1));
                        default ->
                                concat(
                                        Arrays.copyOf(mutated, position + 1),
                                        tail(mutated, position / 2));
                    };
        }
        return mutated;
    }

    private static byte[] flip(byte[] data, int position, int bits) {
        byte[] flipped = data.clone();
        flipped[position] ^= (byte) bits;
        return flipped;
    }

    private static byte[] tail(byte[] data, int from) {
        return Arrays.copyOfRange(data, from, data.length);
    }

    private static void sendInChunks(WsClient client, byte[] data, Random random)
            throws IOException {
        int position = 0;
        while (position < data.length) {
            int end = Math.min(data.length, position + 1 + random.nextInt(400));
            client.write(Arrays.copyOfRange(data, position, end));
            position = end;
        }
    }

    private static Logger root() {
        return (Logger) LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
    }
}
