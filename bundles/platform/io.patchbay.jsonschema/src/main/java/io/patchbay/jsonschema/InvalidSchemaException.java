package io.patchbay.jsonschema;

/** Refuses a schema. The message is a noun phrase for what was expected. */
final class InvalidSchemaException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    /**
     * @param location that of the keyword in the source, such as {@code #/items/pattern}
     */
    InvalidSchemaException(String location, String problem) {
        super("a JSON Schema: " + location + ": " + problem);
    }
}
