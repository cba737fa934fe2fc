package io.patchbay.http.stream;

import io.netty.buffer.ByteBuf;

import java.util.Arrays;

/** Aggregates a request body in an array that grows as data arrives. Confined to the event loop. */
public final class RequestBodyAggregator {
    private static final byte[] EMPTY = {};

    private final RequestBodyBudget budget;
    private final RequestMemoryAccount memory;
    private final long maxCapacity;
    private boolean trusted;
    private byte[] bytes = EMPTY;
    private int length;
    private int reserved;
    private boolean isAllocatedAtOnce;

    public RequestBodyAggregator(
            RequestBodyBudget budget, RequestMemoryAccount memory, long contentLength) {
        this.memory = memory;
        this.maxCapacity = contentLength > 0 ? contentLength : Integer.MAX_VALUE;
        this.budget = budget;
    }

    public int length() {
        return length;
    }

    /**
     * Allocates the declared length with the next chunk, which avoids copies. Only for an upload
     * that its handler has accepted, because a client could otherwise claim memory without sending.
     */
    public void allocateAtOnce() {
        isAllocatedAtOnce = maxCapacity < Integer.MAX_VALUE;
    }

    /** Appends a chunk. Returns false if the listener's memory budget is exhausted. */
    public boolean append(ByteBuf content) {
        int chunkLength = content.readableBytes();
        if (chunkLength == 0) {
            return true;
        }
        if (length + chunkLength > bytes.length && !grow(length + chunkLength)) {
            return false;
        }
        content.readBytes(bytes, length, chunkLength);
        length += chunkLength;
        return true;
    }

    /**
     * Removes and returns the body. It counts against the budget until {@link #release} is called.
     */
    public byte[] take() {
        byte[] body = length == bytes.length ? bytes : Arrays.copyOf(bytes, length);
        bytes = EMPTY;
        length = 0;
        return body;
    }

    public void release() {
        budget.release(reserved, trusted);
        reserved = 0;
        bytes = EMPTY;
        length = 0;
    }

    private boolean grow(int needed) {
        if (isAllocatedAtOnce) {
            return reserve(Math.max(needed, (int) maxCapacity));
        }
        return reserve(Math.max(needed, (int) Math.min(2L * bytes.length, maxCapacity)))
                || reserve(needed);
    }

    private boolean reserve(int capacity) {
        if (reserved == 0) {
            trusted = memory.isTrusted();
        }
        if (!budget.tryReserve(reserved, capacity, trusted)) {
            return false;
        }
        // Other bodies are charged twice, because growing and decoding both copy them.
        if (!memory.reserve((isAllocatedAtOnce ? 1L : 2L) * (capacity - reserved))) {
            budget.release(capacity - reserved, trusted);
            return false;
        }
        reserved = capacity;
        bytes = Arrays.copyOf(bytes, capacity);
        return true;
    }
}
