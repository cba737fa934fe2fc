package io.patchbay.cluster.link;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.cluster.channel.Segment;
import io.patchbay.cluster.handshake.HandshakeRejectedException;
import io.patchbay.cluster.wire.ControlMessage;
import io.patchbay.cluster.wire.FrameType;
import io.patchbay.cluster.wire.LinkConnection;
import io.patchbay.spi.cluster.UnknownData;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;

/**
 * Dispatches the frames of the connection that a link's membership messages, channels and forwarded
 * traffic share. Confined to the connection's event loop.
 */
record SharedConnectionHandler(ClusterLinkManager links, NodeLink link, LinkConnection connection)
        implements EstablishedConnectionHandler {
    private static final Logger LOG = LoggerFactory.getLogger(SharedConnectionHandler.class);

    @Override
    public void receive(byte[] data, int offset, int length) {
        try {
            if (length > 0 && FrameType.isEnvelope(data[offset])) {
                onEnvelope(ByteBuffer.wrap(data, offset, length));
            } else {
                dispatch(link, data, offset, length);
            }
        } catch (IOException | BufferUnderflowException | HandshakeRejectedException e) {
            LOG.warn(
                    "Cluster: invalid control message from node {}: {}; closing the connection",
                    link.name(),
                    e.toString());
            connection.abort();
        }
    }

    private void dispatch(NodeLink source, byte[] data, int offset, int length)
            throws IOException, HandshakeRejectedException {
        if (length == 0) {
            throw new IOException("empty frame");
        }
        byte type = data[offset];
        if (FrameType.isSegment(type) && length >= Segment.HEADER_BYTES) {
            ProtocolChannels.onSegment(source, data, offset, length);
        } else if (type == FrameType.SWIM) {
            links.swim().receive(data, offset + 1, length - 1);
        } else if (type == FrameType.OPEN) {
            links.channels.onOpen(source, ControlMessage.decode(data, offset + 1, length - 1));
        } else if (type >= 0) {
            ControlMessage status = ControlMessage.decode(data, offset, length);
            if (!ClusterLinkManager.STATUS_KEYS.containsAll(status.entries().keySet())) {
                links.onSkipped(FrameType.PROTOCOL, UnknownData.FIELD);
            }
            links.onStatus(source, status);
        } else if (FrameType.isUnknown(type)) {
            links.onSkipped(FrameType.PROTOCOL, UnknownData.MESSAGE);
        }
    }

    private void onEnvelope(ByteBuffer frame) throws IOException {
        byte type = frame.get();
        var name = new byte[Short.toUnsignedInt(frame.getShort())];
        frame.get(name);
        String node = new String(name, UTF_8);
        if (type == FrameType.FORWARD) {
            links.indirectPaths.forward(link, connection, node, frame);
        } else if (type == FrameType.FORWARD_FAILED) {
            links.onIndirectPathFailed(node, connection);
        } else if (frame.hasRemaining()) {
            onForwarded(node, frame.array(), frame.position(), frame.remaining());
        }
    }

    /** Accepts only probes from a node whose identity this node has not checked yet. */
    private void onForwarded(String node, byte[] data, int offset, int length) throws IOException {
        ControlMessage message =
                data[offset] >= 0 ? ControlMessage.decode(data, offset, length) : null;
        NodeLink source = links.find(node);
        if (message != null && message.has(IndirectPaths.PROBE)) {
            links.indirectPaths.onProbe(link, connection, node, message);
        } else if (source != null && source.paths.current() != null) {
            links.indirectPaths.onForwardedFrame(source, connection);
            try {
                dispatch(source, data, offset, length);
            } catch (IOException | HandshakeRejectedException e) {
                LOG.warn("Cluster: invalid forwarded message from node {}: {}", node, e.toString());
                links.onIndirectPathFailed(node, connection);
            }
        }
    }

    @Override
    public void closed() {
        links.onConnectionClosed(link, connection);
    }
}
