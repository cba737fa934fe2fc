package io.patchbay.http;

import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpObject;
import io.netty.util.ReferenceCountUtil;
import io.patchbay.transport.netty.ChannelMemory;

import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Parts of messages that wait for their turn. While some do, nothing more is read from the peer;
 * while none does, a peer that leaves is noticed. On the loop.
 */
final class Inbox {
    /** Whose turn it is. */
    interface Owner {
        boolean takes(HttpObject next);

        /** It may not keep the part. */
        void take(HttpObject part);
    }

    private Queue<HttpObject> waiting = new ArrayDeque<>();
    private final Channel channel;
    private final Owner owner;
    private boolean isTaking;
    private long chargedBytes;

    Inbox(Channel channel, Owner owner) {
        this.channel = channel;
        this.owner = owner;
    }

    void add(HttpObject part) {
        waiting.add(part);
        proceed();
        if (!waiting.isEmpty()) {
            long bytes = RequestMemory.sizeOf(part);
            chargedBytes += bytes;
            ChannelMemory.of(channel).adjust(bytes);
        }
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    /** Hands on what the owner takes now. */
    void proceed() {
        if (isTaking) {
            return;
        }
        isTaking = true;
        while (!waiting.isEmpty() && owner.takes(waiting.element())) {
            HttpObject part = waiting.remove();
            try {
                owner.take(part);
            } finally {
                ReferenceCountUtil.release(part);
            }
        }
        isTaking = false;
        releaseIfEmpty();
        read(waiting.isEmpty());
    }

    /** Nobody will take what waits; more may be read, to be dropped as well. */
    void drop() {
        while (!waiting.isEmpty()) {
            ReferenceCountUtil.release(waiting.remove());
        }
        releaseIfEmpty();
    }

    private void releaseIfEmpty() {
        if (chargedBytes > 0 && waiting.isEmpty()) {
            ChannelMemory.of(channel).adjust(-chargedBytes);
            chargedBytes = 0;
            waiting = new ArrayDeque<>(); // a deque never shrinks
        }
    }

    void read(boolean on) {
        if (channel.isOpen() && channel.config().isAutoRead() != on) {
            channel.config().setAutoRead(on);
        }
    }
}
