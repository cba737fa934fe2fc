package io.patchbay.cluster.channel;

/**
 * The sending side of a channel: a go-back-N sliding window over a {@link ReplayBuffer}. Offsets
 * count bytes from the start of the stream. Confined to the channel's event loop.
 */
final class OutboundStream {
    /** Sends one segment. */
    interface Transmitter {
        void transmit(long offset, byte[] chunk, int index, int length);
    }

    final ReplayBuffer buffer = new ReplayBuffer();
    private long acknowledged;
    private long next;

    /** Bytes before this offset were transmitted once, or were written during an outage. */
    private long pendingFrom;

    long acknowledged() {
        return acknowledged;
    }

    /** Returns the offset of the next byte to transmit. */
    long next() {
        return next;
    }

    boolean isFullyAcknowledged() {
        return acknowledged == buffer.end();
    }

    /** Returns the number of bytes that wait for the window, which cause back-pressure. */
    long pendingBytes() {
        return buffer.end() - pendingFrom;
    }

    /** Excludes the bytes written so far from {@link #pendingBytes}. */
    void clearPending() {
        pendingFrom = buffer.end();
    }

    /** Transmits as many bytes as the window allows. */
    void transmit(int windowBytes, Transmitter transmitter) {
        long limit = Math.min(buffer.end(), acknowledged + windowBytes);
        while (next < limit) {
            int index = buffer.indexAt(next);
            int length = (int) Math.min(limit - next, ReplayBuffer.CHUNK_BYTES - index);
            transmitter.transmit(next, buffer.chunkAt(next), index, length);
            next += length;
        }
        pendingFrom = Math.max(pendingFrom, next);
    }

    /** Applies a cumulative acknowledgement and returns whether it was new. */
    boolean acknowledge(long offset) {
        if (offset <= acknowledged || offset > pendingFrom) {
            return false;
        }
        acknowledged = offset;
        next = Math.max(next, offset);
        buffer.release(offset);
        return true;
    }

    /** Transmits again from the offset, or from the first unacknowledged byte if that is later. */
    void rewind(long offset) {
        next = Math.clamp(offset, acknowledged, next);
    }
}
