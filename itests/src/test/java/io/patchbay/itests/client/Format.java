package io.patchbay.itests.client;

import java.util.List;
import java.util.Locale;

/**
 * The WAMP serializers of the test client. Messages are lists of plain values; integers are decoded
 * as {@code long}.
 */
public enum Format {
    JSON(1, "wamp.2.json") {
        @Override
        public byte[] write(List<?> message) {
            return Json.write(message);
        }

        @Override
        public List<Object> read(byte[] message) {
            return list(Json.read(message));
        }
    },
    MSGPACK(2, "wamp.2.msgpack") {
        @Override
        public byte[] write(List<?> message) {
            return MsgPack.write(message);
        }

        @Override
        public List<Object> read(byte[] message) {
            return list(MsgPack.read(message));
        }
    },
    CBOR(3, "wamp.2.cbor") {
        @Override
        public byte[] write(List<?> message) {
            return Cbor.write(message);
        }

        @Override
        public List<Object> read(byte[] message) {
            return list(Cbor.read(message));
        }
    };

    private final int rawSocketId;
    private final String subprotocol;

    Format(int rawSocketId, String subprotocol) {
        this.rawSocketId = rawSocketId;
        this.subprotocol = subprotocol;
    }

    public abstract byte[] write(List<?> message);

    public abstract List<Object> read(byte[] message);

    public int rawSocketId() {
        return rawSocketId;
    }

    public String subprotocol() {
        return subprotocol;
    }

    public boolean isText() {
        return this == JSON;
    }

    /** Returns the symbolic name of the router bundle that provides this serializer. */
    public String bundle() {
        return "io.patchbay.serializer." + name().toLowerCase(Locale.ROOT);
    }

    @SuppressWarnings("unchecked") // safe: every element is an Object
    private static List<Object> list(Object value) {
        return (List<Object>) value;
    }
}
