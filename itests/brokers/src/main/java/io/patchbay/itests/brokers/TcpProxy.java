package io.patchbay.itests.brokers;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** A TCP proxy to a local port that can simulate network faults. Thread-safe. */
public final class TcpProxy implements AutoCloseable {
    private final ServerSocket server;
    private final Set<Tunnel> tunnels = ConcurrentHashMap.newKeySet();
    private final Set<String> blockedClients = ConcurrentHashMap.newKeySet();
    private volatile int targetPort;
    private final ClientIdentifier identifier;
    private volatile boolean isBlocked;
    private volatile CompletableFuture<Void> resumed = CompletableFuture.completedFuture(null);

    /** Names a client by the first bytes that it sends. Those bytes are forwarded nevertheless. */
    public interface ClientIdentifier {
        String identify(InputStream in) throws IOException;
    }

    public TcpProxy(int targetPort) {
        this(targetPort, in -> "");
    }

    /** Creates a proxy that can {@linkplain #block(String) block} single clients. */
    public TcpProxy(int targetPort, ClientIdentifier identifier) {
        try {
            this.server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        this.targetPort = targetPort;
        this.identifier = identifier;
        Thread.ofPlatform().daemon().start(this::accept);
    }

    public int port() {
        return server.getLocalPort();
    }

    /** Sends new connections to another port. */
    public void setTargetPort(int port) {
        targetPort = port;
    }

    public int connectionCount() {
        return tunnels.size();
    }

    /** Closes all connections, which loses the data in transit. New ones are still accepted. */
    public void dropConnections() {
        tunnels.forEach(Tunnel::close);
    }

    /** Closes the client's side of all connections; the server notices nothing. */
    public void halfOpen() {
        for (Tunnel tunnel : tunnels) {
            tunnel.isHalfOpen = true;
            close(tunnel.client);
        }
    }

    /** Closes all connections and rejects new ones until {@link #unblock} is called. */
    public void block() {
        isBlocked = true;
        dropConnections();
    }

    /** Like {@link #block()}, but only for the client with the given name. */
    public void block(String client) {
        blockedClients.add(client);
        tunnels.stream().filter(tunnel -> tunnel.name.equals(client)).forEach(Tunnel::close);
    }

    /** Accepts all clients again. */
    public void unblock() {
        isBlocked = false;
        blockedClients.clear();
    }

    /** Holds back the data of all connections, old and new, until {@link #resume} is called. */
    public synchronized void pause() {
        if (resumed.isDone()) {
            resumed = new CompletableFuture<>();
        }
    }

    /** Forwards data again, including what was held back. */
    public void resume() {
        resumed.complete(null);
    }

    private void forward(InputStream in, Socket to) throws IOException {
        var buffer = new byte[16_384];
        for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
            resumed.join();
            to.getOutputStream().write(buffer, 0, count);
        }
    }

    private void accept() {
        try {
            while (true) {
                Thread.ofPlatform().daemon().start(new Tunnel(server.accept())::run);
            }
        } catch (IOException closed) {
            // The proxy was closed.
        }
    }

    private final class Tunnel {
        final Socket client;
        final Socket target = new Socket();
        volatile String name = "";
        volatile boolean isHalfOpen;

        Tunnel(Socket client) {
            this.client = client;
        }

        void run() {
            // Before the checks, so that a concurrent block cannot miss this tunnel.
            tunnels.add(this);
            try {
                if (isBlocked) {
                    return;
                }
                client.setTcpNoDelay(true);
                target.setTcpNoDelay(true);
                target.connect(new InetSocketAddress(server.getInetAddress(), targetPort));
                // The client may wait for a greeting before it identifies itself.
                Thread.ofPlatform().daemon().start(this::forwardResponses);
                var in = new BufferedInputStream(client.getInputStream());
                in.mark(Integer.MAX_VALUE);
                name = identifier.identify(in);
                in.reset();
                in.mark(0); // stops retaining what has been read
                if (!blockedClients.contains(name)) {
                    forward(in, target);
                }
            } catch (IOException e) {
                // One side disconnected, or the target is unreachable.
            } finally {
                closeUnlessHalfOpen();
            }
        }

        private void forwardResponses() {
            try {
                forward(target.getInputStream(), client);
            } catch (IOException e) {
                // One side disconnected.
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
            TcpProxy.close(client);
            TcpProxy.close(target);
        }
    }

    private static void close(Closeable socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        close(server);
        block();
        resume();
    }
}
