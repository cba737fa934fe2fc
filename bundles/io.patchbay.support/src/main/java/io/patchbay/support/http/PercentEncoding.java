package io.patchbay.support.http;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;

/** Percent-encoding of path segments (RFC 3986 section 2.1). Thread-safe. */
public final class PercentEncoding {
    private PercentEncoding() {}

    /**
     * Decodes a path segment. Unlike in forms, a plus sign is not decoded to a space.
     *
     * @throws IllegalArgumentException if an escape sequence is malformed
     */
    public static String decode(String segment) {
        return segment.indexOf('%') < 0
                ? segment
                : URLDecoder.decode(segment.replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    /** Encodes any string as a single path segment. */
    public static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }
}
