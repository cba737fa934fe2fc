package io.patchbay.serializer.cbor;

import static io.patchbay.wamp.format.MalformedDocumentException.truncated;

import io.patchbay.wamp.format.ByteArrayAccess;
import io.patchbay.wamp.format.MalformedDocumentException;

/**
 * Decodes the head of a CBOR data item (RFC 8949, section 3): three bits of major type and five
 * bits of additional information, which hold the argument or its length.
 */
final class Cbor {
    static final int UNSIGNED = 0;
    static final int NEGATIVE = 1;
    static final int BINARY = 2;
    static final int TEXT = 3;
    static final int LIST = 4;
    static final int MAP = 5;
    static final int TAG = 6;
    static final int SIMPLE = 7;

    static final int ONE_BYTE = 24;
    static final int TWO_BYTES = 25;
    static final int FOUR_BYTES = 26;
    static final int EIGHT_BYTES = 27;
    static final int INDEFINITE = 31;

    static final int FALSE = 0xf4;
    static final int TRUE = 0xf5;
    static final int NULL = 0xf6;
    static final int UNDEFINED = 0xf7;
    static final int FLOAT16 = 0xf9;
    static final int FLOAT32 = 0xfa;
    static final int FLOAT64 = 0xfb;
    static final int BREAK = 0xff;

    static final int POSITIVE_BIGNUM = 2;
    static final int NEGATIVE_BIGNUM = 3;
    static final int DECIMAL_FRACTION = 4;
    static final int UUID = 37;

    /** The tag with which JavaScript libraries mark plain bytes (RFC 8746). */
    static final int UINT8_ARRAY = 64;

    private Cbor() {}

    static int initialByte(byte[] data, int at, int end) {
        if (at >= end) {
            throw truncated(at);
        }
        return data[at] & 0xff;
    }

    static int major(int first) {
        return first >>> 5;
    }

    static int info(int first) {
        return first & 0x1f;
    }

    /** Returns the index after the head that starts at the given index. */
    static int headEnd(int at, int first) {
        int info = info(first);
        return at + 1 + (info < ONE_BYTE ? 0 : 1 << (info - ONE_BYTE));
    }

    /** Returns the argument of the head at the index, as an unsigned 64-bit value. */
    static long argument(byte[] data, int at, int end, int first) {
        int info = info(first);
        if (info < ONE_BYTE) {
            return info;
        }
        if (info > EIGHT_BYTES) {
            throw new MalformedDocumentException("invalid additional information " + info, at);
        }
        if (headEnd(at, first) > end) {
            throw truncated(at);
        }
        return switch (info) {
            case ONE_BYTE -> data[at + 1] & 0xff;
            case TWO_BYTES -> ByteArrayAccess.getShort(data, at + 1) & 0xffff;
            case FOUR_BYTES -> ByteArrayAccess.getInt(data, at + 1) & 0xffff_ffffL;
            default -> ByteArrayAccess.getLong(data, at + 1);
        };
    }

    /**
     * Returns the argument of the head as an element count, and checks that the elements fit in the
     * document.
     *
     * @param minElementBytes the minimum encoded size of an element
     */
    static int size(byte[] data, int at, int end, int first, int minElementBytes) {
        long size = argument(data, at, end, first);
        if (size < 0 || size > (end - headEnd(at, first)) / minElementBytes) {
            throw truncated(at);
        }
        return (int) size;
    }

    /** Returns the index of the data item after any tags. */
    static int skipTags(byte[] data, int at, int end) {
        int next = at;
        int first = initialByte(data, next, end);
        while (major(first) == TAG) {
            argument(data, next, end, first);
            next = headEnd(next, first);
            first = initialByte(data, next, end);
        }
        return next;
    }

    /** Returns the number of the last tag before an item, or -1 if there is none. */
    static long innermostTag(byte[] data, int at, int untagged) {
        long tag = -1;
        int next = at;
        while (next < untagged) {
            int first = data[next] & 0xff;
            tag = argument(data, next, untagged, first);
            next = headEnd(next, first);
        }
        return tag;
    }
}
