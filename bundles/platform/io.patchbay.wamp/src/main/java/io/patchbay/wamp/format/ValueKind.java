package io.patchbay.wamp.format;

/** The type of a value in a document. */
public enum ValueKind {
    NULL,
    BOOLEAN,
    /** An integer that fits in a {@code long}. */
    INTEGER,
    /** An integer that may not fit in a {@code long}. */
    BIG_INTEGER,
    DECIMAL,
    STRING,
    BINARY,
    LIST,
    MAP
}
