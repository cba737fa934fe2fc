package io.patchbay.http.message;

import java.util.Locale;
import java.util.Optional;

/**
 * A host and optional port, as in the {@code Host} header (RFC 9110 section 7.2).
 *
 * @param host the lowercase host; an IPv6 address includes its brackets
 * @param port the port, or 0 if absent
 */
record UriAuthority(String host, int port) {
    static final UriAuthority NONE = new UriAuthority("", 0);

    private static final int MAX_PORT = 65_535;
    private static final int MAX_HOST = 255;
    private static final int MAX_PORT_DIGITS = 5;

    /**
     * Parses an authority, returning empty if it is invalid. Accepts only host names and IP
     * literals, because parsers disagree on user info and percent-encoding.
     */
    static Optional<UriAuthority> parse(String text) {
        int colon = text.indexOf(':', text.lastIndexOf(']') + 1);
        String host = colon < 0 ? text : text.substring(0, colon);
        int port = colon < 0 ? 0 : port(text.substring(colon + 1));
        return host.length() <= MAX_HOST && isHost(host) && port >= 0
                ? Optional.of(new UriAuthority(host.toLowerCase(Locale.ROOT), port))
                : Optional.empty();
    }

    private static boolean isHost(String text) {
        boolean isIpLiteral = text.startsWith("[") && text.endsWith("]");
        return isIpLiteral
                ? isAlphanumeric(text.substring(1, text.length() - 1), ":.")
                : isAlphanumeric(text, "_.-");
    }

    private static boolean isAlphanumeric(String text, String punctuation) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c >= 0x80 || !(Character.isLetterOrDigit(c) || punctuation.indexOf(c) >= 0)) {
                return false;
            }
        }
        return !text.isEmpty();
    }

    /** Returns 0 for no digits, and -1 for an invalid port. */
    private static int port(String digits) {
        int port = 0;
        for (int i = 0; i < digits.length(); i++) {
            char c = digits.charAt(i);
            if (i == MAX_PORT_DIGITS || c < '0' || c > '9') {
                return -1;
            }
            port = 10 * port + (c - '0');
        }
        return port <= MAX_PORT ? port : -1;
    }
}
