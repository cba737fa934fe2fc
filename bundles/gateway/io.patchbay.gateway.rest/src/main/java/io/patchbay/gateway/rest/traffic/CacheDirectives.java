package io.patchbay.gateway.rest.traffic;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;

/**
 * The directives of {@code Cache-Control} headers (RFC 9111 section 5.2). The field names of a
 * qualified {@code private} or {@code no-cache} are ignored, so it applies to the whole response.
 *
 * @param seconds the numeric argument by lower-case name; 0 if it is absent or invalid, and the
 *     smallest if the directive is repeated
 */
record CacheDirectives(Map<String, Long> seconds) {
    /** The greatest delta-seconds value (RFC 9111 section 1.2.2). */
    private static final long MAX_SECONDS = 1L << 31;

    static CacheDirectives parse(List<String> headers) {
        var seconds = new LinkedHashMap<String, Long>();
        for (String header : headers) {
            for (String directive : header.split(",", -1)) {
                String[] parts = directive.split("=", 2);
                seconds.merge(
                        parts[0].strip().toLowerCase(Locale.ROOT),
                        parts.length == 1 ? 0 : deltaSeconds(parts[1]),
                        Math::min);
            }
        }
        return new CacheDirectives(seconds);
    }

    /** Parses a number of seconds, or returns 0 if it is invalid. */
    static long deltaSeconds(String text) {
        long value = 0;
        String digits = text.replace("\"", "").strip();
        for (int i = 0; i < digits.length(); i++) {
            char digit = digits.charAt(i);
            if (digit < '0' || digit > '9') {
                return 0;
            }
            value = Math.min(value * 10 + digit - '0', MAX_SECONDS);
        }
        return value;
    }

    boolean has(String name) {
        return seconds.containsKey(name);
    }

    OptionalLong get(String name) {
        Long value = seconds.get(name);
        return value == null ? OptionalLong.empty() : OptionalLong.of(value);
    }
}
