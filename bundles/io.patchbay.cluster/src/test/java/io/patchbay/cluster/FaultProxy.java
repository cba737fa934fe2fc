package io.patchbay.cluster;

import io.patchbay.cluster.config.HostPortFormat;
import io.patchbay.cluster.wire.ControlMessage;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A TCP proxy in front of a node's plaintext listener that injects faults per dialing node. */
final class FaultProxy implements AutoCloseable {
    private final ServerSocket server;
    private final int targetPort;
    private final Set<Tunnel> tunnels = ConcurrentHashMap.newKeySet();
    private final Set<String> blocked = ConcurrentHashMap.newKeySet();

    FaultProxy(String target) {
        try {
            server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        targetPort = HostPortFormat.port(target);
        start(this::acceptAll);
    }

    String address() {
        return "127.0.0.1:" + server.getLocalPort();
    }

    int connectionCount() {
        return tunnels.size();
    }

    /** Closes the connections of a node and refuses new ones. */
    void block(String node) {
        blocked.add(node);
        tunnels.stream().filter(tunnel -> tunnel.source.equals(node)).forEach(Tunnel::close);
    }

    void unblockAll() {
        blocked.clear();
    }

    /** Closes all connections, which loses the data in transit. */
    void reset() {
        tunnels.forEach(Tunnel::close);
    }

    /** Closes the dialing side of all connections; the accepting side notices nothing. */
    void halfOpen() {
        for (Tunnel tunnel : tunnels) {
            tunnel.isHalfOpen = true;
            closeQuietly(tunnel.client);
        }
    }

    private interface Task {
        void run() throws IOException;
    }

    private static void start(Task task) {
        Thread.startVirtualThread(
                () -> {
                    try {
                        task.run();
                    } catch (IOException closed) {
                        // Every task ends with the closing of its socket.
                    }
                });
    }

    private void acceptAll() throws IOException {
        while (true) {
            var tunnel = new Tunnel(server.accept());
            start(tunnel::run);
        }
    }

    private final class Tunnel {
        final Socket client;
        final Socket target = new Socket();
        volatile String source = "";
        volatile boolean isHalfOpen;

        Tunnel(Socket client) {
            this.client = client;
        }

        void run() throws IOException {
            try {
                client.setTcpNoDelay(true);
                target.setTcpNoDelay(true);
                target.connect(new InetSocketAddress(server.getInetAddress(), targetPort));
                start(() -> copy(target, client));
                var in = new DataInputStream(client.getInputStream());
                byte[] request = in.readNBytes(in.readInt());
                source = ControlMessage.decode(request, 0, request.length).get("name");
                tunnels.add(this);
                if (!blocked.contains(source)) {
                    var out = new DataOutputStream(target.getOutputStream());
                    out.writeInt(request.length);
                    out.write(request);
                    copy(client, target);
                }
            } finally {
                closeUnlessHalfOpen();
            }
        }

        private void copy(Socket from, Socket to) throws IOException {
            try {
                from.getInputStream().transferTo(to.getOutputStream());
            } finally {
                closeUnlessHalfOpen();
            }
        }

        private void closeUnlessHalfOpen() {
            if (!isHalfOpen) {
                close();
            }
        }

        void close() {
            tunnels.remove(this);
            closeQuietly(client);
            closeQuietly(target);
        }
    }

    private static void closeQuietly(AutoCloseable socket) {
        try {
            socket.close();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public void close() {
        closeQuietly(server);
        reset();
    }
}
