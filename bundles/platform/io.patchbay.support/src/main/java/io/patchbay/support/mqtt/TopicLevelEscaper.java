package io.patchbay.support.mqtt;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * A one-to-one mapping between MQTT topic levels and WAMP URI components.
 *
 * <p>A character that is valid in only one protocol is percent-encoded in the other: {@code .} in
 * MQTT is {@code %2E} in WAMP, and {@code /} in WAMP is {@code %2F} in MQTT. An empty level, which
 * WAMP does not allow, becomes a single {@code %}. Text that already looks like such an escape gets
 * an additional {@code 25} after its {@code %}, which the reverse mapping removes. All other text
 * is unchanged.
 */
final class TopicLevelEscaper {
    private static final String PERCENT_CODE = "25";

    /** Common characters that never need escaping. */
    private static final String SAFE_CHARACTERS =
            "abcdefghijklmnopqrstuvwxyz0123456789_-ABCDEFGHIJKLMNOPQRSTUVWXYZ";

    private static final EscapeTable MQTT_ONLY =
            EscapeTable.of(c -> c == '.' || Character.isWhitespace(c) || Character.isSpaceChar(c));
    private static final EscapeTable WAMP_ONLY =
            EscapeTable.of(
                    c ->
                            c == '/'
                                    || c == '+'
                                    || (Character.isISOControl(c) && !Character.isWhitespace(c)));

    /**
     * The characters that are valid in only one protocol, and their codes without the leading
     * {@code %}.
     */
    private record EscapeTable(Map<Character, String> codes, Map<String, Character> characters) {
        static EscapeTable of(IntPredicate isIncluded) {
            var table = new EscapeTable(new HashMap<>(), new LinkedHashMap<>());
            HexFormat hex = HexFormat.ofDelimiter("%").withUpperCase();
            for (int c :
                    IntStream.rangeClosed(0, Character.MAX_VALUE).filter(isIncluded).toArray()) {
                String code = hex.formatHex(Character.toString(c).getBytes(StandardCharsets.UTF_8));
                table.codes.put((char) c, code);
                table.characters.put(code, (char) c);
            }
            return table;
        }

        /** Returns the code that starts at the index, or an empty string if there is none. */
        String codeAt(String text, int index) {
            for (String code : characters.keySet()) {
                if (text.startsWith(code, index)) {
                    return code;
                }
            }
            return "";
        }
    }

    private TopicLevelEscaper() {}

    static String toWamp(String level) {
        if (isPlain(level)) {
            return level;
        }
        if (isEmptyLevel(level)) {
            return level.isEmpty() ? "%" : "%" + PERCENT_CODE + level.substring(1);
        }
        return translate(level, MQTT_ONLY, WAMP_ONLY);
    }

    static String toMqtt(String component) {
        if (isPlain(component)) {
            return component;
        }
        if (component.startsWith("%") && isEmptyLevel(component)) {
            return component.length() == 1
                    ? ""
                    : "%" + component.substring(1 + PERCENT_CODE.length());
        }
        return translate(component, WAMP_ONLY, MQTT_ONLY);
    }

    /**
     * Returns whether the text is non-empty and consists only of safe characters, which is the
     * common case.
     */
    private static boolean isPlain(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (SAFE_CHARACTERS.indexOf(text.charAt(i)) < 0) {
                return false;
            }
        }
        return !text.isEmpty();
    }

    /** Returns whether the text is an empty level, escaped zero or more times. */
    private static boolean isEmptyLevel(String text) {
        return text.isEmpty()
                || (text.charAt(0) == '%' && skipPercentCodes(text, 1) == text.length());
    }

    /** Returns the index after the run of {@code 25} codes that starts at the given index. */
    private static int skipPercentCodes(String text, int from) {
        int index = from;
        while (text.startsWith(PERCENT_CODE, index)) {
            index += PERCENT_CODE.length();
        }
        return index;
    }

    /**
     * Translates text from the source protocol to the target protocol.
     *
     * @param source the characters that are valid only in the source protocol
     * @param target the characters that are valid only in the target protocol
     */
    private static String translate(String text, EscapeTable source, EscapeTable target) {
        var result = new StringBuilder(text.length() + 8);
        int index = 0;
        while (index < text.length()) {
            char character = text.charAt(index);
            if (character != '%') {
                String code = source.codes.get(character);
                if (code == null) {
                    result.append(character);
                } else {
                    result.append('%').append(code);
                }
                index++;
                continue;
            }
            int code = skipPercentCodes(text, index + 1);
            String sourceCode = source.codeAt(text, code);
            String targetCode = target.codeAt(text, code);
            result.append('%');
            if (!sourceCode.isEmpty()) {
                result.append(PERCENT_CODE).append(text, index + 1, code).append(sourceCode);
                index = code + sourceCode.length();
            } else if (targetCode.isEmpty()) {
                index++;
            } else if (code > index + 1) {
                result.append(text, index + 1 + PERCENT_CODE.length(), code).append(targetCode);
                index = code + targetCode.length();
            } else {
                char unescaped = target.characters.getOrDefault(targetCode, '%');
                result.setCharAt(result.length() - 1, unescaped);
                index = code + targetCode.length();
            }
        }
        return result.toString();
    }
}
