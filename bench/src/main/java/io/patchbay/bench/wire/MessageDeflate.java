package io.patchbay.bench.wire;

import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;

/**
 * The client side of permessage-deflate (RFC 7692). Each outbound message is compressed on its own,
 * so that the connections of a thread can share one compressor. Not thread-safe.
 */
final class MessageDeflate {
    /** The end of a sync flush, which is not transmitted. */
    private static final byte[] TAIL = {0, 0, -1, -1};

    private static final int CHUNK_BYTES = 4096;
    private static final ThreadLocal<Deflater> DEFLATER =
            ThreadLocal.withInitial(() -> new Deflater(Deflater.BEST_SPEED, true));

    private final Inflater inflater = new Inflater(true);

    static ByteArrayBuilder compress(byte[] data, int from, int length) {
        Deflater deflater = DEFLATER.get();
        deflater.reset();
        deflater.setInput(data, from, length);
        var out = new ByteArrayBuilder(CHUNK_BYTES);
        int count;
        do {
            out.reserve(CHUNK_BYTES);
            count = deflater.deflate(out.array(), out.size(), CHUNK_BYTES, Deflater.SYNC_FLUSH);
            out.setSize(out.size() + count);
        } while (count == CHUNK_BYTES);
        out.setSize(out.size() - TAIL.length);
        return out;
    }

    /** Decompresses a complete message, appending the omitted tail to {@code message} first. */
    ByteArrayBuilder decompress(ByteArrayBuilder message) {
        message.put(TAIL);
        inflater.setInput(message.array(), 0, message.size());
        var out = new ByteArrayBuilder(CHUNK_BYTES);
        try {
            int count;
            do {
                out.reserve(CHUNK_BYTES);
                count = inflater.inflate(out.array(), out.size(), CHUNK_BYTES);
                out.setSize(out.size() + count);
            } while (count > 0);
        } catch (DataFormatException e) {
            throw new WireProtocolException("invalid compressed message: " + e.getMessage());
        }
        return out;
    }
}
