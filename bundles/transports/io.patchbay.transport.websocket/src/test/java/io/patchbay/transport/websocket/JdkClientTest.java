package io.patchbay.transport.websocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.transport.CloseReason;
import io.patchbay.testkit.RecordingConnectionHandler;
import io.patchbay.testsupport.Timeouts;

import org.junit.jupiter.api.Test;

import java.io.ByteArrayOutputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Tests interoperability with the JDK's WebSocket client. */
class JdkClientTest extends WsTest {
    private final HttpClient http = HttpClient.newHttpClient();

    @Test
    void roundTripsFragmentedText() throws Exception {
        router.echo();
        var listener = new RecordingListener();
        WebSocket socket = connect("json", listener);

        assertThat(socket.getSubprotocol()).isEqualTo("wamp.2.json");
        socket.sendText("[1,", false).get();
        socket.sendText("\"grün\"]", true).get();
        assertThat(listener.next()).isEqualTo("[1,\"grün\"]");
        socket.sendText("x".repeat(200_000), true).get();
        assertThat(listener.next()).hasSize(200_000);

        socket.sendClose(WebSocket.NORMAL_CLOSURE, "bye").get();
        assertThat(listener.closed.get(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS))
                .isEqualTo(1000);
        router.nextHandler().awaitClosed();
    }

    @Test
    void roundTripsBinaryAndPing() throws Exception {
        router.echo();
        var listener = new RecordingListener();
        WebSocket socket = connect("cbor", listener);

        socket.sendBinary(ByteBuffer.wrap(new byte[] {1, 2, 3}), true).get();
        socket.sendPing(ByteBuffer.wrap(new byte[] {4})).get();

        assertThat(listener.next()).isEqualTo("\1\2\3");
        assertThat(listener.next()).isEqualTo("pong\4");
        socket.abort();
    }

    @Test
    void receivesServerCloseCode() throws Exception {
        var listener = new RecordingListener();
        connect("json", listener);
        RecordingConnectionHandler peer = router.nextHandler();

        peer.connection().loop().execute(() -> peer.connection().close(CloseReason.GOING_AWAY));

        assertThat(listener.closed.get(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS))
                .isEqualTo(1001);
        peer.awaitClosed();
    }

    private WebSocket connect(String serializer, WebSocket.Listener listener) throws Exception {
        int port = ((InetSocketAddress) server().address()).getPort();
        return http.newWebSocketBuilder()
                .subprotocols("wamp.2." + serializer)
                .buildAsync(URI.create("ws://127.0.0.1:" + port + "/ws"), listener)
                .get(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** A listener that reassembles and records messages, decoding binary data as ISO-8859-1. */
    private static final class RecordingListener implements WebSocket.Listener {
        final CompletableFuture<Integer> closed = new CompletableFuture<>();
        private final BlockingQueue<String> received = new LinkedBlockingQueue<>();
        private final StringBuilder text = new StringBuilder();
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

        String next() throws InterruptedException {
            String next = received.poll(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS);
            assertThat(next).isNotNull();
            return next;
        }

        @Override
        public CompletionStage<?> onText(WebSocket socket, CharSequence part, boolean last) {
            text.append(part);
            if (last) {
                received.add(text.toString());
                text.setLength(0);
            }
            socket.request(1);
            return null;
        }

        @Override
        public CompletionStage<?> onBinary(WebSocket socket, ByteBuffer part, boolean last) {
            while (part.hasRemaining()) {
                bytes.write(part.get());
            }
            if (last) {
                received.add(bytes.toString(java.nio.charset.StandardCharsets.ISO_8859_1));
                bytes.reset();
            }
            socket.request(1);
            return null;
        }

        @Override
        public CompletionStage<?> onPong(WebSocket socket, ByteBuffer message) {
            received.add("pong" + (char) message.get());
            socket.request(1);
            return null;
        }

        @Override
        public CompletionStage<?> onClose(WebSocket socket, int code, String reason) {
            closed.complete(code);
            return null;
        }
    }
}
