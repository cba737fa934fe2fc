package io.patchbay.jsonschema;

import com.google.re2j.Pattern;

import dev.harrel.jsonschema.JsonNode;

import java.util.List;

/**
 * A regular expression of ECMAScript as expressions of RE2, which matches in linear time.
 * Thread-safe.
 *
 * @param required what a matching text contains
 * @param forbidden what it does not contain
 */
record SchemaPattern(List<Pattern> required, List<Pattern> forbidden) {
    /**
     * @throws IllegalArgumentException if the pattern is invalid or has no equivalent
     */
    static SchemaPattern compile(String pattern) {
        return new PatternTranslator(pattern).translate();
    }

    /** Matches some text of a node, and charges that to the current evaluation. */
    boolean isFoundIn(String text, JsonNode node) {
        return required.stream().allMatch(part -> find(part, text, node))
                && forbidden.stream().noneMatch(part -> find(part, text, node));
    }

    private static boolean find(Pattern part, String text, JsonNode node) {
        SchemaEvaluation evaluation = SchemaEvaluation.current();
        if (evaluation != null) {
            evaluation.spendOnMatch(part, text, node);
        }
        return part.matcher(text).find();
    }
}
