package io.patchbay.itests.distribution;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.patchbay.itests.client.Background;
import io.patchbay.testsupport.Timeouts;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * An upstream server and a client that work on raw sockets, so that a test can compare the HTTP
 * messages of a forwarded request with those of a direct one.
 */
final class ForwardingCheck implements AutoCloseable {
    /** Sent in the same packet as the 101 response. */
    static final String GREETING = "\u0081\u0002hi";

    /** Headers that a proxy adds or replaces. */
    private static final String PER_HOP =
            "(host|connection|date|x-forwarded-.*|x-request-id|x-content-type-options|x-frame-options|vary): .*";

    /** The requests that the server has received. */
    final BlockingQueue<Message> requests = new LinkedBlockingQueue<>();

    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());

    /**
     * An HTTP message with its end-to-end headers sorted by name, and one character per body byte.
     */
    record Message(String startLine, List<String> headers, String body) {}

    ForwardingCheck() throws IOException {
        Background.start(this::accept);
    }

    int port() {
        return server.getLocalPort();
    }

    private void accept() {
        try {
            while (true) {
                Socket socket = server.accept();
                Background.start(() -> serve(socket));
            }
        } catch (IOException closed) {
            // The test has ended.
        }
    }

    /**
     * Echoes the body with its type and encoding and the status in {@code x-status}, or all bytes
     * after a WebSocket handshake.
     */
    private void serve(Socket socket) {
        try (socket) {
            var in = new BufferedInputStream(socket.getInputStream());
            OutputStream out = socket.getOutputStream();
            Message request = read(in);
            requests.add(request);
            if (request.headers().contains("upgrade: websocket")) {
                write(
                        out,
                        "HTTP/1.1 101 Switching Protocols\r\nconnection: upgrade\r\nupgrade: websocket\r\n"
                                + "sec-websocket-accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=\r\nsec-websocket-protocol: chat\r\n\r\n"
                                + GREETING);
                in.transferTo(out);
                return;
            }
            String status =
                    request.headers().stream()
                            .filter(header -> header.startsWith("x-status: "))
                            .map(header -> header.substring(header.indexOf(' ') + 1))
                            .findFirst()
                            .orElse("200 OK");
            var head =
                    new StringBuilder("HTTP/1.1 " + status + "\r\nconnection: close\r\n")
                            .append("set-cookie: a=1; Expires=Wed, 21 Oct 2099 07:28:00 GMT\r\n")
                            .append("set-cookie: b=2\r\n");
            request.headers().stream()
                    .filter(header -> header.matches("content-(type|encoding): .*"))
                    .forEach(header -> head.append(header).append("\r\n"));
            write(
                    out,
                    head
                            + "content-length: "
                            + request.body().length()
                            + "\r\n\r\n"
                            + request.body());
        } catch (IOException disconnected) {
            // The client under test reports the missing response.
        }
    }

    /** Connects and sends a request with one character per body byte. */
    static Socket send(int port, String request, List<String> headers, String body)
            throws IOException {
        var socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(Timeouts.WAIT_MILLIS);
        var head = new StringBuilder(request + " HTTP/1.1\r\nhost: localhost\r\n");
        headers.forEach(header -> head.append(header).append("\r\n"));
        if (!body.isEmpty()) {
            head.append("content-length: ").append(body.length()).append("\r\n");
        }
        write(socket.getOutputStream(), head + "\r\n" + body);
        return socket;
    }

    static void write(OutputStream out, String bytes) throws IOException {
        out.write(bytes.getBytes(ISO_8859_1));
    }

    static Message read(InputStream in) throws IOException {
        String startLine = readLine(in);
        var headers = new ArrayList<String>();
        int length = 0;
        for (String line = readLine(in); !line.isEmpty(); line = readLine(in)) {
            String header = name(line).toLowerCase(Locale.ROOT) + line.substring(line.indexOf(':'));
            if (header.startsWith("content-length: ")) {
                length = Integer.parseInt(header.substring(header.indexOf(' ') + 1));
            }
            if (!header.matches(PER_HOP)) {
                headers.add(header);
            }
        }
        headers.sort(Comparator.comparing(ForwardingCheck::name));
        return new Message(startLine, headers, new String(in.readNBytes(length), ISO_8859_1));
    }

    private static String name(String header) {
        return header.substring(0, header.indexOf(':'));
    }

    private static String readLine(InputStream in) throws IOException {
        var line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException();
            }
            line.append((char) next);
        }
        return line.toString().strip();
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
