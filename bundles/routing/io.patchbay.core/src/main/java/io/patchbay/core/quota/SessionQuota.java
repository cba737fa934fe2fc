package io.patchbay.core.quota;

import io.patchbay.core.runtime.FlowControlled;
import io.patchbay.spi.realm.Quota;

import org.jspecify.annotations.Nullable;

/**
 * A session's use of its realm's quotas. Methods that can refuse return the error text, or {@code
 * null} on success. The defaults limit nothing. Confined to the session's event loop.
 */
public interface SessionQuota {
    /** The quota of the router's own sessions and of proxies for sessions on other nodes. */
    SessionQuota EXEMPT = new SessionQuota() {};

    default @Nullable String acquireSubscription() {
        return null;
    }

    default void releaseSubscription() {}

    default @Nullable String acquireRegistration() {
        return null;
    }

    default void releaseRegistration() {}

    /** Counts a refusal by a quota that is enforced elsewhere. */
    default void countRefusal(Quota quota) {}

    /** Returns whether input has to be charged. */
    default boolean isRateLimited() {
        return false;
    }

    /** Pauses a session that has just joined while its realm exceeds a rate. */
    default void throttleJoin(FlowControlled sender) {}

    /** Charges input, and pauses the sender for as long as a rate is exceeded. */
    default void throttle(FlowControlled sender, int messages, int bytes) {}

    /** Charges a request of a client that cannot be paused, or refuses it. */
    default @Nullable String acquireRequest(int bytes) {
        return null;
    }

    /** Releases everything that the session holds, and lifts its pause. Idempotent. */
    default void close() {}
}
