package io.patchbay.core.quota;

import io.patchbay.spi.realm.Quota;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * Charges the messages of one session to its own and its realm's token buckets, and computes how
 * long the session must then wait. Confined to the session's event loop.
 *
 * <p>A large message is charged to the realm in slices, each after the previous one is repaid. Its
 * sender thus waits for the whole message while the realm's other sessions take turns.
 */
final class SessionRateLimiter {
    private static final int SLICES_PER_SECOND = 20;

    /** Caps how long the unpaid bytes of one sender that cannot wait may hold up the realm. */
    private static final int MAX_SETTLEMENT_SECONDS = 10;

    final RealmRates realm;
    private final TokenBucket messages;
    private final TokenBucket bytes;
    private long unpaidBytes;
    private long resumeAtNanos;
    private Quota cause = Quota.MESSAGE_RATE;

    SessionRateLimiter(RealmRates realm, long nowNanos) {
        this.realm = realm;
        this.messages = new TokenBucket(Quota.SESSION_MESSAGE_RATE, realm.quotas);
        this.bytes = new TokenBucket(Quota.SESSION_BYTE_RATE, realm.quotas);
        this.resumeAtNanos = nowNanos;
    }

    /** Records input. The realm's byte bucket is charged by {@link #delayNanos}. */
    void charge(int messageCount, int byteCount, long nowNanos) {
        if (messageCount > 0) {
            take(messages, messageCount, nowNanos);
            take(realm.messages, messageCount, nowNanos);
        }
        take(bytes, byteCount, nowNanos);
        unpaidBytes += byteCount;
    }

    /** Makes a new session wait for the realm's debt, so that reconnecting does not evade it. */
    void chargeJoin(long nowNanos) {
        take(realm.messages, 0, nowNanos);
        take(realm.bytes, 0, nowNanos);
    }

    /** Returns how long to wait before asking again, or 0 if the session may send. */
    long delayNanos(long nowNanos) {
        long slice = Math.ceilDiv(realm.bytes.rate(), SLICES_PER_SECOND);
        boolean hasDebt = false;
        while (unpaidBytes > 0 && !hasDebt) {
            long paid = Math.min(unpaidBytes, slice);
            unpaidBytes -= paid;
            hasDebt = take(realm.bytes, paid, nowNanos);
        }
        return Math.max(0, resumeAtNanos - nowNanos);
    }

    /** Returns the quota that caused the latest delay. */
    Quota cause() {
        return cause;
    }

    /** Charges the unpaid bytes to the realm at once. */
    void settle(long nowNanos) {
        if (unpaidBytes > 0) {
            long cap = Math.min(realm.bytes.rate(), Integer.MAX_VALUE) * MAX_SETTLEMENT_SECONDS;
            realm.bytes.take(Math.min(unpaidBytes, cap), nowNanos);
            unpaidBytes = 0;
        }
    }

    /** Returns a quota that has no tokens left, or {@code null}. */
    @Nullable Quota findExhausted(long nowNanos) {
        for (TokenBucket bucket : List.of(messages, bytes, realm.messages, realm.bytes)) {
            if (bucket.isEmpty(nowNanos)) {
                return bucket.quota();
            }
        }
        return null;
    }

    /** Takes tokens and returns whether the bucket is in debt. */
    private boolean take(TokenBucket bucket, long tokens, long nowNanos) {
        long delay = bucket.take(tokens, nowNanos);
        if (delay > 0 && delay > resumeAtNanos - nowNanos) {
            resumeAtNanos = nowNanos + delay;
            cause = bucket.quota();
        }
        return delay > 0;
    }
}
