package io.patchbay.spi.realm;

/**
 * Fails a login stage with {@link JoinDecision#THROTTLED} or the reason that a dynamic
 * authenticator gave. Has no stack trace.
 */
public final class LoginRejectedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final transient JoinDecision.Rejected rejection;

    public LoginRejectedException(JoinDecision.Rejected rejection) {
        super(rejection.reason().toString(), null, false, false);
        this.rejection = rejection;
    }

    /** Returns the reason and message for ABORT. */
    public JoinDecision.Rejected rejection() {
        return rejection;
    }
}
