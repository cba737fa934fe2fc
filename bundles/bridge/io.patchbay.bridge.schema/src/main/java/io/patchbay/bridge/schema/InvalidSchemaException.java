package io.patchbay.bridge.schema;

/**
 * Thrown when a schema does not exist or cannot be used. Whether the record or the configuration is
 * at fault depends on which of them selected the schema.
 */
public final class InvalidSchemaException extends Exception {
    private static final long serialVersionUID = 1;
    private static final int MAX_MESSAGE_LENGTH = 300;

    /** Creates an exception. Long messages are truncated, because parsers quote the schema. */
    public InvalidSchemaException(String message) {
        super(message.substring(0, Math.min(message.length(), MAX_MESSAGE_LENGTH)));
    }
}
