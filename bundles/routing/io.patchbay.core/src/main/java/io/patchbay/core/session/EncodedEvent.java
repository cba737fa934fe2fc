package io.patchbay.core.session;

import io.patchbay.wamp.Message.Event;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.codec.MessageCodec;
import io.patchbay.wamp.format.DecodeBudget.Account;
import io.patchbay.wamp.format.EncodeLimitException;
import io.patchbay.wamp.format.Format;

import org.jspecify.annotations.Nullable;

import java.lang.ref.SoftReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * An EVENT for one subscription. It is encoded lazily, once per format, and all subscribers share
 * the bytes. Thread-safe.
 */
public final class EncodedEvent {
    /** Copies are written more efficiently, so an event is shared only beyond this total. */
    private static final int MAX_COPIED_BYTES = 512 * 1024;

    /** A connection copies this much of a shared event at once, so sharing less saves nothing. */
    private static final int MIN_REPLAY_SHARED_BYTES = 16 * 1024;

    /** Escaping makes text up to six times as large in another format. */
    private static final int MAX_SMALL_BYTES = SessionMemory.ALLOWANCE_BYTES / 6;

    private final Event event;
    private final boolean mayBeLarge;
    private final @Nullable String shardKey;
    private @Nullable SharedEncodings replays;
    private @Nullable Encoded lastUsed;
    private @Nullable List<Encoded> encodings;

    /** Event loops may lose each other's updates, which only permits a few more copies. */
    private int copiedBytes;

    /** The event in one format. It has neither form if it could not be encoded. */
    private static final class Encoded {
        final Format format;
        final byte @Nullable [] small;

        /**
         * Soft, because the bytes are charged only while a subscriber's queue references them, but
         * the event lives until the slowest event loop has delivered it.
         */
        final @Nullable SoftReference<SharedEncoding> large;

        Encoded(Format format, byte @Nullable [] small, @Nullable SharedEncoding large) {
            this.format = format;
            this.small = small;
            this.large = large == null ? null : new SoftReference<>(large);
        }
    }

    /**
     * @param shardKey the shard that receives the event, in addition to unsharded subscribers, or
     *     {@code null} for all shards
     */
    public EncodedEvent(Event event, @Nullable String shardKey) {
        this.event = event;
        Payload payload = event.payload();
        this.mayBeLarge =
                payload.length() > MAX_SMALL_BYTES
                        || payload.format() == null
                        || !event.details().isEmpty();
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

    /** Returns whether only the encoding tells if the event fits into a session's allowance. */
    boolean mayBeLarge() {
        return mayBeLarge;
    }

    public Event event() {
        return event;
    }

    /**
     * Returns the event encoded in the codec's format, or {@code null} if it is too large or the
     * account has no room to encode it. The codec must belong to the calling thread.
     */
    public byte @Nullable [] bytes(MessageCodec codec, Account account) {
        Encoded encoded = encoded(codec, account);
        SharedEncoding large = large(encoded, codec, account);
        return large == null ? encoded.small : large.bytes();
    }

    /**
     * Returns the encoding that a subscriber should send by reference, or {@code null} if it gets a
     * copy or the event exceeds its size limit. The codec must belong to the calling thread.
     *
     * @param minBytes the length up to which the subscriber needs a copy
     */
    public @Nullable SharedEncoding share(
            MessageCodec codec, Account account, int minBytes, int maxMessageBytes) {
        if (replays != null) {
            return shareReplay(
                    replays,
                    codec,
                    account,
                    Math.max(minBytes, MIN_REPLAY_SHARED_BYTES),
                    maxMessageBytes);
        }
        SharedEncoding shared = large(encoded(codec, account), codec, account);
        if (shared == null) {
            return null;
        }
        byte[] bytes = shared.bytes();
        if (bytes.length <= minBytes || bytes.length > maxMessageBytes) {
            return null;
        }
        if (bytes.length <= MAX_COPIED_BYTES - copiedBytes) {
            copiedBytes += bytes.length;
            return null;
        }
        return shared;
    }

    private @Nullable SharedEncoding shareReplay(
            SharedEncodings encodings,
            MessageCodec codec,
            Account account,
            int minBytes,
            int maxBytes) {
        var key = new SharedEncodings.Key(event, codec.format());
        SharedEncoding shared = encodings.get(key);
        byte[] bytes = shared == null ? bytes(codec, account) : shared.bytes();
        if (bytes == null || bytes.length <= minBytes || bytes.length > maxBytes) {
            return null;
        }
        return shared == null ? encodings.add(key, bytes) : shared;
    }

    private @Nullable SharedEncoding large(Encoded encoded, MessageCodec codec, Account account) {
        if (encoded.large == null) {
            return null;
        }
        SharedEncoding shared = encoded.large.get();
        return shared == null ? encodeAgain(encoded, codec, account) : shared;
    }

    /** Replaces an encoding that was collected. Gives up if that happens again at once. */
    private synchronized @Nullable SharedEncoding encodeAgain(
            Encoded collected, MessageCodec codec, Account account) {
        Objects.requireNonNull(encodings).remove(collected);
        SoftReference<SharedEncoding> large = getOrEncode(codec, account).large;
        return large == null ? null : large.get();
    }

    private Encoded encoded(MessageCodec codec, Account account) {
        Encoded encoded = lastUsed;
        return encoded != null && encoded.format == codec.format()
                ? encoded
                : getOrEncode(codec, account);
    }

    private synchronized Encoded getOrEncode(MessageCodec codec, Account account) {
        List<Encoded> cache = encodings == null ? encodings = new ArrayList<>(2) : encodings;
        for (Encoded encoded : cache) {
            if (encoded.format == codec.format()) {
                return lastUsed = encoded;
            }
        }
        byte[] bytes = encode(codec, account);
        Encoded encoded =
                bytes == null || bytes.length <= SessionMemory.ALLOWANCE_BYTES
                        ? new Encoded(codec.format(), bytes, null)
                        : new Encoded(codec.format(), null, new SharedEncoding(bytes, null));
        cache.add(encoded);
        return lastUsed = encoded;
    }

    private byte @Nullable [] encode(MessageCodec codec, Account account) {
        try {
            return codec.tryEncode(event, Integer.MAX_VALUE, account) ? codec.toBytes() : null;
        } catch (EncodeLimitException e) {
            return null;
        } finally {
            codec.release();
        }
    }
}
