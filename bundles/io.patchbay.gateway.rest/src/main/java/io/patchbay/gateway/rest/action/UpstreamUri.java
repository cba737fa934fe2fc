package io.patchbay.gateway.rest.action;

import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Builds and validates the URI of a forwarded request. */
final class UpstreamUri {
    private static final String ALLOWED_PUNCTUATION = "-._~!$&'()*+,;=:@/%";

    /** Matches a percent sign that does not start an escape sequence. */
    private static final Pattern STRAY_PERCENT = Pattern.compile("%(?![0-9A-Fa-f]{2})");

    private UpstreamUri() {}

    /**
     * @throws IllegalArgumentException if the URI is invalid, or the path contains dot segments or
     *     escapes the base path
     */
    static URI of(String host, String path, String query) {
        String absolutePath = path.startsWith("/") ? path : "/" + path;
        boolean hasNoDotSegments =
                Arrays.stream(
                                absolutePath
                                        .toLowerCase(Locale.ROOT)
                                        .replace("%2e", ".")
                                        .split("[/\\\\]|%2f|%5c"))
                        .noneMatch(segment -> segment.equals("..") || segment.equals("."));
        if (!hasNoDotSegments) {
            throw new IllegalArgumentException("upstream path contains dot segments");
        }
        String base = host.endsWith("/") ? host.substring(0, host.length() - 1) : host;
        URI uri =
                URI.create(
                        base
                                + percentEncode(absolutePath, "")
                                + (query.isEmpty() ? "" : "?" + percentEncode(query, "?[]")));
        if (uri.getHost() == null || !uri.getRawPath().startsWith(URI.create(base).getRawPath())) {
            throw new IllegalArgumentException(
                    "upstream URI has no host or is outside the base path");
        }
        return uri;
    }

    /** Returns the scheme and authority of a base URL, in lower case. */
    static String origin(String host) {
        int pathStart = host.indexOf('/', host.indexOf("://") + 3);
        return (pathStart < 0 ? host : host.substring(0, pathStart)).toLowerCase(Locale.ROOT);
    }

    /**
     * Percent-encodes characters that are not allowed in a URI, preserving existing escape
     * sequences.
     */
    private static String percentEncode(String text, String queryCharacters) {
        var encoded = new StringBuilder(text.length());
        String escaped = STRAY_PERCENT.matcher(text).replaceAll("%25");
        for (byte octet : escaped.getBytes(StandardCharsets.UTF_8)) {
            char c = (char) (octet & 0xff);
            boolean isAllowed =
                    (c >= 'a' && c <= 'z')
                            || (c >= 'A' && c <= 'Z')
                            || (c >= '0' && c <= '9')
                            || ALLOWED_PUNCTUATION.indexOf(c) >= 0
                            || (!queryCharacters.equals("") && c == '?');
            encoded.append(
                    isAllowed
                            ? String.valueOf(c)
                            : "%" + HexFormat.of().withUpperCase().toHexDigits(octet));
        }
        return encoded.toString();
    }

    /**
     * Returns whether the host matches one of the patterns, such as {@code api.example.com} or
     * {@code *.example.com}.
     */
    static boolean isAllowed(URI target, List<String> hosts) {
        String host = String.valueOf(target.getHost()).toLowerCase(Locale.ROOT);
        return hosts.stream()
                .map(pattern -> pattern.toLowerCase(Locale.ROOT))
                .anyMatch(
                        pattern ->
                                pattern.startsWith("*.")
                                        ? host.endsWith(pattern.substring(1))
                                        : host.equals(pattern));
    }
}
