package io.patchbay.core.quota;

/** Signals that a quota refuses a new session. The message is meant for the client. */
public final class QuotaExceededException extends Exception {
    private static final long serialVersionUID = 1;

    QuotaExceededException(String message) {
        super(message, null, false, false);
    }
}
