package io.patchbay.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;

/**
 * Counts the bytes that leave a channel's outbound buffer, including partial writes, without a
 * listener per write. Must be sampled before and after each write. Event loop only.
 */
final class WriteProgressCounter {
    private long unwritten;
    private long written;

    /** Returns the bytes written so far, including TLS and Netty's per-buffer overhead. */
    long sample(Channel channel) {
        ChannelOutboundBuffer outbound = channel.unsafe().outboundBuffer();
        if (outbound != null) {
            long now = outbound.totalPendingWriteBytes() - outbound.currentProgress();
            written += Math.max(0, unwritten - now);
            unwritten = now;
        }
        return written;
    }

    /** Returns the bytes that were still queued at the last sample. */
    long unwritten() {
        return unwritten;
    }
}
