package io.patchbay.support.memory;

import io.patchbay.wamp.Payload;
import io.patchbay.wamp.format.DecodeBudget;

import org.jspecify.annotations.Nullable;

import java.math.BigInteger;
import java.util.List;
import java.util.Map;

/**
 * Estimates the encoded size in bytes of WAMP values, for limits that a client can relate to its
 * messages. Memory budgets use {@link DecodeBudget#sizeOf} and {@link Payload#heapSize} instead.
 */
public final class SizeEstimator {
    private static final int VALUE_OVERHEAD_BYTES = 8;

    private SizeEstimator() {}

    /** Returns the encoded length of a payload, or an estimate if it is decoded. */
    public static long encodedSize(Payload payload) {
        return payload.format() == null
                ? encodedSizeOf(payload.values().args()) + encodedSizeOf(payload.values().kwargs())
                : payload.length();
    }

    /** Returns about the length that a value has in a binary serializer. */
    public static long encodedSizeOf(@Nullable Object value) {
        return VALUE_OVERHEAD_BYTES
                + switch (value) {
                    case String text -> text.length();
                    case byte[] binary -> binary.length;
                    case BigInteger number -> number.bitLength() / Byte.SIZE;
                    case List<?> list ->
                            list.stream().mapToLong(SizeEstimator::encodedSizeOf).sum();
                    case Map<?, ?> map ->
                            map.entrySet().stream().mapToLong(SizeEstimator::entrySize).sum();
                    case null, default -> 0;
                };
    }

    private static long entrySize(Map.Entry<?, ?> entry) {
        return encodedSizeOf(entry.getKey()) + encodedSizeOf(entry.getValue());
    }
}
