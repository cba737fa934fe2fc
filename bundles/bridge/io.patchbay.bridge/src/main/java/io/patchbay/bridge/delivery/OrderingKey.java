package io.patchbay.bridge.delivery;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.bridge.BridgeRecord;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HexFormat;

/**
 * The topic and key within which order is preserved. It is comparable, so that keys with colliding
 * hashes cannot slow down a hash map.
 */
public record OrderingKey(String topic, @Nullable ByteBuffer key)
        implements Comparable<OrderingKey> {
    private static final int MAX_DESCRIBED_BYTES = 64;
    private static final Comparator<OrderingKey> ORDER =
            Comparator.comparing(OrderingKey::topic)
                    .thenComparing(
                            OrderingKey::key, Comparator.nullsFirst(Comparator.naturalOrder()));

    public static OrderingKey of(BridgeRecord record) {
        return new OrderingKey(
                record.topic(), record.key() == null ? null : ByteBuffer.wrap(record.key()));
    }

    /** Returns the start of the key as printable text, or an empty string if there is none. */
    String describeKey() {
        if (key == null) {
            return "";
        }
        byte[] start = new byte[Math.min(key.remaining(), MAX_DESCRIBED_BYTES)];
        key.get(0, start);
        String text = new String(start, UTF_8);
        boolean isPrintable =
                text.chars().noneMatch(c -> Character.isISOControl(c) || c == '\uFFFD');
        return (isPrintable ? "'" + text + "'" : "0x" + HexFormat.of().formatHex(start))
                + (start.length < key.remaining() ? "..." : "");
    }

    @Override
    public int compareTo(OrderingKey other) {
        return ORDER.compare(this, other);
    }
}
