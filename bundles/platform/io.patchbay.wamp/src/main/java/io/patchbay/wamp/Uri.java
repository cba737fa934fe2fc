package io.patchbay.wamp;

import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.HexFormat;

/**
 * A WAMP URI, which identifies a topic, procedure, error or realm. Immutable.
 *
 * <p>An instance can hold any string, so that the router can respond to an invalid URI with ERROR;
 * use {@link #isValid} to validate it. Specification: Basic Profile, "URIs".
 */
public final class Uri implements Comparable<Uri>, HeapSized {
    /** The maximum number of characters in a topic or procedure that the router accepts. */
    public static final int MAX_LENGTH = 1024;

    /** The maximum number of components in a wildcard pattern that the router accepts. */
    public static final int MAX_WILDCARD_COMPONENTS = 57;

    private static final HexFormat PERCENT = HexFormat.of().withPrefix("%").withUpperCase();

    private static final int LOOSE = 1;
    private static final int STRICT = 2;
    private static final int NO_EMPTY_COMPONENT = 4;
    private static final int RESERVED = 8;

    private static final String[] RESERVED_NAMESPACES = {
        "wamp", "bondy", "com.bondy", "com.leapsight.bondy"
    };

    private static final int HASH_PRIME = Integer.MAX_VALUE;
    private static final long HASH_KEY = new SecureRandom().nextInt(2, HASH_PRIME);

    private final String text;
    private final byte flags;

    /** Computed lazily; zero until then. */
    private int hash;

    private Uri(String text) {
        this.text = text;
        this.flags = (byte) (computeFlags(text) | (isReserved(text) ? RESERVED : 0));
    }

    /** Wraps a string without validating it. */
    public static Uri of(String text) {
        return new Uri(text);
    }

    /**
     * Returns a name as one URI component, as it replaces {@code {authid}} in a grant: dots, {@code
     * #}, {@code %} and whitespace are percent-encoded in UTF-8. Returns the same instance if it
     * has none of them.
     */
    public static String toComponent(String name) {
        if (isVerbatim(name)) {
            return name;
        }
        var component = new StringBuilder();
        for (char c : name.toCharArray()) {
            String text = String.valueOf(c);
            // An unpaired surrogate has no UTF-8 form. It stays, and matches no valid URI.
            boolean isKept = Character.isSurrogate(c) || isVerbatim(text);
            component.append(
                    isKept ? text : PERCENT.formatHex(text.getBytes(StandardCharsets.UTF_8)));
        }
        return component.toString();
    }

    private static boolean isVerbatim(String text) {
        return !text.contains(".") && !text.contains("%") && of(text).isValid(UriRule.LOOSE);
    }

    /** Returns whether this is a valid concrete URI under the rule, with no empty components. */
    public boolean isValid(UriRule rule) {
        return isValidPattern(rule) && (flags & NO_EMPTY_COMPONENT) != 0;
    }

    /** Like {@link #isValid}, but components may be empty, as in wildcard and prefix patterns. */
    public boolean isValidPattern(UriRule rule) {
        return (flags & (rule == UriRule.STRICT ? STRICT : LOOSE)) != 0;
    }

    /**
     * Returns whether this URI is in a namespace reserved for the protocol ({@code wamp}) or for
     * router management ({@code bondy}, {@code com.bondy}, {@code com.leapsight.bondy}).
     */
    public boolean isReserved() {
        return (flags & RESERVED) != 0;
    }

    private static boolean isReserved(String text) {
        for (String namespace : RESERVED_NAMESPACES) {
            if (text.startsWith(namespace)
                    && (text.length() == namespace.length()
                            || text.charAt(namespace.length()) == '.')) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether this URI has the given prefix, which need not end at a component boundary.
     */
    public boolean startsWith(Uri prefix) {
        return text.startsWith(prefix.text);
    }

    /**
     * Returns whether this URI matches a wildcard pattern, in which an empty component matches any
     * component.
     */
    boolean matchesWildcard(Uri pattern) {
        int start = 0;
        int patternStart = 0;
        while (true) {
            int end = componentEnd(text, start);
            int patternEnd = componentEnd(pattern.text, patternStart);
            int length = patternEnd - patternStart;
            if (length > 0
                    && (length != end - start
                            || !text.regionMatches(start, pattern.text, patternStart, length))) {
                return false;
            }
            if (end == text.length() || patternEnd == pattern.text.length()) {
                return end == text.length() && patternEnd == pattern.text.length();
            }
            start = end + 1;
            patternStart = patternEnd + 1;
        }
    }

    /** Returns the exclusive end index of the component that begins at {@code start}. */
    private static int componentEnd(String text, int start) {
        int dot = text.indexOf('.', start);
        return dot < 0 ? text.length() : dot;
    }

    private static int computeFlags(String text) {
        int flags = LOOSE | STRICT | NO_EMPTY_COMPONENT;
        int componentStart = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '.') {
                flags &= i == componentStart ? ~NO_EMPTY_COMPONENT : ~0;
                componentStart = i + 1;
            } else if (!isStrict(c)) {
                flags &= isLoose(text, i) ? ~STRICT : ~(LOOSE | STRICT);
            }
        }
        return componentStart == text.length() ? flags & ~NO_EMPTY_COMPONENT : flags;
    }

    private static boolean isStrict(char c) {
        return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '_';
    }

    private static boolean isLoose(String text, int index) {
        char c = text.charAt(index);
        return c != '#'
                && c != '\u0085' // NEL, which Java does not classify as whitespace
                && !Character.isWhitespace(c)
                && !Character.isSpaceChar(c)
                && (!Character.isSurrogate(c) || isPaired(text, index));
    }

    private static boolean isPaired(String text, int index) {
        return Character.isHighSurrogate(text.charAt(index))
                ? index + 1 < text.length() && Character.isLowSurrogate(text.charAt(index + 1))
                : index > 0 && Character.isHighSurrogate(text.charAt(index - 1));
    }

    @Override
    public long heapSize() {
        return 2L * text.length();
    }

    /** Compares URIs lexicographically. Hash maps use this order for colliding keys. */
    @Override
    public int compareTo(Uri other) {
        return text.compareTo(other.text);
    }

    @Override
    public boolean equals(Object other) {
        return this == other || (other instanceof Uri that && text.equals(that.text));
    }

    /**
     * Returns a polynomial hash with a random key, which differs between processes. Clients cannot
     * precompute collisions, so a URI is safe in a composite map key that is not {@link
     * Comparable}.
     */
    @Override
    public int hashCode() {
        int result = hash;
        if (result == 0) {
            for (int i = 0; i < text.length(); i++) {
                result = (int) ((result + 1L + text.charAt(i)) * HASH_KEY % HASH_PRIME);
            }
            hash = result;
        }
        return result;
    }

    /** Returns the URI string. */
    @Override
    public String toString() {
        return text;
    }
}
