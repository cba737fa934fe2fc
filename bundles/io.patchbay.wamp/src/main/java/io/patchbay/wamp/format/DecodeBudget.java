package io.patchbay.wamp.format;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.function.LongPredicate;

/**
 * Limits the estimated heap size of the objects decoded from one document. The encoded length is
 * not a sufficient limit, because one byte can decode to a map. Not thread-safe.
 */
public final class DecodeBudget {
    /**
     * The default limit in bytes: an eighth of the heap up to 2 GiB, and a sixteenth of the rest.
     */
    public static final long DEFAULT_LIMIT_BYTES = defaultLimit(Runtime.getRuntime().maxMemory());

    private static final int REFERENCE_BYTES = 8;
    private static final int NUMBER_BYTES = 24;
    private static final int STRING_BYTES = 48;
    private static final int LIST_BYTES = 80;
    private static final int MAP_BYTES = 136;
    private static final int ENTRY_BYTES = 48;
    private static final int RESERVATION_STEP_BYTES = 4096;

    private final long limit;
    private final LongPredicate reservation;
    private long used;
    private long reserved;

    /** Creates a budget with the default limit. */
    public DecodeBudget() {
        this(DEFAULT_LIMIT_BYTES, bytes -> true);
    }

    /**
     * Creates a budget that also draws on memory shared with other documents.
     *
     * @param limit the maximum decoded size in bytes
     * @param reservation called with each additional amount of at least 4 KiB; returns false to
     *     stop decoding
     */
    public DecodeBudget(long limit, LongPredicate reservation) {
        this.limit = limit;
        this.reservation = reservation;
    }

    private static long defaultLimit(long heapBytes) {
        return (heapBytes - Math.max(0, heapBytes - (2L << 30)) / 2) / 8;
    }

    /** Returns the estimated heap size in bytes of a decoded value, including its elements. */
    public static long sizeOf(@Nullable Object value) {
        long bytes = shallowSizeOf(value);
        if (value instanceof List<?> list) {
            for (Object element : list) {
                bytes += sizeOf(element);
            }
        } else if (value instanceof Map<?, ?> map) {
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                bytes += ENTRY_BYTES + sizeOf(entry.getKey()) + sizeOf(entry.getValue());
            }
        }
        return bytes;
    }

    /**
     * Charges a number of bytes.
     *
     * @throws DecodeLimitException if the budget is exceeded
     */
    public void charge(long bytes) {
        used += bytes;
        if (used > limit) {
            throw new DecodeLimitException(used);
        }
        if (used - reserved >= RESERVATION_STEP_BYTES) {
            if (!reservation.test(used - reserved)) {
                throw new DecodeLimitException(used);
            }
            reserved = used;
        }
    }

    /** Charges a value without its elements; see {@link #charge}. */
    public void chargeValue(@Nullable Object value) {
        charge(shallowSizeOf(value));
    }

    /** Charges a map entry and its key, without the value; see {@link #charge}. */
    public void chargeEntry(String key) {
        charge(ENTRY_BYTES + shallowSizeOf(key));
    }

    private static long shallowSizeOf(@Nullable Object value) {
        return REFERENCE_BYTES
                + switch (value) {
                    case String text -> STRING_BYTES + contentBytes(text);
                    case byte[] binary -> (long) NUMBER_BYTES + binary.length;
                    case BigInteger number -> STRING_BYTES + NUMBER_BYTES + number.bitLength() / 8L;
                    case BigDecimal number -> (long) STRING_BYTES + number.precision();
                    case Number number -> NUMBER_BYTES;
                    case List<?> list -> LIST_BYTES;
                    case Map<?, ?> map -> MAP_BYTES;
                    case null, default -> 0;
                };
    }

    /** The JVM stores a Latin-1 string with one byte per character. */
    private static long contentBytes(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > 0xff) {
                return 2L * text.length();
            }
        }
        return text.length();
    }
}
