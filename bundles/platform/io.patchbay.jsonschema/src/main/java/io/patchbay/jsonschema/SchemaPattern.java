package io.patchbay.jsonschema;

import com.google.re2j.Pattern;

import dev.harrel.jsonschema.JsonNode;

import java.util.List;
import java.util.stream.Stream;

/**
 * A regular expression of ECMAScript as expressions of RE2, which matches in linear time.
 * Thread-safe.
 *
 * @param required what a matching text contains
 * @param forbidden what it does not contain
 * @param mayOverlap whether a large repetition can begin at several positions despite an anchor
 */
record SchemaPattern(List<Pattern> required, List<Pattern> forbidden, boolean mayOverlap) {
    private static final long PART_BYTES = 256;
    private static final long INSTRUCTION_BYTES = 64;

    /**
     * @throws IllegalArgumentException if the pattern is invalid or has no equivalent
     */
    static SchemaPattern compile(String pattern) {
        return new PatternTranslator(pattern).translate();
    }

    /** Returns the approximate heap size. */
    long estimatedBytes() {
        return Stream.concat(required.stream(), forbidden.stream())
                .mapToLong(SchemaPattern::sizeOf)
                .sum();
    }

    private static long sizeOf(Pattern part) {
        return PART_BYTES + INSTRUCTION_BYTES * part.programSize() + 2L * part.pattern().length();
    }

    /** Matches some text of a node, and charges that to the current evaluation. */
    boolean isFoundIn(String text, JsonNode node) {
        return required.stream().allMatch(part -> find(part, text, node))
                && forbidden.stream().noneMatch(part -> find(part, text, node));
    }

    private boolean find(Pattern part, String text, JsonNode node) {
        SchemaEvaluation evaluation = SchemaEvaluation.current();
        if (evaluation != null) {
            evaluation.spendOnMatch(part, mayOverlap, text, node);
        }
        return part.matcher(text).find();
    }
}
