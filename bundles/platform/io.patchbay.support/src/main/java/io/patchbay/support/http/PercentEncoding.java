package io.patchbay.support.http;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.function.IntPredicate;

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

    /**
     * Encodes the UTF-8 bytes of a text, except for some ASCII characters.
     *
     * @param isKept selects the characters that are copied unchanged
     */
    public static String encodeExcept(String text, IntPredicate isKept) {
        var encoded = new StringBuilder(text.length());
        for (byte octet : text.getBytes(StandardCharsets.UTF_8)) {
            if (octet >= 0 && isKept.test(octet)) {
                encoded.append((char) octet);
            } else {
                encoded.append('%').append(HexFormat.of().withUpperCase().toHexDigits(octet));
            }
        }
        return encoded.toString();
    }
}
