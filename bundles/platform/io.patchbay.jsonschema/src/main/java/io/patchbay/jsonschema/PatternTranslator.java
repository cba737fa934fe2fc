package io.patchbay.jsonschema;

import com.google.re2j.PatternSyntaxException;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Translates a regular expression of ECMAScript, with the flag {@code u}, to RE2, in which the same
 * syntax often has another meaning. Generators copy expressions that were written without that
 * flag, so their needless escapes and literal brackets are accepted too. Not thread-safe.
 */
final class PatternTranslator {
    /** RE2/J expands counted repetitions, and does not limit the product of nested ones. */
    private static final int MAX_ATOMS = 50_000;

    /** The number of atoms up to which overlapping matches of a repetition are cheap. */
    private static final int MAX_SMALL_REPETITION = 100;

    private static final int MAX_COUNT = 1000;
    private static final int MAX_DEPTH = 100;
    private static final int MAX_TRANSLATED_LENGTH = 1 << 20;

    private static final Pattern QUANTIFIER = Pattern.compile("([*+?]|\\{(\\d+)(,(\\d*))?})\\??");
    private static final Pattern ASSERTION = Pattern.compile("[$^]|\\\\[bB]");
    private static final Pattern LOOKAHEAD = Pattern.compile("\\(\\?([=!])");
    private static final Pattern LOOKAROUND = Pattern.compile("\\(\\?<?[=!]");
    private static final Pattern GROUP =
            Pattern.compile("\\((?:\\?:|\\?<[\\p{L}_$][\\p{L}\\d_$]*>|(?!\\?))");
    private static final Pattern BACKREFERENCE = Pattern.compile("\\\\[1-9k]");

    /** Flags, counts and classes of other engines, which must not pass as literal text. */
    private static final Pattern FOREIGN = Pattern.compile("\\(\\?.?|\\{,\\d+}");

    private static final Pattern POSIX_CLASS = Pattern.compile("\\[:\\^?[a-z]+:]");
    private static final Pattern CLASS_ESCAPE = Pattern.compile("\\\\([dDwWsS]|[pP]\\{([\\w=]+)})");
    private static final Pattern RANGE_DASH = Pattern.compile("-(?!])");
    private static final Pattern SURROGATE_PAIR =
            Pattern.compile("u([dD][89abAB]\\p{XDigit}{2})\\\\u([dD][c-fC-F]\\p{XDigit}{2})");
    private static final Pattern HEXADECIMAL =
            Pattern.compile("x\\p{XDigit}{2}|u\\p{XDigit}{4}|u\\{0*\\p{XDigit}{1,6}}");
    private static final Pattern CONTROL = Pattern.compile("c[A-Za-z]");
    private static final Pattern NUL = Pattern.compile("0(?!\\d)");

    private final String source;
    private final Matcher token;
    private final StringBuilder output = new StringBuilder();
    private int position;
    private int depth;
    private long atoms;

    /** Whether the expression so far matches texts of several lengths. */
    private boolean isVariable;

    private boolean mayOverlap;

    PatternTranslator(String source) {
        this.source = source;
        token = QUANTIFIER.matcher(source);
    }

    SchemaPattern translate() {
        var required = new ArrayList<com.google.re2j.Pattern>();
        var forbidden = new ArrayList<com.google.re2j.Pattern>();
        // A lookahead at the start of the text is just another expression for the same text.
        boolean isAnchored = accept('^');
        while (isAnchored && accept(LOOKAHEAD)) {
            var parts = token.group(1).equals("=") ? required : forbidden;
            int start = output.length();
            output.append('^');
            group();
            parts.add(compileFrom(start));
            isVariable = false;
        }
        int start = output.length();
        output.append(isAnchored ? "^" : "");
        if (alternatives() > 1 && start > 0) {
            throw unsupportedLookaround();
        }
        if (position < source.length()) {
            throw new IllegalArgumentException("unmatched )");
        }
        required.add(compileFrom(start));
        return new SchemaPattern(List.copyOf(required), List.copyOf(forbidden), mayOverlap);
    }

    private com.google.re2j.Pattern compileFrom(int start) {
        try {
            return com.google.re2j.Pattern.compile(output.substring(start));
        } catch (PatternSyntaxException e) {
            throw new IllegalArgumentException(e.getDescription(), e);
        } catch (StackOverflowError e) {
            throw new IllegalArgumentException("the repetitions are too large", e);
        }
    }

    /** Translates up to the end of the group, and returns the number of alternatives. */
    private int alternatives() {
        int count = 1;
        while (position < source.length() && source.charAt(position) != ')') {
            long before = atoms++;
            if (accept('|')) {
                output.append('|');
                count++;
                isVariable = true;
            } else if (accept(ASSERTION)) {
                output.append(token.group());
            } else {
                atom();
                if (accept(QUANTIFIER)) {
                    repetition(before);
                }
            }
            checkSize();
        }
        return count;
    }

    private void checkSize() {
        if (atoms > MAX_ATOMS || depth > MAX_DEPTH || output.length() > MAX_TRANSLATED_LENGTH) {
            throw new IllegalArgumentException("it or its nested repetitions are too large");
        }
    }

