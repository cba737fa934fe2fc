package io.patchbay.itests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.Wamp;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Large messages of anonymous sessions cannot exhaust a small heap. */
@Tag("load")
class AnonymousSessionMemoryIT {
    private static final int MESSAGE_BYTES = 16_000_000;

    @RegisterExtension private static final RouterProcess router = new RouterProcess("-Xmx256m");

    private static int port;

    @BeforeAll
    static void start() throws IOException {
        port = router.port("rawsocket-default");
    }

    @Test
    void shedsSessionsThatDoNotFinishTheirMessages() throws Exception {
        var sockets = new ArrayList<Socket>();
        try (Client subscriber = Client.overRawSocket(port, Format.JSON);
                Client publisher = Client.overRawSocket(port, Format.JSON)) {
            subscriber.subscribe("com.example.topic");
            for (int i = 0; i < 20; i++) {
                sockets.add(new Socket("127.0.0.1", port));
                sendIncompleteMessage(sockets.getLast());
            }

            publisher.request(
                    Wamp.PUBLISH,
                    Map.of(),
                    "com.example.topic",
                    List.of("x".repeat(MESSAGE_BYTES)));

            subscriber.expect(Wamp.EVENT);
            assertThat(router.metric("patchbay_memory_actions_total")).isPositive();
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
        RouterProcess.eventually().until(() -> router.metric("patchbay_memory_bytes") < 1_000_000);
    }

    /** Copies of the event would need twice the node's budget. */
    @Test
    void deliversLargeEventToAllSubscribers() throws Exception {
        String text = "x".repeat(4_000_000);
        var subscribers = new ArrayList<Client>();
        try (Client publisher = Client.overRawSocket(port, Format.JSON)) {
            for (int i = 0; i < 50; i++) {
                subscribers.add(Client.overRawSocket(port, Format.JSON));
                subscribers.getLast().subscribe("com.example.large");
            }

            publisher.request(Wamp.PUBLISH, Map.of(), "com.example.large", List.of(text));

            for (Client subscriber : subscribers) {
                assertThat(subscriber.expect(Wamp.EVENT)).endsWith(List.of(text));
            }
        } finally {
            for (Client subscriber : subscribers) {
                subscriber.close();
            }
        }
    }

    @Test
    void dropsEventThatGrowsTooLargeWhenTranscoded() throws Exception {
        try (Client subscriber = Client.overRawSocket(port, Format.JSON);
                Client publisher = Client.overRawSocket(port, Format.CBOR)) {
            subscriber.subscribe("com.example.escaped");

            for (String text : List.of("\1".repeat(MESSAGE_BYTES), "next")) {
                publisher.request(Wamp.PUBLISH, Map.of(), "com.example.escaped", List.of(text));
            }

            assertThat(subscriber.expect(Wamp.EVENT)).endsWith(List.of("next"));
            assertThat(router.metric("patchbay_events_dropped_total")).isEqualTo(1);
        }
    }

    private static void sendIncompleteMessage(Socket socket) throws IOException {
        byte[] hello = "[1,\"realm1\",{\"roles\":{\"caller\":{}}}]".getBytes(ISO_8859_1);
        var out = new DataOutputStream(socket.getOutputStream());
        out.writeInt(0x7ff10000);
        out.writeInt(hello.length);
        out.write(hello);
        // The handshake reply, a frame header and the start of WELCOME.
        assertThat(new String(socket.getInputStream().readNBytes(11), ISO_8859_1)).endsWith("[2,");
        out.writeInt(MESSAGE_BYTES);
        out.write(new byte[MESSAGE_BYTES - 1]);
    }
}
