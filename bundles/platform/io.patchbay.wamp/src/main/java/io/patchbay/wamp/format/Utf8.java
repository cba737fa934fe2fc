package io.patchbay.wamp.format;

/**
 * Validates UTF-8 according to RFC 3629, rejecting overlong forms, surrogates and code points above
 * U+10FFFF. ASCII is scanned a word at a time.
 */
public final class Utf8 {
    private static final long HIGH_BITS = 0x8080_8080_8080_8080L;

    private Utf8() {}

    /** Throws {@link MalformedDocumentException} if the range [from, to) is invalid. */
    public static void validate(byte[] data, int from, int to) {
        int invalid = firstInvalid(data, from, to);
        if (invalid >= 0) {
            throw new MalformedDocumentException("invalid UTF-8", invalid);
        }
    }

    /**
     * Returns the index of the first invalid sequence in [from, to), or -1 if the range is valid.
     */
    public static int firstInvalid(byte[] data, int from, int to) {
        int i = firstNonAscii(data, from, to);
        while (i < to) {
            int next = sequenceEnd(data, i, to);
            if (next < 0) {
                return i;
            }
            i = next < to && data[next] >= 0 ? firstNonAscii(data, next, to) : next;
        }
        return -1;
    }

    /**
     * Returns the index of the first non-ASCII byte in [from, to), or {@code to} if there is none.
     */
    static int firstNonAscii(byte[] data, int from, int to) {
        int i = from;
        while (i <= to - 32 && (orFourWords(data, i) & HIGH_BITS) == 0) {
            i += 32;
        }
        for (; i <= to - 8; i += 8) {
            long high = ByteArrayAccess.word(data, i) & HIGH_BITS;
            if (high != 0) {
                return i + (Long.numberOfTrailingZeros(high) >>> 3);
            }
        }
        while (i < to && data[i] >= 0) {
            i++;
        }
        return i;
    }

    private static long orFourWords(byte[] data, int i) {
        return ByteArrayAccess.word(data, i)
                | ByteArrayAccess.word(data, i + 8)
                | ByteArrayAccess.word(data, i + 16)
                | ByteArrayAccess.word(data, i + 24);
    }

    /**
     * Returns the index after the multi-byte sequence that starts at {@code i}, or -1 if it is
     * invalid.
     */
    public static int sequenceEnd(byte[] data, int i, int to) {
        return to - i >= Integer.BYTES
                ? sequenceEnd(ByteArrayAccess.getInt(data, i), i)
                : sequenceEnd(lastBytes(data, i, to), i);
    }

    /**
     * Packs the last one to three bytes into an int, padded with zeros, which are never
     * continuation bytes.
     */
    private static int lastBytes(byte[] data, int i, int to) {
        int packed = 0;
        for (int k = 0; k < Integer.BYTES; k++) {
            packed = packed << Byte.SIZE | (i + k < to ? data[i + k] & 0xff : 0);
        }
        return packed;
    }

    /**
     * Returns the index after the sequence, or -1 if it is invalid, given the four bytes at {@code
     * i}.
     */
    private static int sequenceEnd(int packed, int i) {
        if ((packed & 0xf0c0_c000) == 0xe080_8000) {
            int firstBits = packed & 0x0f20_0000;
            boolean isOverlong = firstBits == 0;
            boolean isSurrogate = firstBits == 0x0d20_0000;
            return isOverlong || isSurrogate ? -1 : i + 3;
        }
        if ((packed & 0xe0c0_0000) == 0xc080_0000) {
            boolean isOverlong = (packed & 0x1e00_0000) == 0;
            return isOverlong ? -1 : i + 2;
        }
        if ((packed & 0xf8c0_c0c0) == 0xf080_8080) {
            int plane = (packed >>> 22 & 0x1c) | (packed >>> 20 & 0x03);
            return plane >= 1 && plane <= 16 ? i + 4 : -1;
        }
        return -1;
    }
}
