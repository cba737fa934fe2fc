package io.patchbay.bench.wire;

import java.util.List;

/** The WAMP serializers, with their RawSocket IDs and WebSocket subprotocols. */
public enum Format {
    JSON(1, "wamp.2.json", new JsonSyntax()),
    MSGPACK(2, "wamp.2.msgpack", new MsgpackSyntax()),
    CBOR(3, "wamp.2.cbor", new CborSyntax());

    private final int rawSocketId;
    private final String subprotocol;

    @SuppressWarnings("ImmutableEnumChecker") // every Syntax is stateless
    private final Syntax syntax;

    Format(int rawSocketId, String subprotocol, Syntax syntax) {
        this.rawSocketId = rawSocketId;
        this.subprotocol = subprotocol;
        this.syntax = syntax;
    }

    int rawSocketId() {
        return rawSocketId;
    }

    String subprotocol() {
        return subprotocol;
    }

    boolean isText() {
        return this == JSON;
    }

    public Syntax syntax() {
        return syntax;
    }

    /** Encodes a complete message. */
    public byte[] encode(Object... elements) {
        ByteArrayBuilder out = new ByteArrayBuilder();
        syntax.writeValue(out, List.of(elements));
        return out.toArray();
    }
}
