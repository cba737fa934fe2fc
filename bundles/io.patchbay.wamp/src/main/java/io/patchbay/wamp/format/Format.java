package io.patchbay.wamp.format;

/**
 * A serialization format. Implementations are immutable and thread-safe, and are compared by
 * identity.
 */
public interface Format {
    /** Returns the WAMP name of the format, for example {@code msgpack}. */
    String name();

    /** Creates a reader, which is not thread-safe. */
    ValueReader newReader();

    /** Creates a writer, which is not thread-safe. */
    ValueWriter newWriter();
}
