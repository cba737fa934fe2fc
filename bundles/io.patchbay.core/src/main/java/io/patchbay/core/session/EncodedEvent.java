package io.patchbay.core.session;

import io.patchbay.wamp.Message.Event;
import io.patchbay.wamp.codec.MessageCodec;
import io.patchbay.wamp.format.Format;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * An EVENT for one subscription. It is encoded lazily, once per format, and all subscribers share
 * the bytes. Thread-safe.
 */
public final class EncodedEvent {
    /** Copies are written more efficiently, so an event is shared only beyond this total. */
    private static final int MAX_COPIED_BYTES = 512 * 1024;

    /** A connection copies this much of a shared event at once, so sharing less saves nothing. */
    private static final int MIN_REPLAY_SHARED_BYTES = 16 * 1024;

    private final Event event;
    private final @Nullable String shardKey;
    private @Nullable SharedEncodings replays;
    private @Nullable Encoded lastUsed;
    private @Nullable List<Encoded> encodings;

    /** Event loops may lose each other's updates, which only permits a few more copies. */
    private int copiedBytes;

    private static final class Encoded {
        final Format format;
        final byte @Nullable [] bytes;
        volatile @Nullable SharedEncoding shared;

        Encoded(Format format, byte @Nullable [] bytes) {
            this.format = format;
            this.bytes = bytes;
        }
    }

    /**
     * @param shardKey the shard that receives the event, in addition to unsharded subscribers, or
     *     {@code null} for all shards
     */
    public EncodedEvent(Event event, @Nullable String shardKey) {
        this.event = event;
        this.shardKey = shardKey;
    }

    /** Creates the event for one subscriber, which shares it with others that get it meanwhile. */
    public static EncodedEvent ofReplay(Event event, SharedEncodings replays) {
        var encoded = new EncodedEvent(event, null);
        encoded.replays = replays;
        return encoded;
    }

    /** Returns whether a subscriber with the given shard key receives the event. */
    public boolean matchesShard(@Nullable String key) {
        return shardKey == null || key == null || shardKey.equals(key);
    }

    public Event event() {
        return event;
    }

    /**
     * Returns the event encoded in the codec's format, or {@code null} if it is too large to
     * encode. The codec must belong to the calling thread.
     */
    public byte @Nullable [] bytes(MessageCodec codec) {
        return encoded(codec).bytes;
    }

    /**
     * Returns the encoding that a subscriber should send by reference, or {@code null} if it gets a
     * copy or the event exceeds its size limit. The codec must belong to the calling thread.
     *
     * @param minBytes the length up to which the subscriber needs a copy
     */
    public @Nullable SharedEncoding share(MessageCodec codec, int minBytes, int maxMessageBytes) {
        if (replays != null) {
            return shareReplay(
                    replays, codec, Math.max(minBytes, MIN_REPLAY_SHARED_BYTES), maxMessageBytes);
        }
        Encoded encoded = encoded(codec);
        byte[] bytes = encoded.bytes;
        if (bytes == null
                || bytes.length <= Math.max(minBytes, SessionMemory.ALLOWANCE_BYTES)
                || bytes.length > maxMessageBytes) {
            return null;
        }
        if (bytes.length <= MAX_COPIED_BYTES - copiedBytes) {
            copiedBytes += bytes.length;
            return null;
        }
        SharedEncoding shared = encoded.shared;
        return shared == null ? startSharing(encoded, bytes) : shared;
    }

    private @Nullable SharedEncoding shareReplay(
            SharedEncodings encodings, MessageCodec codec, int minBytes, int maxBytes) {
        var key = new SharedEncodings.Key(event, codec.format());
        SharedEncoding shared = encodings.get(key);
        byte[] bytes = shared == null ? bytes(codec) : shared.bytes();
        if (bytes == null || bytes.length <= minBytes || bytes.length > maxBytes) {
            return null;
        }
        return shared == null ? encodings.add(key, bytes) : shared;
    }

    private synchronized SharedEncoding startSharing(Encoded encoded, byte[] bytes) {
        SharedEncoding shared = encoded.shared;
        if (shared == null) {
            shared = new SharedEncoding(bytes, null);
            encoded.shared = shared;
        }
        return shared;
    }

    private Encoded encoded(MessageCodec codec) {
        Encoded encoded = lastUsed;
        return encoded != null && encoded.format == codec.format() ? encoded : getOrEncode(codec);
    }

    private synchronized Encoded getOrEncode(MessageCodec codec) {
        List<Encoded> cache = encodings == null ? encodings = new ArrayList<>(2) : encodings;
        for (Encoded encoded : cache) {
            if (encoded.format == codec.format()) {
                return lastUsed = encoded;
            }
        }
        byte[] bytes = codec.tryEncode(event, Integer.MAX_VALUE) ? codec.toBytes() : null;
        var encoded = new Encoded(codec.format(), bytes);
        cache.add(encoded);
        return lastUsed = encoded;
    }
}
