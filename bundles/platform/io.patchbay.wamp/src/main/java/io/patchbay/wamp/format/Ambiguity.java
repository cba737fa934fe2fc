package io.patchbay.wamp.format;

import org.jspecify.annotations.Nullable;

import java.util.Optional;

/**
 * A part of a value that a receiver may read differently from the router, in the same format or
 * after transcoding. Immutable.
 *
 * <p>In every format, these are ambiguous: repeated keys, the key {@code __proto__}, keys that
 * start with NUL or a byte order mark, strings that start with NUL, unpaired surrogates, NaN,
 * infinities, integers beyond 64 bits and decimals that a double cannot hold. {@link
 * ValueReader#peekAmbiguity} adds the cases of one format. A map also counts as ambiguous if it has
 * too many keys to compare: more than 100,000, including the preceding keys of the maps around it.
 *
 * @param field a JSON Pointer to the value, or to the map of a key; abbreviated and without control
 *     characters
 * @param cause a noun phrase that does not quote the value
 */
public record Ambiguity(String field, String cause) {
    /** The number of significant digits that identifies any double. */
    private static final int DOUBLE_DIGITS = 17;

    /**
     * Returns the first ambiguity in the reader's next value, which is consumed up to that point.
     * Builds no values, and needs about 1 MiB at most besides the reader's buffer for one string.
     *
     * @param field the JSON Pointer of the value
     * @throws MalformedDocumentException if the value is invalid
     */
    public static Optional<Ambiguity> findInEncoded(String field, ValueReader reader) {
        return AmbiguityScanner.scan(field, scanner -> scanner.copy(reader));
    }

    /**
     * Returns the first ambiguity in a value that {@link ValueWriter#write} accepts.
     *
     * @param field the JSON Pointer of the value
     * @throws EncodeLimitException if the value is nested too deeply
     */
    public static Optional<Ambiguity> findInDecoded(String field, @Nullable Object value) {
        return AmbiguityScanner.scan(field, scanner -> scanner.write(value));
    }

    /**
     * Returns the cause if a decimal has more digits than any double needs, or underflows to zero.
     *
     * @param number a valid JSON number
     */
    public static Optional<String> ofDecimal(String number) {
        int digits = 0;
        int significant = 0;
        for (int i = 0; i < number.length() && (number.charAt(i) | 0x20) != 'e'; i++) {
            char c = number.charAt(i);
            if (c >= '1' && c <= '9') {
                significant = ++digits;
            } else if (c == '0' && digits > 0) {
                digits++;
            }
        }
        return significant > DOUBLE_DIGITS || (significant > 0 && Double.parseDouble(number) == 0)
                ? Optional.of("a decimal that a double cannot hold")
                : Optional.empty();
    }

    /** Returns an explanation for the sender. */
    public String describe() {
        return field + " is ambiguous: it has " + cause;
    }
}
