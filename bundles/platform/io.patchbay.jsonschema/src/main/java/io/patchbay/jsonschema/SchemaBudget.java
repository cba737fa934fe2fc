package io.patchbay.jsonschema;

/** Limits memory that can be far larger than the source of a schema. Not thread-safe. */
final class SchemaBudget {
    private final String subject;
    private long remainingBytes;

    /**
     * @param subject a plural noun phrase for what is limited
     */
    SchemaBudget(String subject, long limitBytes) {
        this.subject = subject;
        remainingBytes = limitBytes;
    }

    /**
     * @throws InvalidSchemaException if the budget is exceeded
     */
    void charge(long bytes, String location) {
        remainingBytes -= bytes;
        if (remainingBytes < 0) {
            throw new InvalidSchemaException(location, subject + " are too large for the heap");
        }
    }
}
