package io.patchbay.itests.interop;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.BitSet;

/** Publishes numbered events to {@code shop.orders} over RawSocket. Not thread-safe. */
final class OrderPublisher implements AutoCloseable {
    private static final byte[] JSON_HANDSHAKE = {0x7f, (byte) 0xf1, 0, 0};
    private static final int TIMEOUT_MILLIS = 120_000;
    private static final int WINDOW = 500;

    private final String name;
    private Socket socket = new Socket();
    private int acknowledged;

    OrderPublisher(String name) {
        this.name = name;
    }

    String name() {
        return name;
    }

    /** Returns the highest number up to which all events are acknowledged. */
    int acknowledged() {
        return acknowledged;
    }

    /** Replaces the session with one on the given node. */
    void connect(RunningRouter node) throws IOException {
        close();
        socket = new Socket(InetAddress.getLoopbackAddress(), node.port("rawsocket-default"));
        socket.setSoTimeout(TIMEOUT_MILLIS);
        socket.setTcpNoDelay(true);
        socket.getOutputStream().write(JSON_HANDSHAKE);
        socket.getInputStream().skipNBytes(JSON_HANDSHAKE.length);
        send("[1,\"shop\",{\"roles\":{\"publisher\":{}}}]");
        expect("[2,");
    }

    /**
     * Publishes the events after the last acknowledged one, and waits for their acknowledgements.
     *
     * @throws IOException if the connection is lost or an event is refused
     */
    void publish(int count) throws IOException {
        int last = acknowledged + count;
        // WAMP does not order the acknowledgements.
        var confirmed = new BitSet();
        int sent = acknowledged;
        while (acknowledged < last) {
            while (sent < Math.min(last, acknowledged + WINDOW)) {
                send(
                        "[16,%d,{\"acknowledge\":true},\"shop.orders\",[\"%s\",%1$d]]"
                                .formatted(++sent, name));
            }
            confirmed.set(Integer.parseInt(expect("[17,").split(",", -1)[1]));
            acknowledged = confirmed.nextClearBit(acknowledged + 1) - 1;
        }
    }

    private void send(String message) throws IOException {
        byte[] body = message.getBytes(UTF_8);
        ByteBuffer frame = ByteBuffer.allocate(Integer.BYTES + body.length);
        socket.getOutputStream().write(frame.putInt(body.length).put(body).array());
    }

    private String expect(String prefix) throws IOException {
        var in = new DataInputStream(socket.getInputStream());
        String message = new String(in.readNBytes(in.readInt()), UTF_8);
        if (!message.startsWith(prefix)) {
            throw new IOException("Expected " + prefix + " but received " + message);
        }
        return message;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
