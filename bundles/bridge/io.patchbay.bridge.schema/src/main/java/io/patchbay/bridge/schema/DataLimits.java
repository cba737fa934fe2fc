package io.patchbay.bridge.schema;

import io.patchbay.api.bridge.InvalidDataException;
import io.patchbay.wamp.format.DecodeBudget;

/** The limits that protect converters from malicious data. */
public final class DataLimits {
    /** The maximum nesting of lists and maps. Leaves room for the enclosing WAMP message. */
    public static final int MAX_DEPTH = 100;

    private static final long BASE_BYTES = 1 << 20;
    private static final long MAX_EXPANSION = 1024;

    private DataLimits() {}

    /**
     * Returns the heap budget for decoding one value. It grows with the encoded length, because a
     * few bytes can declare any number of empty items.
     *
     * @param parent the budget of the record, which is charged too
     */
    public static DecodeBudget budgetFor(int encodedBytes, DecodeBudget parent) {
        long limit = BASE_BYTES + MAX_EXPANSION * encodedBytes;
        return new DecodeBudget(
                limit,
                bytes -> {
                    parent.charge(bytes);
                    return true;
                });
    }

    /** Returns the depth of a container's items, or throws if it exceeds {@link #MAX_DEPTH}. */
    public static int enter(int depth) throws InvalidDataException {
        if (depth >= MAX_DEPTH) {
            throw new InvalidDataException("nested more than " + MAX_DEPTH + " levels deep");
        }
        return depth + 1;
    }
}
