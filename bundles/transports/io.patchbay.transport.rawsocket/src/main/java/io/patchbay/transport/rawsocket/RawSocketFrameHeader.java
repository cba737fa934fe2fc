package io.patchbay.transport.rawsocket;

/**
 * Encodes and decodes the four-octet frame header: {@code RRRR XTTT} and a 24-bit length, where X
 * denotes a length of exactly 2^24. Specification: "RawSocket Transport", "Framing".
 */
final class RawSocketFrameHeader {
    static final int HEADER_BYTES = 4;

    /** The smallest message size limit that a handshake can negotiate. */
    static final int MIN_LENGTH = 1 << 9;

    static final int MAX_LENGTH = 1 << 24;

    static final int MESSAGE = 0;
    static final int PING = 1;
    static final int PONG = 2;

    private static final int LENGTH_MASK = MAX_LENGTH - 1;
    private static final int TYPE_SHIFT = 24;
    private static final int TYPE_MASK = 7;
    private static final int EXTRA_BIT = 1 << 27;
    private static final int RESERVED_MASK = 0xf << 28;

    private RawSocketFrameHeader() {}

    static int header(int type, int length) {
        int bits = length == MAX_LENGTH ? EXTRA_BIT : length;
        return type << TYPE_SHIFT | bits;
    }

    static int type(int header) {
        return header >>> TYPE_SHIFT & TYPE_MASK;
    }

    static int length(int header) {
        return (header & EXTRA_BIT) == 0 ? header & LENGTH_MASK : MAX_LENGTH;
    }

    /** Returns whether the header conforms to the specification. */
    static boolean isValid(int header) {
        boolean isLengthValid = (header & EXTRA_BIT) == 0 || (header & LENGTH_MASK) == 0;
        return (header & RESERVED_MASK) == 0 && type(header) <= PONG && isLengthValid;
    }
}
