package io.patchbay.wamp.format;

import org.jspecify.annotations.Nullable;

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

    /**
     * Returns a format of the same name whose reader also accepts invalid input that common clients
     * send, or {@code null} if there is none. A codec falls back to it for a malformed message.
     * Being a different format, its payloads are transcoded for every receiver instead of being
     * forwarded.
     */
    default @Nullable Format lenientVariant() {
        return null;
    }
}
