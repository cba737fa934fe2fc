package io.patchbay.security.realm;

import io.patchbay.api.session.Authentication;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A constant-size summary of a realm's token sessions, which tells {@link TokenSessionCloser} when
 * a scan is needed. It may cover sessions that have ended. A new instance requests a scan, because
 * sessions survive a restart of this bundle. Thread-safe.
 */
final class TokenSessionTracker {
    /** The earliest expiry, in seconds since the epoch. */
    final AtomicLong nextExpiry = new AtomicLong();

    /** The earliest expiry that is enforced whatever the realm's settings are. */
    final AtomicLong nextEnforcedExpiry = new AtomicLong();

    /** Whether any session presented a ticket or token that the realm can revoke. */
    final AtomicBoolean hasRevocable = new AtomicBoolean(true);

    void track(Authentication verified) {
        if (verified.expiresAt() < nextExpiry.get()) {
            nextExpiry.accumulateAndGet(verified.expiresAt(), Math::min);
        }
        if (verified.isExpiryEnforced()) {
            nextEnforcedExpiry.accumulateAndGet(verified.expiresAt(), Math::min);
        }
        if (verified.token() != null) {
            hasRevocable.set(true);
        }
    }
}
