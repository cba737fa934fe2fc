package io.patchbay.itests.distribution;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;

/** Misbehaving clients of one realm, which keep loading a router until the flood is closed. */
final class Flood implements AutoCloseable {

    /** A client's behavior. It ends when the router or {@link #close} closes its socket. */
    interface Task {
        void run() throws IOException;
    }

    final String realm;
    private final List<Integer> rawSocketPorts;
    private final List<Integer> httpPorts;
    private final AtomicInteger connections = new AtomicInteger();
    private final Queue<Socket> sockets = new ConcurrentLinkedQueue<>();
    private final AtomicLong sentBytes = new AtomicLong();
    private final AtomicLong ids = new AtomicLong();
    private volatile boolean closed;

    /** The connections alternate between the routers. */
    Flood(List<RouterProcess> routers, String realm) {
        this.realm = realm;
        this.rawSocketPorts =
                routers.stream().map(router -> router.port("rawsocket-default")).toList();
        this.httpPorts = routers.stream().map(router -> router.port("http-public")).toList();
    }

    long sentBytes() {
        return sentBytes.get();
    }

    /** Runs the task again and again on a new thread, until the flood is closed. */
    void repeat(Task task) {
        Thread.startVirtualThread(
                () -> {
                    while (!closed) {
                        runUntilDisconnected(task);
                    }
                });
    }

    private static void runUntilDisconnected(Task task) {
        try {
            task.run();
        } catch (IOException expected) {
            // The router may refuse or disconnect these clients at any time.
        }
    }

    Peer http() throws IOException {
        return new Peer(httpPorts);
    }

    /** Opens a RawSocket connection with the JSON serializer. */
    Peer rawSocket() throws IOException {
        var peer = new Peer(rawSocketPorts);
        peer.write("\177\361\0\0");
        peer.in.readInt();
        return peer;
    }

    /** Opens a session that reads only what it is told to. */
    Peer join() throws IOException {
        Peer peer = rawSocket();
        if (!peer.ask(hello()).startsWith("[2,")) {
            peer.socket.close();
            sockets.remove(peer.socket);
            throw new IOException("the session was refused");
        }
        return peer;
    }

    String hello() {
        return """
               [1,"%s",{"roles":{"publisher":{},"subscriber":{},"callee":{"features":\
               {"progressive_call_invocations":true,"call_canceling":true}},"caller":{"features":\
               {"progressive_call_invocations":true,"call_canceling":true}}}}]"""
                .formatted(realm);
    }

    /** Returns a number that is unique within this flood, for request IDs and URIs. */
    long nextId() {
        return ids.incrementAndGet();
    }

    static String frame(String message) {
        return header(message.length()) + message;
    }

    static String header(int length) {
        return new String(ByteBuffer.allocate(4).putInt(length).array(), ISO_8859_1);
    }

    @Override
    public void close() throws IOException {
        closed = true;
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    /** A connection with a small receive buffer, so that unread data stays in the router. */
    final class Peer {
        private final Socket socket = new Socket();
        private final DataInputStream in;

        private Peer(List<Integer> ports) throws IOException {
            int port = ports.get(connections.getAndIncrement() % ports.size());
            sockets.add(socket);
            if (closed) {
                socket.close();
            }
            socket.setReceiveBufferSize(4096);
            socket.connect(new InetSocketAddress("127.0.0.1", port));
            in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), 1024));
        }

        void write(String bytes) throws IOException {
            socket.getOutputStream().write(bytes.getBytes(ISO_8859_1));
            sentBytes.addAndGet(bytes.length());
        }

        /** Sends a WAMP message and returns the next one. */
        String ask(String message) throws IOException {
            write(frame(message));
            return new String(in.readNBytes(in.readInt()), ISO_8859_1);
        }

        /** Reads up to and including the given text. */
        String readUntil(String end) throws IOException {
            var text = new StringBuilder();
            while (text.indexOf(end, Math.max(0, text.length() - end.length())) < 0) {
                text.append((char) in.readUnsignedByte());
            }
            return text.toString();
        }

        /** Reads and discards all further input in the background. */
        Peer discardInput() {
            Task discard = () -> in.transferTo(OutputStream.nullOutputStream());
            Thread.startVirtualThread(() -> runUntilDisconnected(discard));
            return this;
        }

        /** Sends that many messages, each built from a new ID. */
        void send(long count, LongFunction<String> message) throws IOException {
            var batch = new StringBuilder();
            for (long i = 1; i <= count; i++) {
                batch.append(frame(message.apply(nextId())));
                if (batch.length() > 30_000 || i == count) {
                    write(batch.toString());
                    batch.setLength(0);
                }
            }
        }
    }
}
