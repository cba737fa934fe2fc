package io.patchbay.bench.micro;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;

import org.msgpack.core.MessageBufferPacker;
import org.msgpack.core.MessagePack;
import org.msgpack.core.MessageUnpacker;
import org.msgpack.value.Value;

import java.io.IOException;
import java.util.List;

/** A third-party serialization library that fully decodes messages, used as a baseline. */
interface BaselineCodec {
    /** Decodes a message into the library's object model. */
    Object decode(byte[] message) throws IOException;

    /** Encodes a value returned by {@link #decode}. */
    byte[] encode(Object message) throws IOException;

    static BaselineCodec json() {
        return new Jackson(new ObjectMapper());
    }

    static BaselineCodec cbor() {
        return new Jackson(new ObjectMapper(new CBORFactory()));
    }

    static BaselineCodec msgpack() {
        return new MsgpackCore();
    }

    /** Jackson's data binding to lists and maps. */
    record Jackson(ObjectMapper mapper) implements BaselineCodec {
        @Override
        public Object decode(byte[] message) throws IOException {
            return mapper.readValue(message, List.class);
        }

        @Override
        public byte[] encode(Object message) throws IOException {
            return mapper.writeValueAsBytes(message);
        }
    }

    /** The value model of msgpack-core. */
    record MsgpackCore() implements BaselineCodec {
        @Override
        public Object decode(byte[] message) throws IOException {
            try (MessageUnpacker unpacker = MessagePack.newDefaultUnpacker(message)) {
                return unpacker.unpackValue();
            }
        }

        @Override
        public byte[] encode(Object message) throws IOException {
            try (MessageBufferPacker packer = MessagePack.newDefaultBufferPacker()) {
                packer.packValue((Value) message);
                return packer.toByteArray();
            }
        }
    }
}
