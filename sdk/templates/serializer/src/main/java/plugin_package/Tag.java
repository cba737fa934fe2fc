package plugin_package;

/** The first byte of each value. Numbers are big-endian, and lengths and counts take four bytes. */
final class Tag {
    static final byte NULL = 'N';
    static final byte TRUE = 'T';
    static final byte FALSE = 'F';

    /** Followed by a signed 64-bit integer. */
    static final byte INTEGER = 'I';

    /** Followed by an unsigned 64-bit integer. */
    static final byte UNSIGNED = 'U';

    /** Followed by an IEEE 754 double. */
    static final byte DOUBLE = 'D';

    /** Followed by the length and the UTF-8 bytes. */
    static final byte STRING = 'S';

    /** Followed by the length and the bytes. */
    static final byte BINARY = 'B';

    /** Followed by the count and the elements. */
    static final byte LIST = 'L';

    /** Followed by the count and the entries: a string without its tag, then a value. */
    static final byte MAP = 'M';

    private Tag() {}
}
