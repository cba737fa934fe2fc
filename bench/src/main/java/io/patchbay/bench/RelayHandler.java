package io.patchbay.bench;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.patchbay.bench.wire.RelayFraming.Role;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * Handles one relay connection, whose first byte declares its role. A frame from a caller has its
 * first four body bytes overwritten with the caller ID and is forwarded to a callee. A frame from a
 * callee is returned to the caller with that ID. Frames from a publisher are forwarded unchanged to
 * all subscribers.
 */
@SuppressWarnings("FutureReturnValueIgnored") // failed connections are closed
final class RelayHandler extends ByteToMessageDecoder {
    private static final int HEADER_BYTES = 4;
    private static final int LENGTH_MASK = 0xff_ffff;
    private static final int CALLER_ID_BYTES = 4;

    private final RelayPeers peers;
    private final List<Channel> unflushed = new ArrayList<>();
    private boolean identified;
    private boolean callee;
    private boolean publisher;
    private int callerId;
    private int cachedCallerId = -1;
    private @Nullable Channel cachedCallerChannel;

    RelayHandler(RelayPeers peers) {
        this.peers = peers;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (!identified) {
            identify(context.channel(), in.readByte());
        }
        if (publisher) {
            fanOut(in);
            return;
        }
        for (int frameLength; (frameLength = frameLength(in, in.readerIndex())) > 0; ) {
            if (frameLength < HEADER_BYTES + CALLER_ID_BYTES) {
                context.close();
                return;
            }
            forward(in.readRetainedSlice(frameLength));
        }
    }

    /**
     * Returns the length of the frame at {@code index} including its header, or 0 if it is
     * incomplete.
     */
    private static int frameLength(ByteBuf in, int index) {
        int available = in.writerIndex() - index;
        if (available < HEADER_BYTES) {
            return 0;
        }
        int length = HEADER_BYTES + (in.getInt(index) & LENGTH_MASK);
        return length <= available ? length : 0;
    }

    /** Sends all complete frames to each subscriber in a single write. */
    private void fanOut(ByteBuf in) {
        int end = in.readerIndex();
        for (int length; (length = frameLength(in, end)) > 0; ) {
            end += length;
        }
        ByteBuf frames = in.readSlice(end - in.readerIndex());
        if (frames.isReadable()) {
            for (Channel subscriber : peers.subscribers()) {
                subscriber.writeAndFlush(frames.retainedDuplicate(), subscriber.voidPromise());
            }
        }
    }

    private void identify(Channel channel, byte role) {
        identified = true;
        callee = role == Role.CALLEE.code();
        publisher = role == Role.PUBLISHER.code();
        if (callee) {
            peers.addCallee(channel);
        } else if (role == Role.SUBSCRIBER.code()) {
            peers.addSubscriber(channel);
        } else if (!publisher) {
            callerId = peers.addCaller(channel);
        }
        channel.writeAndFlush(channel.alloc().buffer(1).writeByte(role), channel.voidPromise());
    }

    private void forward(ByteBuf frame) {
        Channel receiver = callee ? caller(frame) : nextCallee(frame);
        if (receiver == null) {
            frame.release();
            return;
        }
        receiver.write(frame, receiver.voidPromise());
        if (!unflushed.contains(receiver)) {
            unflushed.add(receiver);
        }
    }

    private @Nullable Channel nextCallee(ByteBuf frame) {
        frame.setInt(HEADER_BYTES, callerId);
        return peers.nextCallee();
    }

    private @Nullable Channel caller(ByteBuf frame) {
        int caller = frame.getInt(HEADER_BYTES);
        if (caller != cachedCallerId) {
            cachedCallerId = caller;
            cachedCallerChannel = peers.caller(caller);
        }
        return cachedCallerChannel;
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) throws Exception {
        super.channelReadComplete(context);
        for (Channel receiver : unflushed) {
            receiver.flush();
        }
        unflushed.clear();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) throws Exception {
        peers.remove(callerId, context.channel());
        super.channelInactive(context);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        context.close();
    }
}
