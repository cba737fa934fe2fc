package io.patchbay.testkit;

import io.patchbay.api.serializer.Serializer;
import io.patchbay.wamp.format.ValueReader;
import io.patchbay.wamp.format.ValueWriter;

/**
 * A stub serializer without a reader or writer, for testing transports, which never decode
 * messages.
 */
public record OpaqueSerializer(String name, int rawSocketId, boolean isText) implements Serializer {
    public static final OpaqueSerializer JSON = new OpaqueSerializer("json", 1, true);
    public static final OpaqueSerializer MSGPACK = new OpaqueSerializer("msgpack", 2, false);
    public static final OpaqueSerializer CBOR = new OpaqueSerializer("cbor", 3, false);

    @Override
    public ValueReader newReader() {
        throw new UnsupportedOperationException("OpaqueSerializer cannot read messages");
    }

    @Override
    public ValueWriter newWriter() {
        throw new UnsupportedOperationException("OpaqueSerializer cannot write messages");
    }
}
