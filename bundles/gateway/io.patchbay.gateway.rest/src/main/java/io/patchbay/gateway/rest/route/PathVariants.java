package io.patchbay.gateway.rest.route;

import io.patchbay.support.http.PercentEncoding;
import io.patchbay.wamp.format.LetterCase;

import java.text.Normalizer;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Enumerates the ways in which common HTTP servers may interpret a request path. Thread-safe. */
final class PathVariants {
    /** Bounds the work per request. Ordinary paths have one or two variants. */
    private static final int MAX_VARIANTS = 16;

    /** Matches percent-encoded characters outside ASCII. */
    private static final String NON_ASCII = "(?:%[89a-f][0-9a-f])++";

    /** The characters that Windows code pages map to a slash or backslash ("best fit"). */
    private static final String SEPARATORS = "\u00a5\u20a9\u2044\u2215\u2216";

    /** Matches the diacritics of ASCII letters, and invisible format characters. */
    private static final Pattern IGNORABLE = Pattern.compile("(?<=\\p{ASCII})\\p{Mn}++|\\p{Cf}");

    /** Matches the name of the default stream of an NTFS file or directory. */
    private static final Pattern NTFS_STREAM =
            Pattern.compile("(?::\\$I30)?::?\\$(?:DATA|INDEX_ALLOCATION)$");

    /** The rewrites that a server may or may not apply, in the order in which it would. */
    private static final List<Rewrite> REWRITES =
            List.of(
                    new Rewrite(";[^/]*", ""), // path parameters, removed before decoding
                    new Rewrite("%25(?=[0-9a-f]{2})", "%"), // decoding twice
                    new Rewrite(NON_ASCII, match -> toAscii(match.group())),
                    new Rewrite("%2f", "/"),
                    new Rewrite("\\\\|%5c", "/"),
                    new Rewrite("(?:;|%3b)[^/]*", ""), // path parameters, removed after decoding
                    new Rewrite("(?:%3f|%23|%00).*", "")); // parsing the decoded path again

    private record Rewrite(Pattern pattern, Function<MatchResult, String> replacement) {
        Rewrite(String regex, Function<MatchResult, String> replacement) {
            this(Pattern.compile(regex, Pattern.CASE_INSENSITIVE), replacement);
        }

        Rewrite(String regex, String replacement) {
            this(regex, match -> replacement);
        }
    }

    private PathVariants() {}

    /** Returns a percent-encoded path and its variants, or empty if there are too many. */
    static Optional<Set<String>> of(String path) {
        if (path.indexOf('%') < 0 && path.indexOf(';') < 0 && path.indexOf('\\') < 0) {
            return Optional.of(Set.of(path));
        }
        var variants = new HashSet<>(Set.of(path));
        for (Rewrite rewrite : REWRITES) {
            for (String variant : List.copyOf(variants)) {
                variants.add(rewrite.pattern.matcher(variant).replaceAll(rewrite.replacement));
            }
            if (variants.size() > MAX_VARIANTS) {
                return Optional.empty();
            }
        }
        return Optional.of(variants);
    }

    /**
     * Replaces percent-encoded characters by their ASCII equivalents, such as a fullwidth solidus
     * by a slash. Returns the argument if there are none.
     */
    private static String toAscii(String encoded) {
        String decoded = PercentEncoding.decode(encoded);
        var mapped = new StringBuilder();
        for (int c : decoded.codePoints().toArray()) {
            String character = Character.toString(c);
            String normalized =
                    SEPARATORS.indexOf(c) >= 0
                            ? "/"
                            : Normalizer.normalize(character, Normalizer.Form.NFKC);
            mapped.append(isAscii(normalized) ? normalized : character);
        }
        return decoded.contentEquals(mapped) ? encoded : PercentEncoding.encode(mapped.toString());
    }

    private static boolean isAscii(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) >= 0x80) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns a key that is equal for all decoded segments that some server or file system treats
     * as the same name. It ignores case, Unicode normalization, the diacritics of ASCII letters,
     * invisible characters, surrounding whitespace, trailing dots, NTFS stream names and the
     * difference between a plus sign and a space.
     */
    static String fold(String segment) {
        String name = isAscii(segment) ? segment : foldUnicode(segment);
        // Unlike lower case, upper case also merges the dotless i with "i" and the sharp s with
        // "ss".
        name = LetterCase.upper(name).strip().trim();
        if (name.indexOf('$') >= 0) {
            name = NTFS_STREAM.matcher(name).replaceFirst("");
        }
        int end = name.length();
        while (end > 0 && (name.charAt(end - 1) == '.' || name.charAt(end - 1) <= ' ')) {
            end--;
        }
        return end == 0 ? name : name.substring(0, end).replace('+', ' ');
    }

    private static String foldUnicode(String text) {
        String decomposed = Normalizer.normalize(text, Normalizer.Form.NFKD);
        int[] lowerCase =
                IGNORABLE
                        .matcher(decomposed)
                        .replaceAll("")
                        .codePoints()
                        .map(Character::toLowerCase)
                        .toArray();
        return new String(lowerCase, 0, lowerCase.length);
    }
}
