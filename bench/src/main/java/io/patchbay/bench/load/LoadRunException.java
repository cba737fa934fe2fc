package io.patchbay.bench.load;

/**
 * Thrown when a run cannot continue or its measurement is invalid. The message is shown to the
 * user.
 */
final class LoadRunException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    LoadRunException(String message) {
        super(message);
    }
}
