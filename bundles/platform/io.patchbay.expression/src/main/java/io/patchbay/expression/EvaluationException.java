package io.patchbay.expression;

/**
 * Thrown when an expression cannot be evaluated, for example because it reads a missing field. The
 * message names the path that was read but not its value. Has no stack trace.
 */
public final class EvaluationException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String path;
    private final String pointer;
    private final boolean isMissingField;

    EvaluationException(String path, String reason) {
        this(path, reason, "", false);
    }

    private EvaluationException(
            String path, String reason, String pointer, boolean isMissingField) {
        super(reason, null, false, false);
        this.path = path;
        this.pointer = pointer;
        this.isMissingField = isMissingField;
    }

    static EvaluationException missingField(String path) {
        return new EvaluationException(path, path + " is missing", "", true);
    }

    boolean isMissingField() {
        return isMissingField;
    }

    EvaluationException withPointer(String newPointer) {
        return pointer.isEmpty()
                ? new EvaluationException(
                        path, String.valueOf(getMessage()), newPointer, isMissingField)
                : this;
    }

    /**
     * Returns the path of the expression's input, for example {@code request.body.name}, or an
     * empty string for a literal. Callers can use it to distinguish invalid input from a faulty
     * expression.
     */
    public String path() {
        return path;
    }

    /** Returns the location of the expression in its document as a JSON Pointer (RFC 6901). */
    public String pointer() {
        return pointer;
    }
}
