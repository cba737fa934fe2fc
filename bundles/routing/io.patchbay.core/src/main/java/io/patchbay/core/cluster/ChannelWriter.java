package io.patchbay.core.cluster;

import io.patchbay.api.transport.Connection;
import io.patchbay.core.broker.RetainedVersion;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.remote.RouteDigest;
import io.patchbay.core.remote.RouteEntry;
import io.patchbay.core.runtime.LoopState;
import io.patchbay.support.memory.NodeMemory;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Message.WithPayload;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.codec.MessageCodec;
import io.patchbay.wamp.format.ByteArrayAccess;
import io.patchbay.wamp.format.ByteSink;
import io.patchbay.wamp.format.Format;
import io.patchbay.wamp.format.ValueWriter;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Encodes and sends frames to a peer, each of which starts with a {@link FrameType} byte. Confined
 * to the connection's event loop.
 */
final class ChannelWriter {
    /** The size of the header before a WAMP message: frame type, serializer, realm and session. */
    static final int HEADER_BYTES = 1 + Short.BYTES + Integer.BYTES + Long.BYTES;

    /** Soft size limit of a route frame, which its last entry may exceed. */
    private static final int ROUTE_FRAME_BYTES = 256 << 10;

    private final Connection connection;
    private final LoopState loopState;
    private boolean lackedMemory;
    private final SymbolTable symbols;
    private final ByteSink sink = new ByteSink();

    private Set<String> peerSerializers = Set.of();

    /** The format for payloads that are not encoded, or whose serializer the peer lacks. */
    private @Nullable Format fallbackFormat;

    ChannelWriter(Connection connection, LoopState loopState, SymbolTable symbols) {
        this.connection = connection;
        this.loopState = loopState;
        this.symbols = symbols;
    }

    /**
     * @param serializers the local serializer names, separated by spaces
     */
    void sendInit(String serializers) {
        byte[] text = serializers.getBytes(StandardCharsets.UTF_8);
        connection.send(new byte[] {FrameType.INIT}, 1, text, 0, text.length);
    }

    /**
     * Sets the negotiated serializers. Must be called before sending any WAMP message.
     *
     * @param serializers the peer's serializer names
     * @param fallback a format that both nodes support
     */
    void setPeerSerializers(Set<String> serializers, Format fallback) {
        peerSerializers = serializers;
        fallbackFormat = fallback;
    }

    /**
     * Sends a WAMP message from or to a session.
     *
     * @return {@code false} if the message exceeds the channel's size limit, or there is no memory
     *     to encode it
     */
    boolean send(Uri realm, long session, Message message) {
        return send(FrameType.MESSAGE, realm, session, message);
    }

    /** Returns whether the last message that was not sent lacked the memory for its encoding. */
    boolean lackedMemory() {
        return lackedMemory;
    }

    boolean send(int frameType, Uri realm, long session, Message message) {
        Format format = format(message);
        MessageCodec codec = loopState.codecs().of(format);
        beginFrame(frameType, format, realm, session);
        try {
            int maxBytes = connection.maxMessageBytes() - HEADER_BYTES;
            if (!codec.tryEncode(message, maxBytes, NodeMemory.SHARED.internal().encoding())) {
                lackedMemory = codec.lackedMemory();
                return false;
            }
            Payload tail = codec.tail();
            if (tail.length() == 0) {
                // The head may contain a large transcoded payload, which the sink would retain.
                connection.send(sink.array(), sink.length(), codec.head(), 0, codec.headLength());
            } else {
                sink.put(codec.head(), 0, codec.headLength());
                connection.send(
                        sink.array(), sink.length(), tail.bytes(), tail.offset(), tail.length());
            }
            return true;
        } finally {
            codec.release();
        }
    }

    /** Returns the realm of an EVENT frame that this writer has sent. */
    String realmOf(byte[] frame) {
        return symbols.outboundName(ByteArrayAccess.getInt(frame, 1 + Short.BYTES));
    }

    /** Sends the session details of a local caller. */
    void sendCallerOpen(Uri realm, long session, Dict details) {
        Format format = Objects.requireNonNull(fallbackFormat);
        ValueWriter body = format.newWriter();
        body.reset();
        body.write(details.asMap());
        beginFrame(FrameType.CALLER_OPEN, format, realm, session);
        connection.send(sink.array(), sink.length(), body.buffer(), 0, body.length());
    }

    private Format format(Message message) {
        Format format = message instanceof WithPayload carrier ? carrier.payload().format() : null;
        return format != null && peerSerializers.contains(format.name())
                ? format
                : Objects.requireNonNull(fallbackFormat);
    }

    private int symbolId(String name) {
        int id = symbols.idOf(name);
        if (id >= 0) {
            return id;
        }
        byte[] text = name.getBytes(StandardCharsets.UTF_8);
        connection.send(new byte[] {FrameType.SYMBOL}, 1, text, 0, text.length);
        return symbols.addOutbound(name);
    }

    private void beginFrame(int frameType, Uri realm) {
        int realmId = symbolId(realm.toString());
        sink.reset();
        sink.put(frameType);
        sink.putInt(realmId);
    }

    private void beginFrame(int frameType, Format format, Uri realm, long session) {
        int serializer = symbolId(format.name());
        int realmId = symbolId(realm.toString());
        sink.reset();
        sink.put(frameType);
        sink.putShort(serializer);
        sink.putInt(realmId);
        sink.putLong(session);
    }

    private void flush() {
        connection.send(sink.array(), sink.length(), sink.array(), 0, 0);
    }

    /** Sends a control frame for a session, or for the realm if the session ID is 0. */
    void sendControl(int frameType, Realm realm, long session) {
        beginFrame(frameType, realm.clusterName());
        sink.putLong(session);
        flush();
    }

    /** Sends the digest of a realm's local routes. */
    void sendDigest(Realm realm, RouteDigest.Snapshot digest) {
        beginFrame(FrameType.ROUTE_DIGEST, realm.clusterName());
        sink.putLong(digest.count());
        sink.putLong(digest.digest());
        flush();
    }

    /** Sends local routes of a realm. */
    void sendRoutes(Realm realm, List<RouteEntry> routes) {
        beginFrame(FrameType.ROUTE_UPDATE, realm.clusterName());
        for (RouteEntry route : routes) {
            if (sink.length() > ROUTE_FRAME_BYTES) {
                flush();
                beginFrame(FrameType.ROUTE_UPDATE, realm.clusterName());
            }
            RouteEntryCodec.write(route, sink);
        }
        flush();
    }

    void sendRetainedDigest(Realm realm, long digest) {
        beginFrame(FrameType.RETAINED_DIGEST, realm.clusterName());
        sink.putLong(digest);
        flush();
    }

    void sendRetainedFetch(Uri realm, List<Uri> topics) {
        beginFrame(FrameType.RETAINED_FETCH, realm);
        RetainedVersionCodec.writeTopics(topics, sink);
        flush();
    }

    void sendRetainedOffer(Uri realm, List<RetainedVersion> versions) {
        beginFrame(FrameType.RETAINED_OFFER, realm);
        RetainedVersionCodec.writeVersions(versions, sink);
        flush();
    }

    /** Sends a frame that consists of numbers and has no realm. */
    void sendNumbers(int frameType, long... numbers) {
        sink.reset();
        sink.put(frameType);
        for (long number : numbers) {
            sink.putLong(number);
        }
        flush();
    }
}
