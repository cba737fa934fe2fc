package io.patchbay.transport.http.sse;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.patchbay.testsupport.HttpTransportClient;
import io.patchbay.testsupport.RawHttpConnection.Response;

import java.io.IOException;
import java.net.SocketAddress;

/** A test client that reads server-sent events. */
final class SseClient extends HttpTransportClient {
    static final String PATH = "/wamp/sse";

    private final SocketAddress address;
    private final StringBuilder unread = new StringBuilder();
    private boolean isOpen;

    SseClient(SocketAddress address, String protocol) throws IOException {
        super(address, PATH, protocol);
        this.address = address;
    }

    private SseClient(SseClient previous) throws IOException {
        super(previous.address, previous.path);
        this.address = previous.address;
    }

    /** Returns a new client for the same logical connection. */
    SseClient reconnect() throws IOException {
        return new SseClient(this);
    }

    /** Sends a receive request and returns the response head. */
    Response openStream(String... headers) throws IOException {
        downstream.send("GET", path + "/receive", new byte[0], headers);
        isOpen = true;
        return downstream.receiveHead();
    }

    /** Reads up to the next empty line, including comments. */
    String readBlock() throws IOException {
        int end = unread.indexOf("\n\n");
        while (end < 0) {
            byte[] chunk = downstream.receiveChunk();
            if (chunk.length == 0) {
                throw new IOException("the stream has ended");
            }
            unread.append(new String(chunk, ISO_8859_1));
            end = unread.indexOf("\n\n");
        }
        String block = unread.substring(0, end);
        unread.delete(0, end + 2);
        return block;
    }

    @Override
    public byte[] receive() throws IOException {
        if (!isOpen) {
            Response head = openStream();
            if (head.status() != 200) {
                throw new IOException("status " + head.status());
            }
        }
        String block = readBlock();
        while (!block.startsWith("event: ")) {
            block = readBlock();
        }
        if (!block.startsWith("event: wamp\n")) {
            throw new IOException(block);
        }
        return block.substring(block.indexOf("\ndata: ") + "\ndata: ".length())
                .getBytes(ISO_8859_1);
    }
}
