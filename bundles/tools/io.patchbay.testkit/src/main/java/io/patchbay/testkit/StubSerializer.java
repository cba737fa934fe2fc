package io.patchbay.testkit;

import io.patchbay.api.serializer.Serializer;
import io.patchbay.wamp.format.ValueReader;
import io.patchbay.wamp.format.ValueWriter;

/**
 * A stub serializer without a reader or writer, for testing transports, which never decode
 * messages.
 */
public record StubSerializer(String name, int rawSocketId, boolean isText) implements Serializer {
    public static final StubSerializer JSON = new StubSerializer("json", 1, true);
    public static final StubSerializer MSGPACK = new StubSerializer("msgpack", 2, false);
    public static final StubSerializer CBOR = new StubSerializer("cbor", 3, false);

    @Override
    public ValueReader newReader() {
        throw new UnsupportedOperationException("StubSerializer cannot read messages");
    }

    @Override
    public ValueWriter newWriter() {
        throw new UnsupportedOperationException("StubSerializer cannot write messages");
    }
}
