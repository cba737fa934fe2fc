package io.patchbay.wamp.format;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Collection;
import java.util.Map;

/**
 * Limits the estimated heap size of decoded objects, and charges them to a memory account until it
 * is closed. The encoded length is not a sufficient limit, because one byte can decode to a map.
 *
 * <p>For the data of a client, obtain a budget from its session or HTTP request, and keep it open
 * while the decoded values are in use. The first {@link #ALLOWANCE_BYTES} are not charged, so a
 * small document takes no lock and is never refused. Not thread-safe.
 */
public final class DecodeBudget implements AutoCloseable {
    /**
     * The default limit in bytes: an eighth of the heap up to 2 GiB, and a sixteenth of the rest.
     */
    public static final long DEFAULT_LIMIT_BYTES = defaultLimit(Runtime.getRuntime().maxMemory());

    /** The size in bytes from which a budget draws on its account. */
    public static final int ALLOWANCE_BYTES = 4096;

    private static final int REFERENCE_BYTES = 8;
    private static final int NUMBER_BYTES = 24;
    private static final int STRING_BYTES = 48;
    private static final int LIST_BYTES = 80;
    private static final int MAP_BYTES = 136;
    private static final int ENTRY_BYTES = 48;

    /** Reserving this fraction in advance keeps the number of reservations logarithmic. */
    private static final int ADVANCE_DIVISOR = 16;

    private final long limit;
    private final Account account;
    private long used;
    private long reserved;

    /** The memory that a budget shares with others. All sizes are in bytes. */
    public interface Account {
        /** Reserves memory, or returns {@code false} and reserves nothing. */
        boolean tryReserve(long bytes);

        /**
         * Returns reserved memory. By default, it stays reserved until the account's owner ends.
         */
        default void release(long bytes) {}
    }

    /** Creates a budget with the default limit and no account, for data that no client controls. */
    public DecodeBudget() {
        this(DEFAULT_LIMIT_BYTES);
    }

    /** Creates a budget without an account, with a limit in bytes. */
    public DecodeBudget(long limit) {
        this(limit, bytes -> true);
    }

    /**
     * Creates a budget that draws on an account.
     *
     * @param limit the maximum decoded size in bytes
     */
    public DecodeBudget(long limit, Account account) {
        this.limit = limit;
        this.account = account;
    }

    private static long defaultLimit(long heapBytes) {
        return (heapBytes - Math.max(0, heapBytes - (2L << 30)) / 2) / 8;
    }

    /** Returns the estimated heap size in bytes of a decoded value, including its elements. */
    public static long sizeOf(@Nullable Object value) {
        long bytes = shallowSizeOf(value);
        if (value instanceof Collection<?> list) {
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
            throw DecodeLimitException.tooLarge(limit);
        }
        if (used - reserved >= ALLOWANCE_BYTES) {
            reserveAhead(reserved / ADVANCE_DIVISOR);
        }
    }

    /**
     * Reserves memory that later charges will use, because a string is charged only after it has
     * been allocated.
     *
     * @throws DecodeLimitException if the account refuses the bytes
     */
    public void reserveAhead(long bytes) {
        long more = used + bytes - reserved;
        if (more >= ALLOWANCE_BYTES) {
            if (!account.tryReserve(more)) {
                throw DecodeLimitException.refused(used + bytes);
            }
            reserved += more;
        }
    }

    /** Returns the bytes that have been charged. */
    public long usedBytes() {
        return used;
    }

    /** Returns the reserved memory to the account, and leaves the budget empty. Idempotent. */
    @Override
    public void close() {
        if (reserved > 0) {
            account.release(reserved);
        }
        reserved = 0;
        used = 0;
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
                    case Collection<?> list -> LIST_BYTES;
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
