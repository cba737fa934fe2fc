package io.patchbay.spi.realm;

/**
 * The policy for disclosing a caller's identity to the callee, or a publisher's identity to
 * subscribers.
 */
public enum DisclosurePolicy {
    /** Discloses the identity if either side requests it. */
    ON_REQUEST,
    ALWAYS,
    NEVER
}
