package io.patchbay.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;

import java.io.IOException;

/**
 * The unread input of a socket whose peer has closed it. Netty's epoll transport would read all of
 * it at once, even from a paused channel, and that can be megabytes. Requires the event loop.
 */
public interface RemainingInput {
    /** Fills an empty direct buffer without blocking. It stays empty at the end of the input. */
    void readInto(ByteBuf buffer) throws IOException;

    /** Keeps the decoders of a channel from asking Netty for more input. Idempotent. */
    static void stopPolling(Channel channel) {
        if (channel.isActive() && channel.pipeline().get(ReadSuppressor.class) == null) {
            channel.pipeline().addFirst(new ReadSuppressor());
        }
    }

    /**
     * Passes one read to the pipeline, or closes the channel at the end of the input.
     *
     * @return false at the end. The channel may still be active, while TLS waits to send its alert
     */
    default boolean read(Channel channel, int maxBytes) {
        stopPolling(channel);
        ByteBuf buffer = channel.alloc().directBuffer(maxBytes);
        try {
            readInto(buffer);
        } catch (IOException e) {
            channel.pipeline().fireExceptionCaught(e);
        }
        if (buffer.isReadable()) {
            channel.pipeline().fireChannelRead(buffer).fireChannelReadComplete();
            return true;
        }
        buffer.release();
        channel.close();
        return false;
    }
}
