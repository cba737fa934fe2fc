package io.patchbay.core.cluster;

import io.patchbay.core.balance.InvocationPolicy;
import io.patchbay.core.remote.RouteEntry;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.format.ByteSink;
import io.patchbay.wamp.format.Bytes;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The binary codec of route entries: flags and match policy (1 byte), invocation policy (1), count
 * (4), timestamp (8) and the length-prefixed URI. If the shard key flag is set, a key count and the
 * length-prefixed keys follow.
 */
final class RouteEntryCodec {
    private static final MatchPolicy[] MATCHES = MatchPolicy.values();
    private static final InvocationPolicy[] POLICIES = InvocationPolicy.values();
    private static final int REGISTRATION_FLAG = 0x10;
    private static final int SHARD_KEYS_FLAG = 0x20;
    private static final int HEADER_BYTES = 18;

    private RouteEntryCodec() {}

    static void write(RouteEntry route, ByteSink sink) {
        List<String> keys = route.shardKeys();
        sink.put(
                route.match().ordinal()
                        | (route.isRegistration() ? REGISTRATION_FLAG : 0)
                        | (keys.isEmpty() ? 0 : SHARD_KEYS_FLAG));
        sink.put(route.policy().ordinal());
        sink.putInt(route.count());
        sink.putLong(route.registeredMicros());
        write(route.uri().toString(), sink);
        if (!keys.isEmpty()) {
            sink.putInt(keys.size());
            keys.forEach(key -> write(key, sink));
        }
    }

    private static void write(String text, ByteSink sink) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        sink.putInt(bytes.length);
        sink.put(bytes, 0, bytes.length);
    }

    static void read(byte[] data, int offset, int end, Consumer<RouteEntry> consumer) {
        int position = offset;
        while (position < end) {
            int length = Bytes.getInt(data, position + HEADER_BYTES - Integer.BYTES);
            String uri = new String(data, position + HEADER_BYTES, length, StandardCharsets.UTF_8);
            int next = position + HEADER_BYTES + length;
            List<String> keys = List.of();
            if ((data[position] & SHARD_KEYS_FLAG) != 0) {
                keys = new ArrayList<>();
                int count = Bytes.getInt(data, next);
                next += Integer.BYTES;
                for (int i = 0; i < count; i++) {
                    int size = Bytes.getInt(data, next);
                    next += Integer.BYTES;
                    keys.add(new String(data, next, size, StandardCharsets.UTF_8));
                    next += size;
                }
            }
            consumer.accept(
                    new RouteEntry(
                            (data[position] & REGISTRATION_FLAG) != 0,
                            MATCHES[data[position] & 0xf],
                            Uri.of(uri),
                            POLICIES[data[position + 1]],
                            Bytes.getInt(data, position + 2),
                            Bytes.getLong(data, position + 6),
                            keys));
            position = next;
        }
    }
}
