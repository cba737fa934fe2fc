package io.patchbay.support.memory;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Map;

/**
 * The size limits of a tree of maps, collections and scalars. Immutable.
 *
 * @param values the number of nested values, including objects and arrays
 * @param characters the total length of keys, strings and numbers
 * @param depth the number of nesting levels
 */
public record ValueLimits(int values, int characters, int depth) {
    /** Returns whether a value is within the limits. Stops at the first excess. */
    public boolean allows(@Nullable Object value) {
        return new Counter(this).add(value, 0);
    }

    @Override
    public String toString() {
        return "at most %d values, %d characters and %d levels of nesting"
                .formatted(values, characters, depth);
    }

    private static final class Counter {
        private final ValueLimits limits;
        private long values = -1; // the root is not nested
        private long characters;

        Counter(ValueLimits limits) {
            this.limits = limits;
        }

        boolean add(@Nullable Object value, int depth) {
            values++;
            Collection<?> children = null;
            switch (value) {
                case Map<?, ?> object -> {
                    object.keySet().forEach(key -> characters += String.valueOf(key).length());
                    children = object.values();
                }
                case Collection<?> array -> children = array;
                case byte[] binary -> characters += binary.length;
                case null, default -> characters += String.valueOf(value).length();
            }
            return values <= limits.values
                    && characters <= limits.characters
                    && depth <= limits.depth
                    && (children == null
                            || children.stream().allMatch(child -> add(child, depth + 1)));
        }
    }
}
