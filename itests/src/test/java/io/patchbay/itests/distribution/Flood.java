package io.patchbay.itests.distribution;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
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
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final AtomicLong sentBytes = new AtomicLong();
    private final AtomicLong ids = new AtomicLong();
    private final AtomicLong rounds = new AtomicLong();
    private final List<AutoCloseable> resources = new ArrayList<>();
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

    /** Returns how often the clients have completed the step that their scenario counts. */
    long rounds() {
        return rounds.get();
    }

    void countRound() {
        rounds.incrementAndGet();
    }

    /** Closes the resource after the connections. */
    void onClose(AutoCloseable resource) {
        resources.add(resource);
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

    /** Like {@link #repeat(Task)}, on several threads. */
    void repeat(int threads, Task task) {
        for (int i = 0; i < threads; i++) {
            repeat(task);
        }
    }

    private static void runUntilDisconnected(Task task) {
        try {
            task.run();
        } catch (IOException expected) {
            // The router may refuse or disconnect these clients at any time.
        }
    }

    Peer http() throws IOException {
        return httpFrom(0);
    }

    /** Connects from the loopback address with the given number. */
    Peer httpFrom(long address) throws IOException {
        return new Peer(httpPorts, address);
    }

    /** Opens a RawSocket connection with the JSON serializer. */
    Peer rawSocket() throws IOException {
        return rawSocketFrom(0);
    }

    /** Opens a RawSocket connection with the given serializer code. */
    Peer rawSocket(int serializer) throws IOException {
        return handshake(new Peer(rawSocketPorts, 0), serializer);
    }

    /** Like {@link #rawSocket()}, from the loopback address with the given number. */
    Peer rawSocketFrom(long address) throws IOException {
        return handshake(new Peer(rawSocketPorts, address), 1);
    }

    private static Peer handshake(Peer peer, int serializer) throws IOException {
        peer.write("\177" + (char) (0xf0 | serializer) + "\0\0");
        peer.in.readInt();
        return peer;
    }

    /** Opens a WebSocket session. Each of the additional headers ends with a line break. */
    Peer joinOverWebSocket(String headers) throws IOException {
        Peer peer = http();
        peer.write(webSocketHandshake("/ws", headers));
        peer.readUntil("\r\n\r\n");
        peer.write(webSocketFrame(0x81, hello()));
        // The WELCOME may be compressed. It is longer than 125 bytes either way.
        peer.in.readShort();
        peer.skip(peer.in.readUnsignedShort());
        return peer;
    }

    static String webSocketHandshake(String path, String headers) {
        return """
                GET %s HTTP/1.1\r
                host: h\r
                upgrade: websocket\r
                connection: upgrade\r
                sec-websocket-version: 13\r
                sec-websocket-protocol: wamp.2.json\r
                sec-websocket-key: AAAAAAAAAAAAAAAAAAAAAA==\r
                %s\r
                """
                .formatted(path, headers);
    }

    /** Returns a frame with a mask of zeros, for a payload of 126 to 65,535 bytes. */
    static String webSocketFrame(int firstByte, String payload) {
        return (char) firstByte
                + "\376"
                + header(payload.length()).substring(2)
                + "\0\0\0\0"
                + payload;
    }

    /** Opens a session that reads only what it is told to. */
    Peer join() throws IOException {
        Peer peer = rawSocket();
        if (!peer.ask(hello()).startsWith("[2,")) {
            peer.close();
            throw new IOException("the session was refused");
        }
        return peer;
    }

    /** Like {@link #join}, with a password. */
    Peer joinAsUser() throws IOException {
        Peer peer = rawSocket();
        String login = "{\"authmethods\":[\"password\"],\"authid\":\"%s\",\"roles\"";
        peer.ask(hello().replace("{\"roles\"", login.formatted(OverloadScenario.USER)));
        if (!peer.ask("[5,\"" + OverloadScenario.PASSWORD + "\",{}]").startsWith("[2,")) {
            peer.close();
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
    public void close() throws Exception {
        closed = true;
        for (Socket socket : sockets) {
            socket.close();
        }
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    /** A connection with a small receive buffer, so that unread data stays in the router. */
    final class Peer implements Closeable {
        private final Socket socket = new Socket();
        private final DataInputStream in;

        private Peer(List<Integer> ports, long address) throws IOException {
            int port = ports.get(connections.getAndIncrement() % ports.size());
            sockets.add(socket);
            if (closed) {
                socket.close();
            }
            socket.setTcpNoDelay(true);
            socket.setReceiveBufferSize(4096);
            if (address != 0) {
                byte[] local =
                        ByteBuffer.allocate(4)
                                .putInt(0x7f010000 + (int) (address & 0x7fffff))
                                .array();
                socket.bind(new InetSocketAddress(InetAddress.getByAddress(local), 0));
            }
            socket.connect(new InetSocketAddress("127.0.0.1", port));
            in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), 1024));
        }

        void write(String bytes) throws IOException {
            socket.getOutputStream().write(bytes.getBytes(ISO_8859_1));
            sentBytes.addAndGet(bytes.length());
        }

        /** Writes the bytes repeatedly until the connection ends, and then closes it. */
        void writeInBackground(String bytes) {
            Task writer =
                    () -> {
                        try (Peer peer = this) {
                            while (true) {
                                peer.write(bytes);
                            }
                        }
                    };
            Thread.startVirtualThread(() -> runUntilDisconnected(writer));
        }

        /** Sends a WAMP message and returns the next one. */
        String ask(String message) throws IOException {
            write(frame(message));
            return read();
        }

        /** Returns the next WAMP message. */
        String read() throws IOException {
            return new String(in.readNBytes(in.readInt()), ISO_8859_1);
        }

        void skip(long bytes) throws IOException {
            in.skipNBytes(bytes);
        }

        @Override
        public void close() throws IOException {
            socket.close();
            sockets.remove(socket);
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
