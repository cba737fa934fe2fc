package io.patchbay.core.registry;

import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.security.SecureRandom;

/**
 * A URI or pattern with its match policy and its fingerprint. Immutable.
 *
 * <p>The fingerprint is a polynomial hash modulo 2^61 - 1 with a random key, which never leaves the
 * process. Clients therefore cannot choose URIs that collide.
 *
 * @param shape identifies the prefix length or the wildcard positions; among the patterns that
 *     match a URI, the smallest shape takes precedence
 */
public record UriPattern(MatchPolicy match, String text, long shape, long fingerprint) {
    static final long EXACT_SHAPE = 0;

    /** The shape of the empty prefix. Longer prefixes are below it, and wildcards above. */
    static final long EMPTY_PREFIX_SHAPE = Integer.MAX_VALUE;

    private static final long PRIME = (1L << 61) - 1;
    private static final long KEY = new SecureRandom().nextLong(2, PRIME);
    private static final int CHARS_PER_TERM = 3;

    /**
     * Returns the pattern.
     *
     * @throws IllegalArgumentException if a wildcard pattern has too many components
     */
    public static UriPattern of(MatchPolicy match, Uri uri) {
        String text = uri.toString();
        long shape =
                switch (match) {
                    case EXACT -> EXACT_SHAPE;
                    case PREFIX -> EMPTY_PREFIX_SHAPE - text.length();
                    case WILDCARD -> wildcardShape(text);
                };
        return of(match, text, shape);
    }

    /** Like {@link #of}, but returns {@code null} for a pattern that no registry accepts. */
    public static @Nullable UriPattern ofValid(MatchPolicy match, Uri uri) {
        boolean isValid = match != MatchPolicy.WILDCARD || UriComponents.of(uri.toString()) != null;
        return isValid ? of(match, uri) : null;
    }

    static UriPattern of(MatchPolicy match, String text, long shape) {
        return new UriPattern(match, text, shape, fingerprint(match, text));
    }

    private static long wildcardShape(String text) {
        UriComponents components = UriComponents.of(text);
        if (components == null) {
            throw new IllegalArgumentException(
                    "wildcard pattern '" + text + "' has too many components");
        }
        return components.shape();
    }

    public Uri uri() {
        return Uri.of(text);
    }

    /** Returns whether this pattern is the better match for a URI that both match. */
    public boolean precedes(UriPattern other) {
        return shape < other.shape;
    }

    @SuppressWarnings("EnumOrdinal") // the result stays in this process
    private static long fingerprint(MatchPolicy match, String text) {
        int length = text.length();
        long hash = 4L * length + match.ordinal() + 1;
        for (int start = 0; start < length; start += CHARS_PER_TERM) {
            long term = 0;
            for (int i = start; i < Math.min(length, start + CHARS_PER_TERM); i++) {
                term = (term << Character.SIZE) | text.charAt(i);
            }
            hash = timesKey(hash) + term;
        }
        return timesKey(hash);
    }

    /** Multiplies a number below 2^62 by the key. The result is reduced to at most 2^61 + 1. */
    private static long timesKey(long factor) {
        long low = factor * KEY;
        long sum = (low & PRIME) + ((Math.multiplyHigh(factor, KEY) << 3) | (low >>> 61));
        return (sum & PRIME) + (sum >>> 61);
    }
}
