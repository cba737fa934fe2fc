package io.patchbay.core.registry;

import io.patchbay.wamp.Fingerprint;

import org.jspecify.annotations.Nullable;

import java.util.stream.IntStream;

/**
 * A URI or wildcard pattern split into components.
 *
 * <p>A <em>shape</em> encodes the component count in its upper bits, followed by one bit per
 * component from left to right, set for a wildcard. Among the patterns matching a URI, the
 * numerically smallest shape takes precedence.
 */
final class UriComponents {
    private static final int MAX_COMPONENTS = 57;

    /** Separate hash points per position, which make the combined fingerprint order-sensitive. */
    private static final Fingerprint[] POINTS =
            IntStream.range(0, MAX_COMPONENTS)
                    .mapToObj(i -> Fingerprint.randomPoints())
                    .toArray(Fingerprint[]::new);

    private static final Fingerprint[] WILDCARDS =
            IntStream.range(0, MAX_COMPONENTS)
                    .mapToObj(i -> fingerprint(new byte[0], 0, 0, i))
                    .toArray(Fingerprint[]::new);

    private final Fingerprint[] fingerprints;
    private final long shape;

    private UriComponents(byte[] text, int count) {
        fingerprints = new Fingerprint[count];
        long wildcards = 0;
        int start = 0;
        for (int i = 0; i < count; i++) {
            int end = start;
            while (end < text.length && text[end] != '.') {
                end++;
            }
            fingerprints[i] = fingerprint(text, start, end, i);
            wildcards |= start == end ? bit(i) : 0;
            start = end + 1;
        }
        shape = minShape() | wildcards;
    }

    private static Fingerprint fingerprint(byte[] text, int start, int end, int index) {
        return new Fingerprint.Hasher(text, start, POINTS[index]).upTo(end);
    }

    /**
     * Splits a URI. Returns {@code null} if it has too many components to be, or to match, a
     * wildcard pattern.
     *
     * @param text the URI in UTF-8
     */
    static @Nullable UriComponents of(byte[] text) {
        int count = 1;
        for (byte character : text) {
            count += character == '.' ? 1 : 0;
        }
        return count > MAX_COMPONENTS ? null : new UriComponents(text, count);
    }

    /** Returns the shape, treating empty components as wildcards. */
    long shape() {
        return shape;
    }

    /** Returns the shape with this component count and no wildcards. */
    long minShape() {
        return (long) fingerprints.length << MAX_COMPONENTS;
    }

    /** Returns the shape with this component count and only wildcards. */
    long maxShape() {
        return minShape()
                | ((1L << MAX_COMPONENTS) - (1L << (MAX_COMPONENTS - fingerprints.length)));
    }

    private static long bit(int index) {
        return 1L << (MAX_COMPONENTS - 1 - index);
    }

    /** Returns the fingerprint of this pattern. */
    Fingerprint fingerprint() {
        return fingerprint(shape);
    }

    /** Returns the fingerprint of the pattern with the given shape that matches this URI. */
    Fingerprint fingerprint(long shape) {
        long first = 0;
        long second = 0;
        for (int i = 0; i < fingerprints.length; i++) {
            Fingerprint next = (shape & bit(i)) == 0 ? fingerprints[i] : WILDCARDS[i];
            first = Fingerprint.sum(first, next.first());
            second = Fingerprint.sum(second, next.second());
        }
        return new Fingerprint(first, second);
    }
}
