package io.patchbay.http.message;

import io.netty.handler.codec.http.QueryStringDecoder;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A parsed request target.
 *
 * @param authority the authority of an absolute URI; otherwise empty
 * @param rawPath the undecoded path
 * @param rawQuery the undecoded query string
 * @param hasQuery whether the target has a question mark
 * @param path the decoded path
 * @param query the decoded parameters, in request order
 */
public record RequestTarget(
        String authority,
        String rawPath,
        String rawQuery,
        boolean hasQuery,
        String path,
        Map<String, List<String>> query) {
    /** More than fit in the longest request line, so that no parameter is silently dropped. */
    private static final int MAX_PARAMETERS = 1 << 20;

    private static final char REPLACEMENT_CHARACTER = '\uFFFD';

    /** The start of the absolute form, which servers must accept (RFC 9112 section 3.2.2). */
    private static final Pattern ABSOLUTE_FORM = Pattern.compile("https?://([^/?]+)/?");

    /** Parses a target. Returns empty if it is malformed or its path is ambiguous. */
    static Optional<RequestTarget> parse(String uri) {
        if (uri.startsWith("/")) {
            return parse("", uri);
        }
        Matcher absolute = ABSOLUTE_FORM.matcher(uri);
        return absolute.lookingAt()
                ? parse(absolute.group(1), "/" + uri.substring(absolute.end()))
                : Optional.empty();
    }

    private static Optional<RequestTarget> parse(String authority, String originForm) {
        if (!isPrintable(originForm)) {
            return Optional.empty();
        }
        int end = originForm.indexOf('?');
        String rawPath = end < 0 ? originForm : originForm.substring(0, end);
        String rawQuery = end < 0 ? "" : originForm.substring(end + 1);
        try {
            String path = new QueryStringDecoder(rawPath).path();
            Map<String, List<String>> query = rawQuery.isEmpty() ? Map.of() : decodeQuery(rawQuery);
            boolean isValidQuery =
                    rawQuery.indexOf('%') < 0
                            || query.entrySet().stream().allMatch(RequestTarget::isValidUtf8);
            return isUnambiguous(path) && isValidQuery
                    ? Optional.of(
                            new RequestTarget(authority, rawPath, rawQuery, end >= 0, path, query))
                    : Optional.empty();
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    /** Checks for printable ASCII without spaces or a fragment (RFC 9112 section 3.2). */
    private static boolean isPrintable(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c <= ' ' || c >= 0x7f || c == '#') {
                return false;
            }
        }
        return true;
    }

    /**
     * Checks that the path has no control characters, invalid UTF-8 or dot segments. Backslashes
     * and semicolons count as separators, because some parsers treat them as such.
     */
    private static boolean isUnambiguous(String path) {
        int begin = 0;
        for (int i = 0; i <= path.length(); i++) {
            char c = i == path.length() ? '/' : path.charAt(i);
            if (Character.isISOControl(c) || c == REPLACEMENT_CHARACTER) {
                return false;
            }
            if (c == '/' || c == '\\' || c == ';') {
                if (isDotSegment(path, begin, i)) {
                    return false;
                }
                begin = i + 1;
            }
        }
        return true;
    }

    private static boolean isDotSegment(String path, int begin, int end) {
        return (end - begin == 1 || end - begin == 2)
                && path.charAt(begin) == '.'
                && path.charAt(end - 1) == '.';
    }

    private static Map<String, List<String>> decodeQuery(String query) {
        return new QueryStringDecoder(query, StandardCharsets.UTF_8, false, MAX_PARAMETERS, true)
                .parameters();
    }

    private static boolean isValidUtf8(Map.Entry<String, List<String>> parameter) {
        return parameter.getKey().indexOf(REPLACEMENT_CHARACTER) < 0
                && parameter.getValue().stream()
                        .allMatch(value -> value.indexOf(REPLACEMENT_CHARACTER) < 0);
    }
}
