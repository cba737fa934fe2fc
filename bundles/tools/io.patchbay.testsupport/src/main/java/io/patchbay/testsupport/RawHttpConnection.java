package io.patchbay.testsupport;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * A minimal blocking HTTP/1.1 client connection that gives a test full control over timing and
 * connection reuse. Supports pipelining.
 */
public final class RawHttpConnection implements AutoCloseable {

    private final Socket socket;
    private final DataInputStream in;
    private boolean isChunked;

    /** An HTTP response with lower-case header names. */
    @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
    public record Response(int status, Map<String, String> headers, byte[] body) {
        public String text() {
            return new String(body, ISO_8859_1);
        }
    }

    /** Connects to the port of the given address on the loopback interface. */
    public RawHttpConnection(SocketAddress address) throws IOException {
        int port = ((InetSocketAddress) address).getPort();
        this.socket = new Socket(InetAddress.getLoopbackAddress(), port);
        this.socket.setSoTimeout(Timeouts.WAIT_MILLIS);
        this.socket.setTcpNoDelay(true);
        this.in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    }

    /**
     * Sends a request without waiting for the response.
     *
     * @param headers header lines such as {@code Cookie: a=b}
     */
    public void send(String method, String path, byte[] body, String... headers)
            throws IOException {
        var request = new StringBuilder();
        request.append(method).append(' ').append(path).append(" HTTP/1.1\r\nHost: localhost\r\n");
        for (String header : headers) {
            request.append(header).append("\r\n");
        }
        request.append("Content-Length: ").append(body.length).append("\r\n\r\n");
        var bytes = new ByteArrayOutputStream();
        bytes.writeBytes(request.toString().getBytes(ISO_8859_1));
        bytes.writeBytes(body);
        socket.getOutputStream().write(bytes.toByteArray());
    }

    /** Reads the next complete response. */
    public Response receive() throws IOException {
        Response head = receiveHead();
        var body = new ByteArrayOutputStream();
        if (isChunked) {
            for (byte[] chunk = receiveChunk(); chunk.length > 0; chunk = receiveChunk()) {
                body.writeBytes(chunk);
            }
        } else {
            int length = Integer.parseInt(head.headers().getOrDefault("content-length", "0"));
            body.writeBytes(read(length));
        }
        return new Response(head.status(), head.headers(), body.toByteArray());
    }

    /** Sends a request and reads its response. */
    public Response exchange(String method, String path, byte[] body, String... headers)
            throws IOException {
        send(method, path, body, headers);
        return receive();
    }

    /**
     * Reads the status line and headers of a response. Use {@link #receiveChunk} to read a chunked
     * body.
     */
    public Response receiveHead() throws IOException {
        String status = readLine();
        var headers = new TreeMap<String, String>();
        for (String line = readLine(); !line.isEmpty(); line = readLine()) {
            String[] header = line.split(":", 2);
            headers.put(header[0].toLowerCase(Locale.ROOT), header[1].strip());
        }
        isChunked = headers.getOrDefault("transfer-encoding", "").equals("chunked");
        return new Response(Integer.parseInt(status.split(" ")[1]), headers, new byte[0]);
    }

    /** Reads the next chunk of a chunked body, or returns an empty array at its end. */
    public byte[] receiveChunk() throws IOException {
        byte[] chunk = read(Integer.parseInt(readLine(), 16));
        readLine();
        return chunk;
    }

    private byte[] read(int length) throws IOException {
        byte[] bytes = new byte[length];
        in.readFully(bytes);
        return bytes;
    }

    private String readLine() throws IOException {
        var line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException("connection closed by the server");
            }
            if (next != '\r') {
                line.append((char) next);
            }
        }
        return line.toString();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
