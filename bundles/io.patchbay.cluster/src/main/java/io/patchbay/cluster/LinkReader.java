package io.patchbay.cluster;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.patchbay.api.transport.Peer;
import io.patchbay.transport.netty.NettyLoop;
import io.patchbay.transport.netty.ShutDown;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Cuts what is read into messages and delivers them. What cannot be delivered yet, of a message
 * that is not whole or while reading is off, is kept in an array that grows with what has arrived,
 * not with what a header claims.
 */
final class LinkReader extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(LinkReader.class);
    private static final VarHandle INT =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final byte[] NOTHING = {};

    /** What is kept beyond one message while reading is off; more ends the connection. */
    private static final int BACKLOG_BYTES_MAX = 4 << 20;

    private final LinkConnection connection;
    private byte[] kept = NOTHING;
    private int keptLength;

    LinkReader(LinkConnection connection) {
        this.connection = connection;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        var in = (ByteBuf) message;
        try {
            connection.received(in.readableBytes());
            while (in.isReadable() && !connection.isClosing()) {
                read(in);
            }
        } finally {
            in.release();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        forget();
        connection.ended();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ShutDown) {
            connection.abort();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof IOException || cause instanceof DecoderException) {
            LOG.debug("{}: {}", connection.info().remote(), cause.toString());
        } else {
            LOG.error("{}: closed after an error", connection.info().remote(), cause);
        }
        connection.abort();
    }

    /** Delivers what is kept. Returns whether reading may go on. */
    boolean catchUp() {
        deliverKept();
        return connection.isReading();
    }

    private void read(ByteBuf in) {
        if (keptLength > 0 || !connection.isReading()) {
            keep(in);
            return;
        }
        byte[] scratch = connection.loop().scratch();
        int length = Math.min(in.readableBytes(), NettyLoop.SCRATCH_BYTES);
        in.readBytes(scratch, 0, length);
        int end = deliver(scratch, length);
        if (end < length && !connection.isClosing()) {
            reserve(length - end);
            System.arraycopy(scratch, end, kept, 0, length - end);
            keptLength = length - end;
        }
    }

    /** Takes as much as the first message that is kept lacks, or all if it does not say. */
    private void keep(ByteBuf in) {
        int length = in.readableBytes();
        if (keptLength >= LinkConnection.HEADER_BYTES && connection.isReading()) {
            length = Math.min(length, Math.max(1, end(kept, 0) - keptLength));
        } else if (connection.isReading()) {
            length = Math.min(length, LinkConnection.HEADER_BYTES - keptLength);
        }
        if ((long) keptLength + length - connection.receiveLimit() > BACKLOG_BYTES_MAX) {
            connection.abort();
            return;
        }
        reserve(keptLength + length);
        in.readBytes(kept, keptLength, length);
        keptLength += length;
        if (connection.isReading()) {
            deliverKept();
        }
    }

    private void deliverKept() {
        int end = deliver(kept, keptLength);
        if (end == keptLength || connection.isClosing()) {
            forget();
        } else if (end > 0) {
            System.arraycopy(kept, end, kept, 0, keptLength - end);
            keptLength -= end;
        }
    }

    /** Delivers whole messages while reading is on. Returns where the first one is that is not. */
    private int deliver(byte[] data, int length) {
        int at = 0;
        int delivered = 0;
        while (length - at >= LinkConnection.HEADER_BYTES && connection.isReading()) {
            int header = (int) INT.get(data, at);
            if (header > connection.receiveLimit() || header < LinkConnection.PONG) {
                tooLong(header);
                break;
            }
            int end = end(data, at);
            if (end > length) {
                break;
            }
            deliver(header, data, at + LinkConnection.HEADER_BYTES);
            delivered++;
            at = end;
        }
        connection.delivered(delivered);
        return at;
    }

    private void deliver(int header, byte[] data, int offset) {
        Peer peer = connection.peer();
        if (header >= 0 && peer != null) {
            peer.receive(data, offset, header);
        } else if (header == LinkConnection.PING) {
            connection.signal(LinkConnection.PONG);
        }
    }

    private void tooLong(int header) {
        String what = "a message of %d bytes".formatted(header & 0xffff_ffffL);
        if (connection.peer() instanceof Greeting greeting) {
            greeting.violated(what);
        } else {
            LOG.warn("Cluster: {} sent {}; closed", connection.info().remote(), what);
        }
        connection.abort();
    }

    private void reserve(int needed) {
        if (needed > kept.length) {
            int whole =
                    keptLength >= LinkConnection.HEADER_BYTES ? Math.max(needed, end(kept, 0)) : 0;
            kept = connection.growFrameBuffer(kept, keptLength, needed, whole);
        }
    }

    private void forget() {
        connection.loop().frameBuffers().giveBack(kept);
        kept = NOTHING;
        keptLength = 0;
    }

    /** Where the message ends that begins there. */
    private static int end(byte[] data, int at) {
        return at + LinkConnection.HEADER_BYTES + Math.max(0, (int) INT.get(data, at));
    }
}
