package io.patchbay.http.server;

import io.patchbay.testsupport.Timeouts;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An HTTP test client that sends arbitrary bytes unchanged. */
final class RawHttpClient implements Closeable {
    private static final Pattern LENGTH = Pattern.compile("content-length: (\\d+)");

    private final Socket socket;
    private final InputStream in;

    RawHttpClient(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(Timeouts.WAIT_MILLIS);
        socket.setTcpNoDelay(true);
        in = new BufferedInputStream(socket.getInputStream());
    }

    RawHttpClient send(String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
        socket.getOutputStream().flush();
        return this;
    }

    /** Reads a response head and the body delimited by its {@code Content-Length}. */
    String readResponse() throws IOException {
        String head = readHead();
        Matcher length = LENGTH.matcher(head);
        return length.find()
                ? head + new String(read(Integer.parseInt(length.group(1))), StandardCharsets.UTF_8)
                : head;
    }

    /** Reads a response head, including the terminating empty line. */
    String readHead() throws IOException {
        var head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            head.append(new String(read(1), StandardCharsets.ISO_8859_1));
        }
        return head.toString();
    }

    /** Reads and decodes a chunked body. */
    byte[] readChunks() throws IOException {
        var content = new ByteArrayOutputStream();
        while (true) {
            var size = new StringBuilder();
            while (size.indexOf("\r\n") < 0) {
                size.append((char) read(1)[0]);
            }
            int length = Integer.parseInt(size.toString().strip(), 16);
            content.write(read(length));
            read(2);
            if (length == 0) {
                return content.toByteArray();
            }
        }
    }

    byte[] read(int length) throws IOException {
        byte[] bytes = in.readNBytes(length);
        if (bytes.length < length) {
            throw new IOException("the connection ended after " + bytes.length + " bytes");
        }
        return bytes;
    }

    String readToEnd() throws IOException {
        var received = new ByteArrayOutputStream();
        in.transferTo(received);
        return received.toString(StandardCharsets.UTF_8);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
