package io.patchbay.bridge.mqtt;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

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

    /**
     * Escape codes of the characters that are valid only in MQTT, and of those valid only in WAMP.
     */
    private final Map<Character, String> mqttOnlyCharacters = new HashMap<>();

    private final Map<Character, String> wampOnlyCharacters = new HashMap<>();

    /** The inverse maps, keyed by escape code without the leading percent sign. */
    private final Map<String, Character> mqttCodes = new LinkedHashMap<>();

    private final Map<String, Character> wampCodes = new LinkedHashMap<>();

    TopicLevelEscaper() {
        add('.', mqttOnlyCharacters, mqttCodes);
        for (int i = 0; i <= Character.MAX_VALUE; i++) {
            if (Character.isWhitespace(i) || Character.isSpaceChar(i)) {
                add((char) i, mqttOnlyCharacters, mqttCodes);
            }
        }
        add('/', wampOnlyCharacters, wampCodes);
        add('+', wampOnlyCharacters, wampCodes);
        for (int i = 0; i <= Character.MAX_VALUE; i++) {
            if (Character.isISOControl(i) && !Character.isWhitespace(i)) {
                add((char) i, wampOnlyCharacters, wampCodes);
            }
        }
    }

    private static void add(
            char character, Map<Character, String> characters, Map<String, Character> codes) {
        String code =
                switch (character) {
                    case '.' -> "2E";
                    case ' ' -> "20";
                    default ->
                            URLEncoder.encode(String.valueOf(character), StandardCharsets.UTF_8)
                                    .substring(1);
                };
        characters.put(character, code);
        codes.put(code, character);
    }

    String toWamp(String level) {
        if (isPlain(level)) {
            return level;
        }
        if (isEmptyLevel(level)) {
            return level.isEmpty() ? "%" : "%" + PERCENT_CODE + level.substring(1);
        }
        return translate(level, mqttOnlyCharacters, mqttCodes, wampCodes);
    }

    String toMqtt(String component) {
        if (isPlain(component)) {
            return component;
        }
        if (component.startsWith("%") && isEmptyLevel(component)) {
            return component.length() == 1
                    ? ""
                    : "%" + component.substring(1 + PERCENT_CODE.length());
        }
        return translate(component, wampOnlyCharacters, wampCodes, mqttCodes);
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
     * @param sourceOnlyCharacters escape codes of the characters that are invalid in the target
     *     protocol
     * @param sourceCodes the same characters by escape code
     * @param targetCodes the characters that are invalid in the source protocol, by escape code
     */
    private static String translate(
            String text,
            Map<Character, String> sourceOnlyCharacters,
            Map<String, Character> sourceCodes,
            Map<String, Character> targetCodes) {
        var result = new StringBuilder(text.length() + 8);
        int index = 0;
        while (index < text.length()) {
            char character = text.charAt(index);
            if (character != '%') {
                String code = sourceOnlyCharacters.get(character);
                if (code == null) {
                    result.append(character);
                } else {
                    result.append('%').append(code);
                }
                index++;
                continue;
            }
            int code = skipPercentCodes(text, index + 1);
            String sourceCode = codeAt(text, code, sourceCodes);
            String targetCode = codeAt(text, code, targetCodes);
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
                result.setCharAt(result.length() - 1, targetCodes.getOrDefault(targetCode, '%'));
                index = code + targetCode.length();
            }
        }
        return result.toString();
    }

    private static String codeAt(String text, int index, Map<String, Character> codes) {
        for (String code : codes.keySet()) {
            if (text.startsWith(code, index)) {
                return code;
            }
        }
        return "";
    }
}
