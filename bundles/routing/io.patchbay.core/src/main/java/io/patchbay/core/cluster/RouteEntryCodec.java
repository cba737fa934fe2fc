package io.patchbay.core.cluster;

import static io.patchbay.support.binary.LengthPrefixed.readBytes;
import static io.patchbay.support.binary.LengthPrefixed.readString;
import static io.patchbay.support.binary.LengthPrefixed.writeString;

import io.patchbay.core.balance.InvocationPolicy;
import io.patchbay.core.remote.RouteEntry;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.format.ByteSink;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The binary codec of route entries: flags and match policy (1 byte), invocation policy (1), count
 * (4), timestamp (8) and the length-prefixed URI. If the shard key flag is set, a key count and the
 * length-prefixed keys follow. If the extension flag is set, the entry ends with the
 * length-prefixed fields of a newer release.
 */
final class RouteEntryCodec {
    private static final MatchPolicy[] MATCHES = MatchPolicy.values();
    private static final InvocationPolicy[] POLICIES = InvocationPolicy.values();
    private static final int REGISTRATION_FLAG = 0x10;
    private static final int SHARD_KEYS_FLAG = 0x20;
    private static final int EXTENSION_FLAG = 0x80;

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
        writeString(sink, route.uri().toString());
        if (!keys.isEmpty()) {
            sink.putInt(keys.size());
            keys.forEach(key -> writeString(sink, key));
        }
    }

    static void read(ByteBuffer buffer, Consumer<RouteEntry> consumer, Runnable onSkipped) {
        while (buffer.hasRemaining()) {
            int flags = buffer.get();
            InvocationPolicy policy = POLICIES[buffer.get()];
            int count = buffer.getInt();
            long registeredMicros = buffer.getLong();
            Uri uri = Uri.of(readString(buffer));
            List<String> keys = List.of();
            if ((flags & SHARD_KEYS_FLAG) != 0) {
                keys = new ArrayList<>();
                for (int remaining = buffer.getInt(); remaining > 0; remaining--) {
                    keys.add(readString(buffer));
                }
            }
            if ((flags & EXTENSION_FLAG) != 0) {
                readBytes(buffer);
                onSkipped.run();
            }
            boolean isRegistration = (flags & REGISTRATION_FLAG) != 0;
            MatchPolicy match = MATCHES[flags & 0xf];
            consumer.accept(
                    new RouteEntry(
                            isRegistration, match, uri, policy, count, registeredMicros, keys));
        }
    }
}
