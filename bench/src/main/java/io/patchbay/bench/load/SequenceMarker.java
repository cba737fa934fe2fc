package io.patchbay.bench.load;

import io.patchbay.bench.wire.MessageCursor;

import java.nio.charset.StandardCharsets;

/**
 * A sequence number embedded in a string payload so that a receiver can find it without decoding
 * the message. It consists of seven {@code @} characters, which cannot occur in a binary-encoded
 * ID, and eight hex digits.
 */
final class SequenceMarker {
    static final int BYTES = 15;
    static final int DIGITS = 8;

    private static final String PREFIX = "@@@@@@@";
    private static final byte[] PREFIX_BYTES = PREFIX.getBytes(StandardCharsets.US_ASCII);
    private static final byte[] HEX = "0123456789abcdef".getBytes(StandardCharsets.US_ASCII);

    private final byte[] encoded;
    private final int digitsOffset;

    /**
     * @param encoded serialized data containing a {@link #text} payload; modified in place
     */
    SequenceMarker(byte[] encoded) {
        this.encoded = encoded;
        digitsOffset =
                new MessageCursor().wrap(encoded, 0, encoded.length).indexAfter(PREFIX_BYTES);
    }

    /**
     * Returns a string that starts with a marker and has the given length, but at least {@link
     * #BYTES}.
     */
    static String text(int bytes) {
        return PREFIX + "0".repeat(DIGITS) + PayloadGenerator.text(Math.max(0, bytes - BYTES));
    }

    void write(long sequence) {
        writeDigits(sequence, encoded, digitsOffset);
    }

    /** Writes the {@link #DIGITS} hex digits of a sequence number at {@code offset}. */
    static void writeDigits(long sequence, byte[] target, int offset) {
        for (int i = 0; i < DIGITS; i++) {
            int shift = 4 * (DIGITS - 1 - i);
            target[offset + i] = HEX[(int) (sequence >>> shift) & 0xf];
        }
    }

    /** Returns the sequence number in a message, or -1 if there is none. */
    static long read(MessageCursor message) {
        int offset = message.indexAfter(PREFIX_BYTES);
        if (offset < 0 || offset + DIGITS > message.end()) {
            return -1;
        }
        byte[] data = message.array();
        long value = 0;
        for (int i = offset; i < offset + DIGITS; i++) {
            value = value << 4 | digit(data[i]);
        }
        return value;
    }

    private static int digit(byte character) {
        return character <= '9' ? character - '0' : character - 'a' + 10;
    }
}
