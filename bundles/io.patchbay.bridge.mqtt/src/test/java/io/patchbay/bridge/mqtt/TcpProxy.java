package io.patchbay.bridge.mqtt;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A TCP proxy to a local port that can simulate a network outage. */
final class TcpProxy implements AutoCloseable {
    private final ServerSocket serverSocket =
            new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final int targetPort;
    private volatile boolean isBlocked;

    TcpProxy(int targetPort) throws IOException {
        this.targetPort = targetPort;
        Thread.ofVirtual().start(this::accept);
    }

    int port() {
        return serverSocket.getLocalPort();
    }

    /** Closes all connections and rejects new ones until {@link #unblock} is called. */
    void block() throws IOException {
        isBlocked = true;
        for (Socket socket : sockets) {
            socket.close();
        }
        sockets.clear();
    }

    void unblock() {
        isBlocked = false;
    }

    private void accept() {
        try {
            while (true) {
                Socket client = serverSocket.accept();
                if (isBlocked) {
                    client.close();
                    continue;
                }
                var upstream = new Socket(InetAddress.getLoopbackAddress(), targetPort);
                sockets.addAll(List.of(client, upstream));
                Thread.ofVirtual().start(() -> copy(client, upstream));
                Thread.ofVirtual().start(() -> copy(upstream, client));
            }
        } catch (IOException closed) {
            // The proxy was closed.
        }
    }

    private static void copy(Socket from, Socket to) {
        try (from;
                to;
                InputStream in = from.getInputStream();
                OutputStream out = to.getOutputStream()) {
            in.transferTo(out);
        } catch (IOException e) {
            // Expected during a simulated outage.
        }
    }

    @Override
    public void close() throws IOException {
        serverSocket.close();
        block();
    }
}
