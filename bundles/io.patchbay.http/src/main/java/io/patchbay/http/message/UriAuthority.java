package io.patchbay.http.message;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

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
    private static final Pattern SYNTAX =
            Pattern.compile("(?<host>[\\w.-]+|\\[[A-Za-z0-9:.]+])(:(?<port>\\d{1,5})?)?");

    /**
     * Parses an authority, returning empty if it is invalid. Accepts only host names and IP
     * literals, because parsers disagree on user info and percent-encoding.
     */
    static Optional<UriAuthority> parse(String text) {
        Matcher parts = SYNTAX.matcher(text);
        if (!parts.matches()) {
            return Optional.empty();
        }
        String host = parts.group("host").toLowerCase(Locale.ROOT);
        int port = parts.group("port") == null ? 0 : Integer.parseInt(parts.group("port"));
        boolean isValid = host.length() <= MAX_HOST && port <= MAX_PORT;
        return isValid ? Optional.of(new UriAuthority(host, port)) : Optional.empty();
    }
}
