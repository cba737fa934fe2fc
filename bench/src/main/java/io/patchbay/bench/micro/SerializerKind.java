package io.patchbay.bench.micro;

import io.patchbay.api.serializer.Serializer;
import io.patchbay.bench.wire.Format;
import io.patchbay.serializer.cbor.CborSerializer;
import io.patchbay.serializer.json.JsonSerializer;
import io.patchbay.serializer.msgpack.MsgPackSerializer;

/** A serialization format with its router, client and baseline implementations. */
public enum SerializerKind {
    JSON(Format.JSON),
    MSGPACK(Format.MSGPACK),
    CBOR(Format.CBOR);

    private final Format format;

    SerializerKind(Format format) {
        this.format = format;
    }

    /** Returns the client-side implementation. */
    Format format() {
        return format;
    }

    /** Creates the router's serializer. */
    Serializer serializer() {
        return switch (this) {
            case JSON -> new JsonSerializer();
            case MSGPACK -> new MsgPackSerializer();
            case CBOR -> new CborSerializer();
        };
    }

    BaselineCodec baselineCodec() {
        return switch (this) {
            case JSON -> BaselineCodec.json();
            case MSGPACK -> BaselineCodec.msgpack();
            case CBOR -> BaselineCodec.cbor();
        };
    }
}
