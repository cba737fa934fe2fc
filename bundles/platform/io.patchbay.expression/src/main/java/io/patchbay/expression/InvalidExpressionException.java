package io.patchbay.expression;

/**
 * Thrown when an expression cannot be compiled. The message gives the location, the expression and
 * what was expected.
 */
public final class InvalidExpressionException extends Exception {
    private static final long serialVersionUID = 1;

    private final String pointer;
    private final String expression;
    private final String reason;

    InvalidExpressionException(String pointer, String expression, String reason) {
        super((pointer.isEmpty() ? "" : pointer + ": ") + "'" + expression + "': " + reason);
        this.pointer = pointer;
        this.expression = expression;
        this.reason = reason;
    }

    /** Returns the location of the expression in its document as a JSON Pointer (RFC 6901). */
    public String pointer() {
        return pointer;
    }

    /** Returns the complete string that contains the expression. */
    public String expression() {
        return expression;
    }

    /** Returns a description of the error, including the character position if there is one. */
    public String reason() {
        return reason;
    }
}
