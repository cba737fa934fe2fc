package io.patchbay.itests.brokers;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A TCP proxy to a local port that can simulate a network outage. Thread-safe. */
public final class TcpProxy implements AutoCloseable {
    private final ServerSocket server;
    private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
    private final int targetPort;
    private volatile boolean isBlocked;

    public TcpProxy(int targetPort) {
        try {
            this.server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        this.targetPort = targetPort;
        Thread.ofVirtual().start(this::accept);
    }

    public int port() {
        return server.getLocalPort();
    }

    /** Closes all current connections. New connections are still accepted. */
    public void dropConnections() {
        for (Socket socket : Set.copyOf(sockets)) {
            try {
                socket.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Closes all connections and rejects new ones until {@link #unblock} is called. */
    public void block() {
        isBlocked = true;
        dropConnections();
    }

    public void unblock() {
        isBlocked = false;
    }

    private void accept() {
        try {
            while (true) {
                Socket client = server.accept();
                sockets.add(client);
                Thread.ofVirtual().start(() -> serve(client));
            }
        } catch (IOException closed) {
            // The proxy was closed.
        }
    }

    private void serve(Socket client) {
        try (client;
                var target = new Socket()) {
            if (!isBlocked) {
                target.connect(new InetSocketAddress(server.getInetAddress(), targetPort));
                Thread.ofVirtual().start(() -> forward(target, client));
                forward(client, target);
            }
        } catch (IOException unreachable) {
            // The client sees a closed connection.
        } finally {
            sockets.remove(client);
        }
    }

    private static void forward(Socket from, Socket to) {
        try (from;
                to) {
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException e) {
            // One side disconnected; both sockets are now closed.
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
        block();
    }
}
