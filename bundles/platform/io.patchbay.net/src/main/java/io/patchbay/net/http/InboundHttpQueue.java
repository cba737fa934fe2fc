package io.patchbay.net.http;

import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpObject;
import io.netty.util.ReferenceCountUtil;
import io.patchbay.net.ChannelMemoryAccount;

import java.util.ArrayDeque;
import java.util.Queue;

/**
 * A queue of inbound HTTP objects that applies back-pressure. Auto-read is off while objects are
 * queued, and on otherwise so that a disconnect is detected. Confined to the event loop.
 */
public final class InboundHttpQueue {
    /** The consumer of the queued objects. */
    public interface Handler {
        boolean canHandle(HttpObject next);

        /** Handles an object, which is released afterwards and must not be retained. */
        void handle(HttpObject part);
    }

    private Queue<HttpObject> queue = new ArrayDeque<>();
    private final Channel channel;
    private final Handler handler;
    private boolean isDraining;
    private boolean isReadByOwner;
    private long chargedBytes;

    public InboundHttpQueue(Channel channel, Handler handler) {
        this.channel = channel;
        this.handler = handler;
    }

    public void add(HttpObject part) {
        queue.add(part);
        drain();
        if (!queue.isEmpty()) {
            long bytes = HttpSizes.sizeOf(part);
            chargedBytes += bytes;
            ChannelMemoryAccount.of(channel).adjust(bytes);
        }
    }

    public boolean isEmpty() {
        return queue.isEmpty();
    }

    /** Delivers queued objects for as long as the handler accepts them. */
    public void drain() {
        if (isDraining) {
            return;
        }
        isDraining = true;
        while (!queue.isEmpty() && handler.canHandle(queue.element())) {
            HttpObject part = queue.remove();
            try {
                handler.handle(part);
            } finally {
                ReferenceCountUtil.release(part);
            }
        }
        isDraining = false;
        releaseIfEmpty();
        setAutoRead(queue.isEmpty());
    }

    /** Releases all queued objects without delivering them. Does not stop further reads. */
    public void clear() {
        while (!queue.isEmpty()) {
            ReferenceCountUtil.release(queue.remove());
        }
        releaseIfEmpty();
    }

    private void releaseIfEmpty() {
        if (chargedBytes > 0 && queue.isEmpty()) {
            ChannelMemoryAccount.of(channel).adjust(-chargedBytes);
            chargedBytes = 0;
            queue = new ArrayDeque<>(); // a deque never shrinks
        }
    }

    /** Leaves auto-read off from now on, because the owner reads the rest of the input itself. */
    public void keepPaused() {
        isReadByOwner = true;
    }

    public void setAutoRead(boolean enabled) {
        if (!isReadByOwner && channel.isOpen() && channel.config().isAutoRead() != enabled) {
            channel.config().setAutoRead(enabled);
        }
    }
}
