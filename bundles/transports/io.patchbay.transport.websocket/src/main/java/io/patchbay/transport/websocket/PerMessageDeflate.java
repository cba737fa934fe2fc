package io.patchbay.transport.websocket;

import io.patchbay.net.LargeMessageLimiter;
import io.patchbay.spi.transport.SharedMessage;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.zip.DataFormatException;

/**
 * The negotiated permessage-deflate state of a connection. Confined to the event loop.
 *
 * @param thresholdBytes the minimum size of a message to compress
 * @param contextTakeover whether the connection owns the deflater and inflater and preserves their
 *     context between messages
 */
record PerMessageDeflate(
        MessageDeflater deflater,
        MessageInflater inflater,
        LargeMessageLimiter limiter,
        int thresholdBytes,
        boolean contextTakeover)
        implements AutoCloseable {

    /** The native zlib state of a connection with context takeover. */
    static final int CONTEXT_BYTES = 300 * 1024;

    /** Returns the most memory that the connection holds between messages. */
    long retainedBytes() {
        return contextTakeover
                ? CONTEXT_BYTES
                        + MessageDeflater.MAX_RETAINED_BYTES
                        + MessageInflater.MAX_RETAINED_BYTES
                : 0;
    }

    /**
     * Compresses a message given as a head and a tail.
     *
     * @return the compressed length, or -1 to send the message uncompressed
     */
    int deflate(byte[] head, int headLength, byte[] tail, int tailOffset, int tailLength) {
        int length = headLength + tailLength;
        boolean isLarge = length > LargeMessageLimiter.SMALL_MESSAGE_BYTES;
        // Compression is optional, so a large message does not wait for its turn.
        if (length < thresholdBytes || (isLarge && !limiter.tryAcquire(length))) {
            return -1;
        }
        int deflated;
        try {
            deflated = deflater.deflate(head, headLength, tail, tailOffset, tailLength);
        } finally {
            if (isLarge) {
                limiter.release(length);
            }
        }
        if (contextTakeover) {
            // Later messages may refer to this one, so it must be sent compressed even if it grew.
            return deflated;
        }
        deflater.reset();
        return deflated < length ? deflated : -1;
    }

    /**
     * Returns the compressed form of a shared message, or null to send it uncompressed. It refers
     * to no earlier message, so it suits all connections.
     *
     * @param variant the name of the form that {@code plain} has
     */
    byte @Nullable [] deflateShared(SharedMessage message, String variant, byte[] plain) {
        if (plain.length < thresholdBytes) {
            return null;
        }
        // The message shifts the peer's window, so later ones must not refer to earlier ones.
        deflater.reset();
        byte[] deflated = message.variant(variant + " deflated", () -> deflateOrEmpty(plain));
        return deflated.length == 0 ? null : deflated;
    }

    private byte[] deflateOrEmpty(byte[] plain) {
        int length = deflate(plain, plain.length, plain, 0, 0);
        deflater.reset();
        byte[] deflated =
                Arrays.copyOf(deflater.output(), length > 0 && length < plain.length ? length : 0);
        deflater.releaseLargeBuffer();
        return deflated;
    }

    byte[] deflated() {
        return deflater.output();
    }

    /** Decompresses a message and returns its length, or {@link MessageInflater#TOO_BIG}. */
    int inflate(byte[] data, int offset, int length, int limit) throws DataFormatException {
        try {
            return inflater.inflate(data, offset, length, limit);
        } finally {
            if (!contextTakeover) {
                inflater.reset();
            }
        }
    }

    byte[] inflated() {
        return inflater.output();
    }

    /** Releases the deflater and inflater unless they are shared. */
    @Override
    public void close() {
        if (contextTakeover) {
            deflater.close();
            inflater.close();
        }
    }
}
