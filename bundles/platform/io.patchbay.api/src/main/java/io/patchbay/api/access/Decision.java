package io.patchbay.api.access;

/** The decision of an {@link Authorizer}. */
public enum Decision {
    /** This authorizer allows the action. */
    ALLOW,
    /** The action is denied with {@code wamp.error.not_authorized}. */
    DENY,
    /**
     * The check itself failed; the action is denied with {@code wamp.error.authorization_failed}.
     */
    FAILED
}
