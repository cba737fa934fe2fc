package io.patchbay.serializer.flatbuffers;

import io.patchbay.api.serializer.Serializer;
import io.patchbay.wamp.codec.CodecCache;
import io.patchbay.wamp.codec.MessageCodec;
import io.patchbay.wamp.format.ValueReader;
import io.patchbay.wamp.format.ValueWriter;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * The FlatBuffers serializer, which encodes messages as tables. Application payloads are CBOR, so
 * it is available only while the CBOR serializer is.
 */
@Component(immediate = true, property = "wamp.serializer=" + FlatBuffersSerializer.NAME)
public final class FlatBuffersSerializer implements Serializer {
    static final String NAME = "flatbuffers";

    private final Serializer cbor;

    @Activate
    public FlatBuffersSerializer(@Reference(target = "(wamp.serializer=cbor)") Serializer cbor) {
        this.cbor = cbor;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public int rawSocketId() {
        return 5;
    }

    @Override
    public boolean isText() {
        return false;
    }

    @Override
    public MessageCodec codec(CodecCache codecs) {
        return new TableCodec(this, cbor, codecs);
    }

    @Override
    public ValueReader newReader() {
        return cbor.newReader();
    }

    @Override
    public ValueWriter newWriter() {
        return cbor.newWriter();
    }
}
