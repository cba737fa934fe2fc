package io.patchbay.bridge.delivery;

import io.patchbay.api.bridge.BridgeRecord;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Comparator;

/**
 * The topic and key within which order is preserved. It is comparable, so that keys with colliding
 * hashes cannot slow down a hash map.
 */
public record OrderingKey(String topic, @Nullable ByteBuffer key)
        implements Comparable<OrderingKey> {
    private static final Comparator<OrderingKey> ORDER =
            Comparator.comparing(OrderingKey::topic)
                    .thenComparing(
                            OrderingKey::key, Comparator.nullsFirst(Comparator.naturalOrder()));

    public static OrderingKey of(BridgeRecord record) {
        return new OrderingKey(
                record.topic(), record.key() == null ? null : ByteBuffer.wrap(record.key()));
    }

    @Override
    public int compareTo(OrderingKey other) {
        return ORDER.compare(this, other);
    }
}