    private void atom() {
        if (accept(GROUP)) {
            group();
        } else if (accept(LOOKAROUND)) {
            throw unsupportedLookaround();
        } else if (accept(BACKREFERENCE)) {
            throw new IllegalArgumentException("a backreference cannot be matched in linear time");
        } else if (accept(FOREIGN) || accept(QUANTIFIER)) {
            throw unexpected(token.group());
        } else if (accept('[')) {
            characterClass();
        } else if (accept('.')) {
            output.append("[^\\n\\r\\x{2028}\\x{2029}]");
        } else if (accept(CLASS_ESCAPE)) {
            output.append('[').append(classEscape()).append(']');
        } else {
            output.append(CharacterClasses.literal(character()));
        }
    }

    private void group() {
        depth++;
        checkSize();
        output.append("(?:");
        alternatives();
        if (!accept(')')) {
            throw new IllegalArgumentException("missing closing )");
        }
        output.append(')');
        depth--;
    }

    /** Translates the quantifier of the atoms from the given index on. */
    private void repetition(long firstAtom) {
        atoms = firstAtom + (atoms - firstAtom) * quantifier();
        mayOverlap |=
                isVariable
                        && !token.group(1).equals("?")
                        && atoms - firstAtom > MAX_SMALL_REPETITION;
        isVariable |= token.group(2) == null || token.group(3) != null;
    }

    /** Translates the current quantifier, and returns how often RE2 copies its atom. */
    private int quantifier() {
        if (token.group(2) == null) {
            output.append(token.group(1));
            return 1;
        }
        int min = count(token.group(2));
        String upper = token.group(3) == null ? token.group(2) : token.group(4);
        int max = upper.isEmpty() ? min : count(upper);
        output.append('{').append(min).append(upper.isEmpty() ? "," : "," + max).append('}');
        return Math.max(1, max);
    }

    private static int count(String digits) {
        if (Double.parseDouble(digits) > MAX_COUNT) {
            throw new IllegalArgumentException("a count exceeds " + MAX_COUNT);
        }
        return Integer.parseInt(digits);
    }

    private void characterClass() {
        boolean isNegated = accept('^');
        if (accept(']')) {
            output.append(isNegated ? "[\\d\\D]" : "[^\\d\\D]");
            return;
        }
        output.append(isNegated ? "[^" : "[");
        while (!accept(']')) {
            boolean startsWithClass = isAt(CLASS_ESCAPE);
            classAtom();
            if (accept(RANGE_DASH)) {
                output.append(startsWithClass || isAt(CLASS_ESCAPE) ? "\\-" : "-");
                classAtom();
            }
            checkSize();
        }
        output.append(']');
    }

    private void classAtom() {
        if (position == source.length()) {
            throw new IllegalArgumentException("missing closing ]");
        }
        if (accept(POSIX_CLASS)) {
            throw unexpected(token.group());
        }
        output.append(accept(CLASS_ESCAPE) ? classEscape() : CharacterClasses.literal(character()));
    }

    private String classEscape() {
        char letter = token.group(1).charAt(0);
        return switch (letter) {
            case 's', 'S' -> CharacterClasses.whitespace(letter == 'S');
            case 'p', 'P' -> CharacterClasses.property(token.group(2), letter == 'P');
            default -> token.group();
        };
    }

    private int character() {
        if (!accept('\\')) {
            return nextCodePoint();
        }
        if (accept(SURROGATE_PAIR)) {
            return Character.toCodePoint(
                    (char) Integer.parseInt(token.group(1), 16),
                    (char) Integer.parseInt(token.group(2), 16));
        }
        if (accept(HEXADECIMAL)) {
            return Integer.parseInt(token.group().replaceAll("[xu{}]", ""), 16);
        }
        if (accept(CONTROL)) {
            return token.group().charAt(1) % 32;
        }
        if (accept(NUL)) {
            return 0;
        }
        if (position == source.length()) {
            throw unexpected("\\");
        }
        int escaped = nextCodePoint();
        int control = "btnvfr".indexOf(escaped); // in the order of ASCII
        if (control >= 0) {
            return '\b' + control;
        }
        if (escaped < 128 && Character.isLetterOrDigit(escaped)) {
            throw unexpected("\\" + Character.toString(escaped));
        }
        return escaped;
    }

    private int nextCodePoint() {
        int codePoint = source.codePointAt(position);
        position += Character.charCount(codePoint);
        return codePoint;
    }

    private boolean isAt(Pattern expected) {
        return token.usePattern(expected).region(position, source.length()).lookingAt();
    }

    private boolean accept(Pattern expected) {
        boolean isFound = isAt(expected);
        if (isFound) {
            position = token.end();
        }
        return isFound;
    }

    private boolean accept(char expected) {
        boolean isFound = position < source.length() && source.charAt(position) == expected;
        if (isFound) {
            position++;
        }
        return isFound;
    }

    private static IllegalArgumentException unexpected(String text) {
        return new IllegalArgumentException(
                "'" + text + "' is not supported ECMAScript syntax here");
    }

    private static IllegalArgumentException unsupportedLookaround() {
        return new IllegalArgumentException(
                "the only supported lookaround is a lookahead right after a ^ that anchors the whole pattern");
    }
}
