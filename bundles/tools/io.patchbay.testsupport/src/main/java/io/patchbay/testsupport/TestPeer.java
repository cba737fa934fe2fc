package io.patchbay.testsupport;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import org.jspecify.annotations.Nullable;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;

/**
 * The other end of outbound connections: an HTTP/1.1 server on the loopback interface that records
 * its requests. It is also a proxy, because it opens a tunnel if it answers CONNECT with 200.
 * Thread-safe.
 */
public final class TestPeer implements AutoCloseable {
    /**
     * A received request.
     *
     * @param headers the values by lower-case name
     * @param client the subject of the client certificate, or empty
     */
    public record Request(
            String method,
            String target,
            Map<String, String> headers,
            String body,
            String client) {}

    private final ServerSocket listener;
    private final boolean isStalled;
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final List<Request> requests = new CopyOnWriteArrayList<>();
    private final List<String> clients = new CopyOnWriteArrayList<>();
    private volatile Function<Request, String> responder = request -> response(200, "");

    private TestPeer(ServerSocket listener, boolean isStalled) {
        this.listener = listener;
        this.isStalled = isStalled;
        Thread.ofPlatform().daemon().start(this::accept);
    }

    /** Starts a server without TLS. It answers other protocols with status 400. */
    public static TestPeer http() throws IOException {
        return new TestPeer(new ServerSocket(0, 0, InetAddress.getLoopbackAddress()), false);
    }

    /** Starts a server that accepts connections and never answers. */
    public static TestPeer stalled() throws IOException {
        return new TestPeer(new ServerSocket(0, 0, InetAddress.getLoopbackAddress()), true);
    }

    /**
     * Starts a server with TLS.
     *
     * @param clientAuthority the CA of the required client certificates, or null to ask for none
     */
    public static TestPeer https(TestCertificate server, @Nullable TestCertificate clientAuthority)
            throws IOException, GeneralSecurityException {
        var listener =
                (SSLServerSocket)
                        server.trusting(clientAuthority == null ? server : clientAuthority)
                                .getServerSocketFactory()
                                .createServerSocket(0, 0, InetAddress.getLoopbackAddress());
        listener.setNeedClientAuth(clientAuthority != null);
        return new TestPeer(listener, false);
    }

    /** Returns the text of a response. */
    public static String response(int status, String body) {
        return "HTTP/1.1 %d Test\r\ncontent-length: %d\r\n\r\n%s"
                .formatted(status, body.getBytes(UTF_8).length, body);
    }

    /** Sets the function that returns the text of each response. The default is an empty 200. */
    public void respond(Function<Request, String> newResponder) {
        responder = newResponder;
    }

    public int port() {
        return listener.getLocalPort();
    }

    /** Returns the URL without a path. */
    public String url() {
        return (listener instanceof SSLServerSocket ? "https" : "http") + "://localhost:" + port();
    }

    /** Returns the requests so far. */
    public List<Request> requests() {
        return List.copyOf(requests);
    }

    /** Returns the certificate subject of each accepted TLS client so far, whatever it sent. */
    public List<String> clients() {
        return List.copyOf(clients);
    }

    private void accept() {
        try {
            while (true) {
                Socket socket = listener.accept();
                sockets.add(socket);
                Thread.ofPlatform().daemon().start(() -> serve(socket));
            }
        } catch (IOException e) {
            // The peer was closed.
        }
    }

    private void serve(Socket socket) {
        try (socket) {
            var in = new BufferedInputStream(socket.getInputStream());
            OutputStream out = socket.getOutputStream();
            if (isStalled) {
                in.transferTo(OutputStream.nullOutputStream());
                return;
            }
            String client = authenticate(socket);
            for (Request request = read(in, client); request != null; request = read(in, client)) {
                requests.add(request);
                String response = responder.apply(request);
                out.write(response.getBytes(UTF_8));
                if (request.method.equals("CONNECT") && response.startsWith("HTTP/1.1 200")) {
                    tunnel(URI.create("//" + request.target), in, socket);
                    return;
                }
            }
            out.write(response(400, "").getBytes(UTF_8));
        } catch (IOException e) {
            // The client has disconnected, or its handshake has failed.
        } finally {
            sockets.remove(socket);
        }
    }

    private String authenticate(Socket socket) throws IOException {
        if (!(socket instanceof SSLSocket secure)) {
            return "";
        }
        secure.startHandshake();
        String client =
                secure.getNeedClientAuth() ? secure.getSession().getPeerPrincipal().getName() : "";
        clients.add(client);
        return client;
    }

    /** Returns null if the input is not HTTP. */
    private static @Nullable Request read(InputStream in, String client) throws IOException {
        var head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            int next = in.read();
            if (next < 0) {
                throw new EOFException();
            }
            if (head.isEmpty() && !Character.isUpperCase(next)) {
                in.skipNBytes(in.available());
                return null;
            }
            head.append((char) next);
        }
        List<String> lines = head.toString().strip().lines().toList();
        var headers = new HashMap<String, String>();
        for (String line : lines.subList(1, lines.size())) {
            String[] header = line.split(":", 2);
            headers.put(header[0].toLowerCase(Locale.ROOT), header[1].strip());
        }
        byte[] body = in.readNBytes(Integer.parseInt(headers.getOrDefault("content-length", "0")));
        String[] start = lines.getFirst().split(" ", 3);
        return new Request(start[0], start[1], headers, new String(body, ISO_8859_1), client);
    }

    private static void tunnel(URI target, InputStream in, Socket client) throws IOException {
        try (var server = new Socket(target.getHost(), target.getPort())) {
            Thread.ofPlatform().daemon().start(() -> copy(server, client));
            in.transferTo(server.getOutputStream());
        }
    }

    private static void copy(Socket from, Socket to) {
        try (to) {
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException e) {
            // One side has closed the tunnel.
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
