package io.patchbay.bridge.delivery;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.bridge.support.BridgeMemory;
import io.patchbay.support.crypto.Hashes;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * Remembers for how long keys have failed while no window holds a record of theirs. It outlasts the
 * windows of a mapping, which end when it reconnects or gives up its memory. A key that is
 * forgotten for lack of space is only retried for longer. Thread-safe.
 */
public final class FailureTimes {
    private static final int ENTRY_BYTES = 96;

    /** By the digest of the key, because a publisher chooses its length. Oldest first. */
    private final SequencedMap<Long, Long> nanosByKey = new LinkedHashMap<>();

    /** Removes and returns the time of a key, or 0. */
    synchronized long take(OrderingKey key) {
        Long nanos = nanosByKey.isEmpty() ? null : nanosByKey.remove(digest(key));
        return nanos == null ? 0 : nanos;
    }

    synchronized void put(OrderingKey key, long nanos) {
        nanosByKey.put(digest(key), nanos);
        long limit = Math.min(DeliveryWindow.MAX_RECORDS, BridgeMemory.keyBytes() / ENTRY_BYTES);
        while (nanosByKey.size() > limit) {
            nanosByKey.pollFirstEntry();
        }
    }

    /** Forgets all keys, because another consumer may deliver their records from now on. */
    public synchronized void clear() {
        nanosByKey.clear();
    }

    private static long digest(OrderingKey key) {
        long topic = prefix(Hashes.sha256(key.topic().getBytes(UTF_8)));
        ByteBuffer bytes = key.key();
        return bytes == null ? topic : 31 * topic + prefix(Hashes.sha256(bytes.array()));
    }

    private static long prefix(byte[] digest) {
        return ByteBuffer.wrap(digest).getLong();
    }
}
