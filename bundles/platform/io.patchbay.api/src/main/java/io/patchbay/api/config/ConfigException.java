package io.patchbay.api.config;

/**
 * Thrown when a configuration is invalid. The message is intended for the operator: it gives the
 * source, the path, the value and what was expected.
 */
public class ConfigException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String path;
    private final boolean missing;

    /** Creates an exception for a whole document, such as a file with a syntax error. */
    public ConfigException(String message) {
        this(message, "", false);
    }

    /** Creates an exception for a property of a {@code .cfg} file. */
    public ConfigException(String source, String key, Object value, String expected) {
        this(source + ": " + key + " = " + value + ": expected " + expected, key, false);
    }

    /** Creates an exception from a message that already contains the path. */
    public ConfigException(String message, String path, boolean missing) {
        super(message);
        this.path = path;
        this.missing = missing;
    }

    /** Returns the JSON pointer or property name, or an empty string for the whole document. */
    public String path() {
        return path;
    }

    /** Returns whether a required value is absent. */
    public boolean isMissing() {
        return missing;
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }
}
