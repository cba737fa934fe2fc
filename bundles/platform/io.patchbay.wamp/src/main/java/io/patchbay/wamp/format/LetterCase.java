package io.patchbay.wamp.format;

import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Case conversion in linear time, for text that a peer controls. The methods of {@link String} take
 * quadratic time for some Greek, Turkish and German letters: seconds for 10 kB. Thread-safe.
 */
public final class LetterCase {
    private static final Pattern FINAL_SIGMA = Pattern.compile("(?<=\\p{L}\\p{M}?)Σ(?!\\p{L})");
    private static final int CHUNK_LENGTH = 256;

    private LetterCase() {}

    /** Converts to lower case, independently of the locale. */
    public static String lower(String text) {
        if (isLowerCaseAscii(text)) {
            return text;
        }
        String withoutSigma =
                text.indexOf('Σ') < 0
                        ? text
                        : FINAL_SIGMA.matcher(text).replaceAll("ς").replace('Σ', 'σ');
        return withoutSigma.replace("İ", "i\u0307").toLowerCase(Locale.ROOT);
    }

    /** Converts to upper case, independently of the locale. */
    public static String upper(String text) {
        if (text.length() <= CHUNK_LENGTH) {
            return text.toUpperCase(Locale.ROOT);
        }
        var result = new StringBuilder(text.length());
        for (int start = 0; start < text.length(); ) {
            int end = Math.min(start + CHUNK_LENGTH, text.length());
            if (end < text.length() && Character.isLowSurrogate(text.charAt(end))) {
                end++;
            }
            result.append(text.substring(start, end).toUpperCase(Locale.ROOT));
            start = end;
        }
        return result.toString();
    }

    private static boolean isLowerCaseAscii(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c >= 0x80 || (c >= 'A' && c <= 'Z')) {
                return false;
            }
        }
        return true;
    }
}
