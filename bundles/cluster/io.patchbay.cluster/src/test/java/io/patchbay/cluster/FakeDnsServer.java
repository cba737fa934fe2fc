package io.patchbay.cluster;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;

/** A DNS server that answers every query with one SRV record (RFC 1035, RFC 2782). */
final class FakeDnsServer implements AutoCloseable {
    private static final int HEADER_BYTES = 12;
    private static final int SRV = 33;

    private final DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress());
    private final String host;
    private final int port;

    FakeDnsServer(String host, int port) throws IOException {
        this.host = host;
        this.port = port;
        Thread.ofVirtual().start(this::serve);
    }

    String address() {
        return "127.0.0.1:" + socket.getLocalPort();
    }

    private void serve() {
        var query = new DatagramPacket(new byte[512], 512);
        try {
            while (true) {
                query.setLength(512);
                socket.receive(query);
                byte[] response = buildResponse(query.getData());
                socket.send(
                        new DatagramPacket(response, response.length, query.getSocketAddress()));
            }
        } catch (IOException closed) {
            // Expected when the server is closed.
        }
    }

    private byte[] buildResponse(byte[] query) throws IOException {
        int end = HEADER_BYTES;
        while (query[end] != 0) {
            end += query[end] + 1;
        }
        end += 5;
        var bytes = new ByteArrayOutputStream();
        var out = new DataOutputStream(bytes);
        out.write(query, 0, 2);
        out.writeShort(0x8580); // authoritative response
        out.writeShort(1);
        out.writeShort(1);
        out.writeInt(0);
        out.write(query, HEADER_BYTES, end - HEADER_BYTES);
        out.writeShort(0xc000 + HEADER_BYTES); // pointer to the queried name
        out.writeShort(SRV);
        out.writeShort(1);
        out.writeInt(0);
        byte[] target = encodeHostName();
        out.writeShort(6 + target.length);
        out.writeInt(0); // priority and weight
        out.writeShort(port);
        out.write(target);
        return bytes.toByteArray();
    }

    private byte[] encodeHostName() {
        var name = new ByteArrayOutputStream();
        for (String label : host.split("\\.")) {
            name.write(label.length());
            name.writeBytes(label.getBytes(US_ASCII));
        }
        name.write(0);
        return name.toByteArray();
    }

    @Override
    public void close() {
        socket.close();
    }
}
