package io.patchbay.api.config;

/**
 * Thrown when a configuration value is invalid. The message gives the operator the file, the key,
 * the value and what was expected.
 */
public final class InvalidSettingException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String message;

    public InvalidSettingException(String source, String key, Object value, String expectation) {
        message = source + ": " + key + " = " + value + ": expected " + expectation;
    }

    @Override
    public String getMessage() {
        return message;
    }
}
