package io.patchbay.serializer.msgpack;

import io.patchbay.wamp.format.Format;
import io.patchbay.wamp.format.ValueReader;
import io.patchbay.wamp.format.ValueWriter;

/**
 * MessagePack that may have an empty string after the document, which Connectanum 2 appends to
 * messages without arguments.
 */
final class LenientMsgPack implements Format {
    static final Format INSTANCE = new LenientMsgPack();

    private LenientMsgPack() {}

    @Override
    public String name() {
        return MsgPackSerializer.NAME;
    }

    @Override
    public ValueReader newReader() {
        return new MsgPackReader(true);
    }

    @Override
    public ValueWriter newWriter() {
        return new MsgPackWriter();
    }
}
