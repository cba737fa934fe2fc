package io.patchbay.spi.store;

/**
 * Thrown when a record exists but its value is corrupt. Callers must not treat the record as
 * absent.
 */
public final class CorruptRecordException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public CorruptRecordException(String map, String key) {
        super("the value of key " + key + " in map " + map + " is corrupt");
    }
}
