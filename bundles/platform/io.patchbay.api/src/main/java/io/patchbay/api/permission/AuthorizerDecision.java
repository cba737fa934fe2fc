package io.patchbay.api.permission;

/**
 * The decision of the dynamic authorizers on one {@link AuthorizationRequest}. Dynamic authorizers
 * are WAMP procedures that a realm's configuration names; a plug-in implements {@code
 * io.patchbay.api.access.Authorizer} instead.
 */
public enum AuthorizerDecision {
    ALLOW,
    /** The request is allowed, and its caller or publisher is to be disclosed. */
    ALLOW_AND_DISCLOSE,
    DENY,
    /** An authorizer failed or returned an invalid result. */
    FAILED,
    /** The permissions were replaced; the request must be checked with the new ones. */
    RETRY;

    public boolean isAllowed() {
        return this == ALLOW || this == ALLOW_AND_DISCLOSE;
    }
}
