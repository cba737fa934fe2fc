package io.patchbay.itests.distribution;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.StringJoiner;

/**
 * An HTTP server that sends as much as the router accepts: a large Avro schema for every ID, and
 * endless data on WebSocket connections, whose input it never reads.
 */
final class FloodingUpstream implements AutoCloseable {

    private static final String SCHEMA_PATH = "GET /schemas/ids/";

    private final ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());

    FloodingUpstream() throws IOException {
        Thread.startVirtualThread(this::accept);
    }

    String url() {
        return "http://127.0.0.1:" + server.getLocalPort();
    }

    private void accept() {
        try {
            while (true) {
                Socket socket = server.accept();
                Thread.startVirtualThread(() -> serve(socket));
            }
        } catch (IOException closed) {
            // The test has ended.
        }
    }

    private static void serve(Socket socket) {
        try (socket) {
            var in = new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1));
            String request =
                    in.lines().takeWhile(line -> !line.isEmpty()).reduce("", String::concat);
            OutputStream out = socket.getOutputStream();
            if (request.startsWith(SCHEMA_PATH)) {
                sendSchema(out, Integer.parseInt(request.split("[ /]")[4]));
            } else {
                sendFrames(out);
            }
        } catch (IOException | UncheckedIOException expected) {
            // The router may disconnect at any time.
        }
    }

    /** The schemas have between 25 kB and 3 MB. */
    private static void sendSchema(OutputStream out, int id) throws IOException {
        var fields = new StringJoiner(",");
        for (int i = 0; i < 750 << (id % 8); i++) {
            fields.add("{'name':'f" + i + "','type':'null'}");
        }
        String schema = "{'type':'record','name':'r" + id + "','fields':[" + fields + "]}";
        String body = "{\"schema\":\"" + schema.replace("'", "\\\"") + "\"}";
        String head = "HTTP/1.1 200 OK\r\nconnection: close\r\ncontent-length: %d\r\n\r\n";
        out.write((head.formatted(body.length()) + body).getBytes(ISO_8859_1));
    }

    private static void sendFrames(OutputStream out) throws IOException {
        out.write(
                "HTTP/1.1 101 Switching Protocols\r\nupgrade: websocket\r\nconnection: upgrade\r\n\r\n"
                        .getBytes(ISO_8859_1));
        byte[] frame = ("\202\176\377\377" + "x".repeat(0xffff)).getBytes(ISO_8859_1);
        while (true) {
            out.write(frame);
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
