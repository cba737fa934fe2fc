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
    /** The JDK keeps a direct buffer for each thread that is as large as its largest read. */
    private static final int MAX_READ_BYTES = 64 << 10;

    private final ResponseLimit limit = ResponseLimit.current();
    private final String source;
    private final ByteBuffer prefix = ByteBuffer.allocate(Integer.BYTES);
    private final boolean isAuthenticating;
    private @Nullable ByteBuffer body;
    private int reservedBytes;

    /** Creates a receive for SASL. It reserves nothing, because the client does not close it. */
    public NetworkReceive(String source) {
        this.source = source;
        this.isAuthenticating = true;
    }

    /** Ignores the size and the pool, for which clients always pass "unlimited" and "none". */
    public NetworkReceive(int maxSize, String source, MemoryPool pool) {
        this.source = source;
        this.isAuthenticating = false;
    }

    @Override
    public long readFrom(ScatteringByteChannel channel) throws IOException {
        long count = read(channel, prefix);
        if (prefix.hasRemaining()) {
            return count;
        }
        if (body == null) {
            if (!admit()) {
                return count; // the data waits in the socket
            }
            body = ByteBuffer.allocate(length());
        }
        do {
            body.limit(body.position() + Math.min(MAX_READ_BYTES, length() - body.position()));
            count += read(channel, body);
        } while (!body.hasRemaining() && body.position() < length());
        body.limit(length());
        if (complete()) {
            release();
        }
        return count;
    }

    private boolean admit() throws IOException {
        if (isAuthenticating) {
            limit.checkAuthentication(length());
            return true;
        }
        boolean isAdmitted = limit.tryReserve(length());
        reservedBytes = isAdmitted ? length() : 0;
        return isAdmitted;
    }

    private void release() {
        limit.release(reservedBytes);
        reservedBytes = 0;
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

    /** Returns the response without its prefix, or {@code null} before it is admitted. */
    public @Nullable ByteBuffer payload() {
        return body;
    }

    /** Returns the size of a complete response, including its prefix. */
    public int size() {
        return Integer.BYTES + length();
    }

    @Override
    public void close() {
        release();
        body = null;
    }
}
