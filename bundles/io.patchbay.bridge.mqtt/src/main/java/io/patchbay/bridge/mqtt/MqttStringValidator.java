package io.patchbay.bridge.mqtt;

/**
 * Validates MQTT strings. Sending a packet with a forbidden code point would close the connection.
 */
final class MqttStringValidator {
    private static final int FIRST_NONCHARACTER = 0xFDD0;
    private static final int LAST_NONCHARACTER = 0xFDEF;
    private static final int PLANE_END_MASK = 0xFFFE;

    private MqttStringValidator() {}

    /**
     * Checks all code points of a string.
     *
     * @param fieldName the field name for the error message
     * @throws IllegalArgumentException if the string contains a forbidden code point
     */
    static void validate(String fieldName, String text) {
        int codePoint;
        for (int i = 0; i < text.length(); i += Character.charCount(codePoint)) {
            codePoint = text.codePointAt(i);
            if (isForbidden(codePoint)) {
                throw new IllegalArgumentException(
                        "'%s' contains U+%04X, which MQTT does not allow"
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
