package io.patchbay.staticfiles;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A range of a file (RFC 9110 section 14).
 *
 * @param end exclusive; not greater than {@code start} if the range is unsatisfiable
 */
record ByteRange(long start, long end) {
    private static final Pattern SINGLE_RANGE =
            Pattern.compile("bytes=(?:(\\d{1,18})-(\\d{0,18})|-(\\d{1,18}))");

    /** Parses a {@code Range} header. Returns empty unless it has exactly one byte range. */
    static Optional<ByteRange> parse(String header, long size) {
        Matcher range = SINGLE_RANGE.matcher(header);
        if (!range.matches()) {
            return Optional.empty();
        }
        if (range.group(3) != null) {
            return Optional.of(
                    new ByteRange(Math.max(0, size - Long.parseLong(range.group(3))), size));
        }
        long end = range.group(2).isEmpty() ? size : Long.parseLong(range.group(2)) + 1;
        return Optional.of(new ByteRange(Long.parseLong(range.group(1)), Math.min(end, size)));
    }

    long length() {
        return end - start;
    }
}
