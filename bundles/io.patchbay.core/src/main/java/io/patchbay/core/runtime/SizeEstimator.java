package io.patchbay.core.runtime;

import io.patchbay.wamp.Payload;

import org.jspecify.annotations.Nullable;

import java.math.BigInteger;
import java.util.List;
import java.util.Map;

/** Estimates the size in bytes of a WAMP value, including nested values. */
public final class SizeEstimator {
    private static final int VALUE_OVERHEAD_BYTES = 8;

    private SizeEstimator() {}

    /** Returns the encoded length of a payload, or an estimate if it holds decoded values. */
    public static long ofPayload(Payload payload) {
        return payload.format() == null
                ? of(payload.args()) + of(payload.kwargs())
                : payload.length();
    }

    public static long of(@Nullable Object value) {
        return VALUE_OVERHEAD_BYTES
                + switch (value) {
                    case String text -> text.length();
                    case byte[] binary -> binary.length;
                    case BigInteger number -> number.bitLength() / Byte.SIZE;
                    case List<?> list -> list.stream().mapToLong(SizeEstimator::of).sum();
                    case Map<?, ?> map ->
                            map.entrySet().stream()
                                    .mapToLong(entry -> of(entry.getKey()) + of(entry.getValue()))
                                    .sum();
                    case null, default -> 0;
                };
    }
}
