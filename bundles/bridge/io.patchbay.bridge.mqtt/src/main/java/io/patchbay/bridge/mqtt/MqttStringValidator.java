package io.patchbay.bridge.mqtt;

import static io.patchbay.api.config.SettingsBinder.requireSecret;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Optional;

/**
 * Validates MQTT strings. Sending a packet with a forbidden code point would close the connection.
 */
final class MqttStringValidator {
    /** The maximum length of an MQTT string or binary field. */
    static final int MAX_BYTES = 65_535;

    private static final int FIRST_NONCHARACTER = 0xFDD0;
    private static final int LAST_NONCHARACTER = 0xFDEF;
    private static final int PLANE_END_MASK = 0xFFFE;

    private MqttStringValidator() {}

    /** Checks a setting that is sent as an MQTT string. */
    static void requireValid(Optional<String> text, String key) {
        requireSecret(
                text.stream().allMatch(MqttStringValidator::isValid),
                key,
                "text of at most 65535 bytes without control characters");
    }

    /** Checks a setting that is sent as binary data. */
    static void requireFits(Optional<byte[]> data, String key) {
        requireSecret(
                data.stream().allMatch(bytes -> bytes.length <= MAX_BYTES),
                key,
                "at most 65535 bytes");
    }

    static boolean isValid(String text) {
        return fits(text) && text.codePoints().noneMatch(MqttStringValidator::isForbidden);
    }

    private static boolean fits(String text) {
        return text.length() <= MAX_BYTES / 3 || text.getBytes(UTF_8).length <= MAX_BYTES;
    }

    /**
     * Checks the length and all code points of a string.
     *
     * @param fieldName the field name for the error message
     * @throws IllegalArgumentException if the string is too long or contains a forbidden code point
     */
    static void validate(String fieldName, String text) {
        if (!fits(text)) {
            throw new IllegalArgumentException(
                    "'%.64s' is longer than the 65535 bytes that MQTT allows".formatted(fieldName));
        }
        int codePoint;
        for (int i = 0; i < text.length(); i += Character.charCount(codePoint)) {
            codePoint = text.codePointAt(i);
            if (isForbidden(codePoint)) {
                throw new IllegalArgumentException(
                        "'%.64s' contains U+%04X, which MQTT does not allow"
                                .formatted(fieldName, codePoint));
            }
        }
    }

    /**
     * Returns whether the code point is a control character, an unpaired surrogate or a Unicode
     * noncharacter.
     */
    private static boolean isForbidden(int codePoint) {
        if (codePoint >= ' ' && codePoint <= '~') {
            return false; // fast path for printable ASCII
        }
        return Character.isISOControl(codePoint)
                || Character.getType(codePoint) == Character.SURROGATE
                || (codePoint & PLANE_END_MASK) == PLANE_END_MASK
                || (codePoint >= FIRST_NONCHARACTER && codePoint <= LAST_NONCHARACTER);
    }
}
