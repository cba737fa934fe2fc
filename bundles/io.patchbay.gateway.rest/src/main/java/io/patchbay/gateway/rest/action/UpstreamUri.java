package io.patchbay.gateway.rest.action;

import io.patchbay.support.http.PercentEncoding;
import io.patchbay.wamp.format.LetterCase;

import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Builds and validates the URI of a forwarded request. */
final class UpstreamUri {
    private static final String ALLOWED_PUNCTUATION = "-._~!$&'()*+,;=:@/%";

    /** Matches a percent sign that does not start an escape sequence. */
    private static final Pattern STRAY_PERCENT = Pattern.compile("%(?![0-9A-Fa-f]{2})");

    /** Matches {@code .} or {@code ..} between slashes or backslashes, even if they are encoded. */
    private static final Pattern DOT_SEGMENT =
            Pattern.compile("(?i)([/\\\\]|%2f|%5c)(\\.|%2e){1,2}([/\\\\]|%2f|%5c|\\z)");

    private UpstreamUri() {}

    /**
     * @throws IllegalArgumentException if the URI is invalid, or the path contains dot segments or
     *     escapes the base path
     */
    static URI of(String host, String path, String query) {
        String absolutePath = path.startsWith("/") ? path : "/" + path;
        if (DOT_SEGMENT.matcher(absolutePath).find()) {
            throw new IllegalArgumentException("upstream path contains dot segments");
        }
        String base = host.endsWith("/") ? host.substring(0, host.length() - 1) : host;
        String queryPart =
                query.isEmpty() ? "" : "?" + percentEncode(query, ALLOWED_PUNCTUATION + "?[]");
        URI uri = URI.create(base + percentEncode(absolutePath, ALLOWED_PUNCTUATION) + queryPart);
        if (uri.getHost() == null || !uri.getRawPath().startsWith(URI.create(base).getRawPath())) {
            throw new IllegalArgumentException(
                    "upstream URI has no host or is outside the base path");
        }
        return uri;
    }

    /** Returns the scheme and authority of a base URL, in lower case. */
    static String origin(String host) {
        int pathStart = host.indexOf('/', host.indexOf("://") + 3);
        return LetterCase.lower(pathStart < 0 ? host : host.substring(0, pathStart));
    }

    /**
     * Percent-encodes characters that are not allowed in a URI, preserving existing escape
     * sequences.
     */
    private static String percentEncode(String text, String punctuation) {
        String escaped = STRAY_PERCENT.matcher(text).replaceAll("%25");
        return PercentEncoding.encodeExcept(
                escaped, c -> Character.isLetterOrDigit(c) || punctuation.indexOf(c) >= 0);
    }

    /**
     * Returns whether the host matches one of the patterns, such as {@code api.example.com} or
     * {@code *.example.com}.
     */
    static boolean isAllowed(URI target, List<String> hosts) {
        String host = String.valueOf(target.getHost()).toLowerCase(Locale.ROOT);
        return hosts.stream()
                .map(pattern -> pattern.toLowerCase(Locale.ROOT))
                .anyMatch(pattern -> matches(host, pattern));
    }

    private static boolean matches(String host, String pattern) {
        return pattern.startsWith("*.")
                ? host.endsWith(pattern.substring(1))
                : host.equals(pattern);
    }
}
