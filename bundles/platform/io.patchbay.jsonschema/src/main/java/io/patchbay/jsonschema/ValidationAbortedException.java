package io.patchbay.jsonschema;

/** Signals that a value cannot be validated, which makes it invalid. Has no stack trace. */
final class ValidationAbortedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String pointer;

    ValidationAbortedException(String pointer, String detail) {
        super(detail, null, false, false);
        this.pointer = pointer;
    }

    String pointer() {
        return pointer;
    }
}
