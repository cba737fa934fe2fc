package io.patchbay.serializer.ubjson;

/** The UBJSON type markers, named as in the specification. */
final class Ubjson {
    static final int NULL = 'Z';
    static final int TRUE = 'T';
    static final int FALSE = 'F';
    static final int INT8 = 'i';
    static final int UINT8 = 'U';
    static final int INT16 = 'I';
    static final int INT32 = 'l';
    static final int INT64 = 'L';
    static final int FLOAT32 = 'd';
    static final int FLOAT64 = 'D';
    static final int HIGH_PRECISION = 'H';
    static final int CHAR = 'C';
    static final int STRING = 'S';
    static final int ARRAY = '[';
    static final int ARRAY_END = ']';
    static final int OBJECT = '{';
    static final int OBJECT_END = '}';
    static final int TYPE = '$';
    static final int COUNT = '#';

    /** The maximum length of a high-precision number. */
    static final int MAX_DIGITS = 1000;

    private Ubjson() {}
}
