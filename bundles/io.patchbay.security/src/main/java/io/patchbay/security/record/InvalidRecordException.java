package io.patchbay.security.record;

/**
 * Indicates an invalid security record. The message is intended for the operator or caller that
 * supplied it.
 */
public final class InvalidRecordException extends Exception {
    private static final long serialVersionUID = 1;

    private final Reason reason;
    private final String field;

    /** The machine-readable cause. */
    public enum Reason {
        INVALID,
        MISSING,
        EXISTS,
        NO_SUCH_GROUP,
        NO_SUCH_USER,
        NO_SUCH_ROLE
    }

    public InvalidRecordException(String message) {
        this(message, Reason.INVALID);
    }

    public InvalidRecordException(String message, Reason reason) {
        this(message, reason, "");
    }

    /**
     * @param field the path of the invalid field, such as {@code groups/0}
     */
    public InvalidRecordException(String message, Reason reason, String field) {
        super(message);
        this.reason = reason;
        this.field = field;
    }

    public Reason reason() {
        return reason;
    }

    /** Returns the path of the invalid field, or an empty string for the whole document. */
    public String field() {
        return field;
    }
}
