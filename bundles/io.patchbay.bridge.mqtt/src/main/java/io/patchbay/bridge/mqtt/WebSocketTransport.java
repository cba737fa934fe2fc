package io.patchbay.bridge.mqtt;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.CookieHandler;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;

import javax.net.ssl.SSLContext;

/**
 * MQTT over WebSocket (MQTT 5, section 6). Uses the JDK's client, because Paho's does not answer
 * pings and buffers frames of any size. One fragment is requested at a time, so a reader that stops
 * applies back-pressure.
 */
final class WebSocketTransport implements MqttTransport, WebSocket.Listener {
    private static final ByteBuffer END_OF_STREAM = ByteBuffer.allocate(0);

    private final MqttEndpoint endpoint;
    private final @Nullable SSLContext tls;
    private final BlockingQueue<ByteBuffer> fragments = new LinkedBlockingQueue<>();
    private @Nullable HttpClient client;
    private volatile @Nullable WebSocket webSocket;
    private volatile @Nullable IOException failure;

    /** The pending handshake or write. The JDK may leave it incomplete after a shutdown. */
    private volatile @Nullable CompletableFuture<?> pending;

    WebSocketTransport(MqttEndpoint endpoint, @Nullable SSLContext tls) {
        this.endpoint = endpoint;
        this.tls = tls;
    }

    @Override
    public void connect() throws IOException {
        WebSocket.Builder builder = newClient().newWebSocketBuilder();
        // This timeout also covers the TLS and WebSocket handshakes.
        builder.subprotocols("mqtt").connectTimeout(CONNECT_TIMEOUT.multipliedBy(2));
        webSocket = await(builder.buildAsync(endpoint.uri(), this));
    }

    private synchronized HttpClient newClient() throws IOException {
        checkOpen();
        HttpClient.Builder builder = HttpClient.newBuilder().cookieHandler(new BodyLimit());
        client = (tls == null ? builder : builder.sslContext(tls)).build();
        return client;
    }

    /**
     * Fails a rejected handshake whose body may be large, which the JDK would buffer completely. A
     * cookie handler is the only callback that sees the headers before the body is read.
     */
    private static final class BodyLimit extends CookieHandler {
        private static final int MAX_BYTES = 64 * 1024;

        @Override
        public Map<String, List<String>> get(URI uri, Map<String, List<String>> headers) {
            return Map.of();
        }

        @Override
        public void put(URI uri, Map<String, List<String>> fields) throws IOException {
            HttpHeaders headers = HttpHeaders.of(fields, (name, value) -> true);
            boolean isUpgrade = headers.firstValue("sec-websocket-accept").isPresent();
            long length = headers.firstValueAsLong("content-length").orElse(isUpgrade ? 0 : -1);
            if (length < 0
                    || length > MAX_BYTES
                    || headers.firstValue("transfer-encoding").isPresent()) {
                throw new IOException(
                        "the server did not upgrade to WebSocket; check the port, path and credentials");
            }
        }
    }

    private void checkOpen() throws IOException {
        IOException cause = failure;
        if (cause != null) {
            throw cause;
        }
    }

    private <T> T await(CompletableFuture<T> operation) throws IOException {
        CompletableFuture<T> result = operation.copy();
        pending = result;
        checkOpen();
        try {
            return result.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof WebSocketHandshakeException refused) {
                int status = refused.getResponse().statusCode();
                throw new IOException(
                        "the WebSocket handshake failed with HTTP status " + status, e);
            }
            throw new IOException("the WebSocket connection failed: " + e.getCause(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
    }

    private WebSocket webSocket() {
        return Objects.requireNonNull(webSocket, "not connected");
    }

    @Override
    public InputStream input() {
        return new InputStream() {
            private ByteBuffer fragment = ByteBuffer.allocate(0);

            @Override
            public int read() throws IOException {
                if (!fragment.hasRemaining()) {
                    fill();
                }
                return Byte.toUnsignedInt(fragment.get());
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                int count =
                        Math.min(length, fragment.hasRemaining() ? fragment.remaining() : fill());
                fragment.get(bytes, offset, count);
                return count;
            }

            @Override
            public int available() {
                return fragment.remaining();
            }

            private int fill() throws IOException {
                fragment = nextFragment();
                return fragment.remaining();
            }
        };
    }

    /** Blocks until a non-empty fragment arrives. */
    private ByteBuffer nextFragment() throws IOException {
        try {
            while (true) {
                ByteBuffer next = fragments.take();
                if (next.hasRemaining()) {
                    webSocket().request(1);
                    return next;
                }
                fragments.add(END_OF_STREAM);
                checkOpen();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
    }

    @Override
    public OutputStream output() {
        return new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                write(new byte[] {(byte) b}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                if (length > 0) {
                    await(webSocket().sendBinary(ByteBuffer.wrap(bytes, offset, length), true));
                }
            }
        };
    }

    @Override
    public @Nullable CompletionStage<?> onBinary(WebSocket socket, ByteBuffer data, boolean last) {
        if (data.hasRemaining()) {
            fragments.add(ByteBuffer.allocate(data.remaining()).put(data).flip());
        } else {
            socket.request(1);
        }
        return null;
    }

    @Override
    public @Nullable CompletionStage<?> onText(WebSocket socket, CharSequence data, boolean last) {
        fail(new IOException("the broker sent a WebSocket text frame"));
        return null;
    }

    @Override
    public @Nullable CompletionStage<?> onClose(WebSocket socket, int status, String reason) {
        fail(new IOException("the broker closed the WebSocket with status " + status));
        return null;
    }

    @Override
    public void onError(WebSocket socket, Throwable error) {
        fail(new IOException("the WebSocket connection failed: " + error, error));
    }

    /** Ends the input after the fragments received so far, and fails a pending write. */
    private synchronized void fail(IOException cause) {
        if (failure == null) {
            failure = cause;
            fragments.add(END_OF_STREAM);
        }
        CompletableFuture<?> operation = pending;
        if (operation != null) {
            operation.completeExceptionally(cause);
        }
    }

    @Override
    public void close() {
        HttpClient created;
        synchronized (this) {
            fail(new IOException("the WebSocket is closed"));
            created = client;
        }
        WebSocket open = webSocket;
        if (open != null) {
            open.abort();
        }
        if (created != null) {
            created.shutdownNow();
        }
    }
}
