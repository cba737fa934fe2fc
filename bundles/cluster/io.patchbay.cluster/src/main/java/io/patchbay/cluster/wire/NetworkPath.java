package io.patchbay.cluster.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;

/**
 * A way to send frames to a node: a connection to it, or to a node that forwards. Frames sent by
 * one thread keep their order, but may be lost. Thread-safe.
 */
public final class NetworkPath {
    private static final byte[] EMPTY = {};

    private final LinkConnection connection;
    private final byte[] envelope;

    private NetworkPath(LinkConnection connection, byte[] envelope) {
        this.connection = connection;
        this.envelope = envelope;
    }

    public static NetworkPath direct(LinkConnection connection) {
        return new NetworkPath(connection, EMPTY);
    }

    /** Returns the path to the target node through the node at the other end of the connection. */
    public static NetworkPath indirect(LinkConnection connection, String target) {
        return new NetworkPath(connection, envelope(FrameType.FORWARD, target));
    }

    /** Encodes the header of an envelope: its type and a length-prefixed node name. */
    public static byte[] envelope(byte type, String node) {
        byte[] name = node.getBytes(UTF_8);
        ByteBuffer header = ByteBuffer.allocate(1 + Short.BYTES + name.length);
        return header.put(type).putShort((short) name.length).put(name).array();
    }

    /** Returns the connection of the first hop. */
    public LinkConnection connection() {
        return connection;
    }

    /** Sends a control message. Calls keep their order, even if they come from several threads. */
    public void send(ControlMessage message) {
        byte[] bytes = message.encode();
        connection
                .loop()
                .execute(() -> connection.send(envelope, envelope.length, bytes, 0, bytes.length));
    }

    public void send(byte type, byte[] body) {
        send(new byte[] {type}, body, 0, body.length);
    }

    /** Sends a frame that consists of a non-empty header and a range of the body. Copies both. */
    public void send(byte[] header, byte[] body, int offset, int length) {
        boolean expectsReply = header[0] == FrameType.DATA;
        if (envelope.length == 0 && connection.loop().inLoop()) {
            write(header, body, offset, length, expectsReply);
        } else {
            ByteBuffer frame = ByteBuffer.allocate(envelope.length + header.length + length);
            byte[] copy = frame.put(envelope).put(header).put(body, offset, length).array();
            connection.loop().execute(() -> write(copy, EMPTY, 0, 0, expectsReply));
        }
    }

    private void write(byte[] header, byte[] body, int offset, int length, boolean expectsReply) {
        connection.send(header, header.length, body, offset, length);
        if (expectsReply) {
            connection.expectReply();
        }
    }
}
