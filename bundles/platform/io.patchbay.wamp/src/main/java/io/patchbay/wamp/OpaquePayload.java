package io.patchbay.wamp;

import io.patchbay.wamp.format.Format;
import io.patchbay.wamp.format.ValueKind;
import io.patchbay.wamp.format.ValueReader;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Autobahn's "payload transparency": a message with {@code enc_algo} has a single binary value,
 * usually encrypted, in place of its arguments. Inside the router that value is the only argument;
 * the codec converts between the two forms.
 */
public final class OpaquePayload {
    public static final String ALGORITHM = "enc_algo";

    private static final String SERIALIZER = "enc_serializer";
    private static final String KEY = "enc_key";

    private static final Set<String> ALGORITHMS = Set.of("cryptobox", "mqtt", "xbr");
    private static final Set<String> SERIALIZERS =
            Set.of("json", "msgpack", "cbor", "ubjson", "flatbuffers");
    private static final Pattern CUSTOM_NAME = Pattern.compile("x_([a-z][0-9a-z_]+)?");

    private OpaquePayload() {}

    static boolean isAttribute(String key) {
        return key.equals(ALGORITHM) || key.equals(SERIALIZER) || key.equals(KEY);
    }

    /**
     * Returns whether options or details announce an opaque payload. Only values that Autobahn
     * accepts count, because it closes its connection on any other.
     */
    public static boolean isAnnounced(Dict attributes) {
        return attributes.has(ALGORITHM)
                && isName(attributes.get(ALGORITHM), ALGORITHMS)
                && (!attributes.has(SERIALIZER) || isName(attributes.get(SERIALIZER), SERIALIZERS))
                && (!attributes.has(KEY) || attributes.get(KEY) instanceof String);
    }

    private static boolean isName(@Nullable Object value, Set<String> standard) {
        return value instanceof String name
                && (standard.contains(name) || CUSTOM_NAME.matcher(name).matches());
    }

    /** Returns the payload's only argument if that is binary, or else {@code null}. */
    public static byte @Nullable [] content(Payload payload) {
        if (payload.count() != 1) {
            return null;
        }
        Format format = payload.format();
        if (format == null) {
            List<Object> args = payload.values().args();
            return args.size() == 1 && args.getFirst() instanceof byte[] bytes ? bytes : null;
        }
        ValueReader reader = format.newReader();
        reader.resetToTail(payload.bytes(), payload.offset(), payload.length(), 1);
        reader.hasNext();
        reader.beginList();
        if (!reader.hasNext() || reader.peek() != ValueKind.BINARY) {
            return null;
        }
        byte[] bytes = reader.readBinary();
        return reader.hasNext() ? null : bytes;
    }
}
