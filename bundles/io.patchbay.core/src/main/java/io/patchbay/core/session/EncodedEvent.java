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
    private final Event event;
    private final @Nullable String shardKey;
    private @Nullable Encoded lastUsed;
    private @Nullable List<Encoded> encodings;

    private record Encoded(Format format, byte @Nullable [] bytes) {}

    /**
     * @param shardKey the shard that receives the event, in addition to unsharded subscribers, or
     *     {@code null} for all shards
     */
    public EncodedEvent(Event event, @Nullable String shardKey) {
        this.event = event;
        this.shardKey = shardKey;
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
        Encoded encoded = lastUsed;
        return encoded != null && encoded.format == codec.format()
                ? encoded.bytes
                : getOrEncode(codec).bytes;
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
