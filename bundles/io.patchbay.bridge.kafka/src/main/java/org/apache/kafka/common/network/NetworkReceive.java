package org.apache.kafka.common.network;

import io.patchbay.bridge.kafka.ResponseLimit;

import org.apache.kafka.common.memory.MemoryPool;
import org.jspecify.annotations.Nullable;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ScatteringByteChannel;

/**
 * Reads one length-prefixed response within a {@link ResponseLimit}. Not thread-safe.
 *
 * <p>The client's own class of this name allocates whatever length the peer sends (KAFKA-4090), and
 * has neither a setting nor an extension point. Every client reads through this class, also during
 * SASL. It has only the members that clients use.
 */
public final class NetworkReceive implements Receive {
    /** The buffer grows with the data, so that many connections cannot each claim the limit. */
    private static final int INITIAL_BYTES = 256 * 1024;

    private static final int GROWTH_FACTOR = 4;

    private final String source;
    private final ByteBuffer prefix = ByteBuffer.allocate(Integer.BYTES);
    private @Nullable ByteBuffer body;

    public NetworkReceive(String source) {
        this.source = source;
    }

    /** Ignores the size and the pool, for which clients always pass "unlimited" and "none". */
    public NetworkReceive(int maxSize, String source, MemoryPool pool) {
        this(source);
    }

    @Override
    public long readFrom(ScatteringByteChannel channel) throws IOException {
        long count = read(channel, prefix);
        if (prefix.hasRemaining()) {
            return count;
        }
        if (body == null) {
            ResponseLimit.current().check(length());
            body = ByteBuffer.allocate(Math.min(length(), INITIAL_BYTES));
        }
        count += read(channel, body);
        while (!body.hasRemaining() && body.capacity() < length()) {
            int capacity = (int) Math.min(length(), (long) GROWTH_FACTOR * body.capacity());
            body = ByteBuffer.allocate(capacity).put(body.flip());
            count += read(channel, body);
        }
        return count;
    }

    private static int read(ScatteringByteChannel channel, ByteBuffer target) throws IOException {
        int count = target.hasRemaining() ? channel.read(target) : 0;
        if (count < 0) {
            throw new EOFException();
        }
        return count;
    }

    private int length() {
        return prefix.getInt(0);
    }

    @Override
    public String source() {
        return source;
    }

    @Override
    public boolean complete() {
        return body != null && !body.hasRemaining();
    }

    @Override
    public boolean requiredMemoryAmountKnown() {
        return body != null;
    }

    @Override
    public boolean memoryAllocated() {
        return body != null;
    }

    /** Returns the response without its prefix, or {@code null} while the prefix is incomplete. */
    public @Nullable ByteBuffer payload() {
        return body;
    }

    /** Returns the size of a complete response, including its prefix. */
    public int size() {
        return Integer.BYTES + length();
    }

    @Override
    public void close() {
        body = null;
    }
}
