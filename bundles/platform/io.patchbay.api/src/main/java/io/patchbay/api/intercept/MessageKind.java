package io.patchbay.api.intercept;

/** The kinds of messages that an {@link Interceptor} can select. */
public enum MessageKind {
    /** A PUBLISH. */
    PUBLICATION,
    /** A CALL, and each further part of a progressive call. */
    CALL,
    /** A callee's final or progressive result. */
    RESULT,
    /**
     * A callee's error. If the callee is on another node, this includes the errors with which that
     * node ends the call, such as {@code wamp.error.canceled}.
     */
    ERROR
}
