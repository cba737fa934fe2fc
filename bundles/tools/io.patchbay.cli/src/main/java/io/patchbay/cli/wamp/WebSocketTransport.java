package io.patchbay.cli.wamp;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.jspecify.annotations.Nullable;

import java.io.EOFException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.security.GeneralSecurityException;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;

/**
 * WAMP over the JDK's WebSocket client. The next message is read only on demand, which applies
 * back-pressure to the router.
 */
final class WebSocketTransport implements WampTransport {
    private static final String SUBPROTOCOL = "wamp.2.json";

    /** Holds the received message or the {@link IOException} that ended the connection. */
    private final BlockingQueue<Object> inbox = new LinkedBlockingQueue<>();

    private final HttpClient client;
    private final WebSocket socket;

    WebSocketTransport(URI url, Optional<SSLContext> tls) throws IOException, InterruptedException {
        client =
                HttpClient.newBuilder()
                        .sslContext(tls.isPresent() ? tls.get() : unusedTlsContext())
                        .sslParameters(new SSLParameters())
                        .build();
        try {
            socket =
                    client.newWebSocketBuilder()
                            .subprotocols(SUBPROTOCOL)
                            .connectTimeout(CONNECT_TIMEOUT)
                            .buildAsync(url, new Receiver())
                            .get();
        } catch (ExecutionException e) {
            client.shutdownNow();
            if (e.getCause() instanceof WebSocketHandshakeException rejected) {
                int status = rejected.getResponse().statusCode();
                String advice =
                        status == 404
                                ? "; expected the port and path of a WebSocket endpoint, by default 18080 and /ws"
                                : "";
                throw new IOException(
                        "the WebSocket handshake was rejected with status " + status + advice, e);
            }
            throw e.getCause() instanceof IOException failure
                    ? failure
                    : new IOException(e.getCause());
        }
    }

    /** Keeps the client from loading the default trust store, which takes longer than a call. */
    private static SSLContext unusedTlsContext() throws IOException {
        try {
            return SSLContext.getInstance("TLS");
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    @Override
    public synchronized void send(byte[] message) throws IOException {
        try {
            socket.sendText(new String(message, UTF_8), true).join();
        } catch (CompletionException e) {
            throw new IOException("the connection is closed", e);
        }
    }

    @Override
    public byte[] receive() throws IOException, InterruptedException {
        socket.request(1);
        Object next = inbox.take();
        if (next instanceof IOException failure) {
            throw failure;
        }
        return (byte[]) next;
    }

    @Override
    public void close() {
        socket.sendClose(WebSocket.NORMAL_CLOSURE, "")
                .completeOnTimeout(socket, 1, TimeUnit.SECONDS)
                .exceptionally(failure -> socket)
                .join();
        socket.abort();
        client.shutdownNow();
        inbox.add(new EOFException());
    }

    private final class Receiver implements WebSocket.Listener {
        private final StringBuilder text = new StringBuilder();

        @Override
        public void onOpen(WebSocket webSocket) {
            // The default implementation would request a message.
        }

        @Override
        public @Nullable CompletionStage<?> onText(
                WebSocket webSocket, CharSequence data, boolean last) {
            text.append(data);
            if (text.length() > MAX_MESSAGE_BYTES) {
                inbox.add(new IOException("a message exceeds " + MAX_MESSAGE_BYTES + " bytes"));
            } else if (last) {
                inbox.add(text.toString().getBytes(UTF_8));
                text.setLength(0);
            } else {
                webSocket.request(1);
            }
            return null;
        }

        @Override
        public @Nullable CompletionStage<?> onClose(
                WebSocket webSocket, int status, String reason) {
            inbox.add(new EOFException("WebSocket status " + status + " " + reason));
            return null;
        }

        @Override
        public void onError(WebSocket webSocket, Throwable error) {
            inbox.add(new IOException(error.getMessage(), error));
        }
    }
}
