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

    /**
     * Parses an authority, returning empty if it is invalid. Only plain hosts are accepted, because
     * other parsers could interpret anything else differently.
     */
    static Optional<UriAuthority> parse(String text) {
        int colon = text.startsWith("[") ? text.indexOf(':', text.indexOf(']')) : text.indexOf(':');
        String host = colon < 0 ? text : text.substring(0, colon);
        int port =
                colon < 0 || colon == text.length() - 1 ? 0 : parsePort(text.substring(colon + 1));
        return port >= 0 && isValidHost(host)
                ? Optional.of(new UriAuthority(host.toLowerCase(Locale.ROOT), port))
                : Optional.empty();
    }

    /** Parses a port number, returning -1 if it is invalid. */
    private static int parsePort(String digits) {
        if (digits.length() > 5) {
            return -1;
        }
        int port = 0;
        for (int i = 0; i < digits.length(); i++) {
            int digit = digits.charAt(i) - '0';
            if (digit < 0 || digit > 9) {
                return -1;
            }
            port = 10 * port + digit;
        }
        return port <= MAX_PORT ? port : -1;
    }

    private static boolean isValidHost(String host) {
        if (host.isEmpty() || host.length() > MAX_HOST) {
            return false;
        }
        boolean isIpv6Literal = host.startsWith("[") && host.endsWith("]") && host.length() > 2;
        String name = isIpv6Literal ? host.substring(1, host.length() - 1) : host;
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            boolean isLetter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
            boolean isDigit = c >= '0' && c <= '9';
            boolean isAllowedSymbol =
                    isIpv6Literal ? c == ':' || c == '.' : c == '-' || c == '.' || c == '_';
            if (!isLetter && !isDigit && !isAllowedSymbol) {
                return false;
            }
        }
        return true;
    }
}
