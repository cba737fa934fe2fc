package io.patchbay.core.registry;

import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

/**
 * A URI or wildcard pattern split into components.
 *
 * <p>A <em>shape</em> encodes the component count in its upper bits, followed by one bit per
 * component from left to right, set for a wildcard. Among the patterns matching a URI, the
 * numerically smallest shape takes precedence.
 */
final class UriComponents {
    private static final int MAX_COMPONENTS = Uri.MAX_WILDCARD_COMPONENTS;

    private final String text;

    /** The exclusive end index of each component. */
    private final int[] ends;

    private final long shape;

    private UriComponents(String text, int count) {
        this.text = text;
        ends = new int[count];
        long wildcards = 0;
        int start = 0;
        for (int i = 0; i < count; i++) {
            ends[i] = i == count - 1 ? text.length() : text.indexOf('.', start);
            wildcards |= start == ends[i] ? bit(i) : 0;
            start = ends[i] + 1;
        }
        shape = minShape() | wildcards;
    }

    /**
     * Splits a URI. Returns {@code null} if it has too many components to be, or to match, a
     * wildcard pattern.
     */
    static @Nullable UriComponents of(String text) {
        int count = 1;
        for (int i = 0; i < text.length(); i++) {
            count += text.charAt(i) == '.' ? 1 : 0;
        }
        return count > MAX_COMPONENTS ? null : new UriComponents(text, count);
    }

    /** Returns the shape, treating empty components as wildcards. */
    long shape() {
        return shape;
    }

    /** Returns the shape with this component count and no wildcards. */
    long minShape() {
        return (long) ends.length << MAX_COMPONENTS;
    }

    /** Returns the shape with this component count and only wildcards. */
    long maxShape() {
        return minShape() | ((1L << MAX_COMPONENTS) - (1L << (MAX_COMPONENTS - ends.length)));
    }

    private static long bit(int index) {
        return 1L << (MAX_COMPONENTS - 1 - index);
    }

    /** Returns the pattern with the given shape that matches this URI. */
    String pattern(long shape) {
        var pattern = new StringBuilder(text.length());
        int from = 0;
        for (int i = 0; i < ends.length; i++) {
            if ((shape & bit(i)) != 0) {
                pattern.append(text, from, i == 0 ? 0 : ends[i - 1] + 1);
                from = ends[i];
            }
        }
        return pattern.append(text, from, text.length()).toString();
    }
}
