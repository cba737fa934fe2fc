package io.patchbay.jsonschema;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;

import java.util.ArrayDeque;

/** Compiles the regular expressions of JSON Schemas with RE2, which matches in linear time. */
final class SchemaPatterns {
    /** RE2/J expands counted repetitions, and does not limit the product of nested ones. */
    private static final int MAX_NESTED_REPETITIONS = 10_000;

    private static final Pattern UNICODE_ESCAPE = Pattern.compile("\\\\\\\\|\\\\u([0-9A-Fa-f]{4})");

    /** Matches an escape, a character class, a repetition with its count, or another character. */
    private static final Pattern TOKEN =
            Pattern.compile(
                    "(?s)\\\\x\\{\\w*}|\\\\.|\\[(?:\\\\.|[^\\]\\\\])*]"
                            + "|\\{(?:\\d{1,4},)?(\\d{1,4}),?}|.");

    private SchemaPatterns() {}

    /**
     * @throws IllegalArgumentException if the pattern is invalid or needs backtracking
     */
    static Pattern compile(String pattern) {
        String translated = translateUnicodeEscapes(pattern);
        try {
            checkRepetitions(translated);
            return Pattern.compile(translated);
        } catch (PatternSyntaxException e) {
            throw new IllegalArgumentException(
                    "pattern '%s' is not valid RE2 syntax, which has no lookaround, backreferences or counts above 1000: %s"
                            .formatted(pattern, e.getDescription()),
                    e);
        }
    }

    private static String translateUnicodeEscapes(String pattern) {
        var result = new StringBuilder();
        Matcher escape = UNICODE_ESCAPE.matcher(pattern);
        while (escape.find()) {
            escape.appendReplacement(result, escape.group(1) == null ? "$0" : "\\\\x{$1}");
        }
        return escape.appendTail(result).toString();
    }

    private static void checkRepetitions(String pattern) {
        var enclosingGroups = new ArrayDeque<Integer>();
        int largestInGroup = 1;
        int last = 1;
        for (Matcher token = TOKEN.matcher(pattern); token.find(); ) {
            if (token.group(1) != null) {
                last *= Integer.parseInt(token.group(1));
            } else if (token.group().equals(")") && !enclosingGroups.isEmpty()) {
                last = largestInGroup;
                largestInGroup = enclosingGroups.pop();
            } else {
                last = 1;
                if (token.group().equals("(")) {
                    enclosingGroups.push(largestInGroup);
                    largestInGroup = 1;
                }
            }
            largestInGroup = Math.max(largestInGroup, last);
            if (last > MAX_NESTED_REPETITIONS) {
                throw new PatternSyntaxException("nested repetitions are too large");
            }
        }
    }
}
