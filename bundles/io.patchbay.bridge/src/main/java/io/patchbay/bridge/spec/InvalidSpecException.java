package io.patchbay.bridge.spec;

/**
 * Thrown when a link or mapping specification is invalid. The message is intended for operators.
 */
public final class InvalidSpecException extends Exception {
    private static final long serialVersionUID = 1;

    public InvalidSpecException(String message) {
        super(message);
    }

    /** Returns a copy whose message is prefixed with the given name. */
    public InvalidSpecException withPrefix(String name) {
        return new InvalidSpecException(name + ": " + getMessage());
    }
}
