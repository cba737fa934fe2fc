package io.patchbay.jsonschema;

import java.lang.Character.UnicodeScript;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;

/**
 * Writes the character classes of ECMAScript as ranges for RE2, whose own Unicode tables are older
 * than those of the JDK and lack most names. Thread-safe.
 */
final class CharacterClasses {
    /** The general categories, by the value of {@link Character#getType(int)}. */
    private static final List<String> CATEGORIES =
            List.of(
                    """
                    Cn,Unassigned Lu,Uppercase_Letter,LC,Cased_Letter Ll,Lowercase_Letter,LC,Cased_Letter
                    Lt,Titlecase_Letter,LC,Cased_Letter Lm,Modifier_Letter Lo,Other_Letter
                    Mn,Nonspacing_Mark Me,Enclosing_Mark Mc,Spacing_Mark Nd,Decimal_Number,digit
                    Nl,Letter_Number No,Other_Number Zs,Space_Separator Zl,Line_Separator
                    Zp,Paragraph_Separator Cc,Control,cntrl Cf,Format - Co,Private_Use Cs,Surrogate
                    Pd,Dash_Punctuation Ps,Open_Punctuation Pe,Close_Punctuation
                    Pc,Connector_Punctuation Po,Other_Punctuation Sm,Math_Symbol Sc,Currency_Symbol
                    Sk,Modifier_Symbol So,Other_Symbol Pi,Initial_Punctuation Pf,Final_Punctuation\
                    """
                            .split("\\s", -1));

    private static final Map<String, String> MAJOR_CATEGORIES =
            Map.of(
                    "Letter",
                    "L",
                    "Mark",
                    "M",
                    "Number",
                    "N",
                    "Other",
                    "C",
                    "Punctuation",
                    "P",
                    "Separator",
                    "Z",
                    "Symbol",
                    "S");

    /** Finding ranges takes milliseconds. The keys are a fixed set of names. */
    private static final Map<String, String> RANGES = new ConcurrentHashMap<>();

    private CharacterClasses() {}

    static String literal(int codePoint) {
        return "\\x{" + Integer.toHexString(codePoint) + "}";
    }

    static String whitespace(boolean isNegated) {
        return ranges("\\s", c -> isSpace(c) || c == 0xFEFF, isNegated);
    }

    private static boolean isSpace(int c) {
        return Character.isSpaceChar(c) || (c >= '\t' && c <= '\r');
    }

    /**
     * @throws IllegalArgumentException if the property is not supported
     */
    static String property(String name, boolean isNegated) {
        if (name.startsWith("Script=") || name.startsWith("sc=")) {
            UnicodeScript script = script(name);
            return ranges("sc=" + script, c -> UnicodeScript.of(c) == script, isNegated);
        }
        IntPredicate members =
                switch (name) {
                    case "Any" -> c -> true;
                    case "ASCII" -> c -> c < 128;
                    case "Alphabetic", "Alpha" -> Character::isAlphabetic;
                    case "Assigned" -> Character::isDefined;
                    case "Emoji" -> Character::isEmoji;
                    case "Emoji_Component" -> Character::isEmojiComponent;
                    case "Emoji_Modifier" -> Character::isEmojiModifier;
                    case "Emoji_Modifier_Base" -> Character::isEmojiModifierBase;
                    case "Emoji_Presentation" -> Character::isEmojiPresentation;
                    case "Extended_Pictographic" -> Character::isExtendedPictographic;
                    case "Ideographic" -> Character::isIdeographic;
                    case "Lowercase", "Lower" -> Character::isLowerCase;
                    case "Regional_Indicator" -> c -> c >= 0x1F1E6 && c <= 0x1F1FF;
                    case "Uppercase", "Upper" -> Character::isUpperCase;
                    case "White_Space" -> c -> isSpace(c) || c == 0x85;
                    default -> category(name.replaceFirst("^(General_Category|gc)=", ""));
                };
        return ranges(name, members, isNegated);
    }

    private static UnicodeScript script(String name) {
        try {
            return UnicodeScript.forName(name.substring(name.indexOf('=') + 1));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("'" + name + "' names no known script", e);
        }
    }

    private static IntPredicate category(String name) {
        String major = MAJOR_CATEGORIES.getOrDefault(name, name);
        var types = new BitSet();
        for (int type = 0; type < CATEGORIES.size(); type++) {
            String aliases = CATEGORIES.get(type);
            types.set(
                    type,
                    aliases.substring(0, 1).equals(major)
                            || List.of(aliases.split(",", -1)).contains(name));
        }
        if (types.isEmpty()) {
            throw new IllegalArgumentException(
                    "the Unicode property '" + name + "' is not supported");
        }
        return c -> types.get(Character.getType(c));
    }

    private static String ranges(String name, IntPredicate members, boolean isNegated) {
        return RANGES.computeIfAbsent(
                isNegated ? "^" + name : name,
                unused -> findRanges(isNegated ? members.negate() : members));
    }

    private static String findRanges(IntPredicate members) {
        var ranges = new StringBuilder();
        boolean isInRange = false;
        for (int c = 0; c <= Character.MAX_CODE_POINT + 1; c++) {
            if (isInRange != (c <= Character.MAX_CODE_POINT && members.test(c))) {
                ranges.append(isInRange ? "-" + literal(c - 1) : literal(c));
                isInRange = !isInRange;
            }
        }
        return ranges.isEmpty() ? "\\P{Any}" : ranges.toString();
    }
}
