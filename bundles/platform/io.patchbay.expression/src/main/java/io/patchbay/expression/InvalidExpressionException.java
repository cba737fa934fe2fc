package io.patchbay.expression;

/**
 * Thrown when an expression cannot be compiled. The message gives the location, the expression and
 * what was expected.
 */
public final class InvalidExpressionException extends Exception {
    private static final long serialVersionUID = 1;

    private final String pointer;

    InvalidExpressionException(String pointer, String expression, String reason) {
        super((pointer.isEmpty() ? "" : pointer + ": ") + "'" + expression + "': " + reason);
        this.pointer = pointer;
    }

    /** Returns the location of the expression in its document as a JSON Pointer (RFC 6901). */
    public String pointer() {
        return pointer;
    }
}
