package io.patchbay.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.cluster.config.HostPortFormat;
import io.patchbay.cluster.wire.ControlMessage;
import io.patchbay.testsupport.Timeouts;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;

/** A socket client that sends arbitrary data to a node's cluster port. */
final class RawLinkClient implements AutoCloseable {
    private final Socket socket;
    private final DataInputStream in;
    private final DataOutputStream out;

    private RawLinkClient(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(Timeouts.WAIT_MILLIS);
        this.in = new DataInputStream(socket.getInputStream());
        this.out = new DataOutputStream(socket.getOutputStream());
    }

    static RawLinkClient connect(String address) throws IOException {
        return new RawLinkClient(
                new Socket(HostPortFormat.host(address), HostPortFormat.port(address)));
    }

    static RawLinkClient wrap(Socket socket) throws IOException {
        return new RawLinkClient(socket);
    }

    ControlMessage receive() throws IOException {
        byte[] message = new byte[in.readInt()];
        in.readFully(message);
        return ControlMessage.decode(message, 0, message.length);
    }

    RawLinkClient send(ControlMessage attributes) throws IOException {
        return sendFrame(attributes.encode());
    }

    RawLinkClient sendFrame(byte[] message) throws IOException {
        out.writeInt(message.length);
        return send(message);
    }

    RawLinkClient send(byte[] bytes) throws IOException {
        out.write(bytes);
        out.flush();
        return this;
    }

    /** Discards input until the node closes the connection. */
    void awaitClosed() {
        try {
            int read = 0;
            while (read >= 0) {
                read = in.read();
            }
        } catch (IOException reset) {
            assertThat(reset).isNotInstanceOf(java.net.SocketTimeoutException.class);
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
