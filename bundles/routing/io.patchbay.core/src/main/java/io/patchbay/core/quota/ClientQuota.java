package io.patchbay.core.quota;

import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.core.runtime.FlowControlled;
import io.patchbay.spi.realm.Quota;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** The quota of a session that joined with a handshake. Confined to the session's event loop. */
final class ClientQuota implements SessionQuota {
    /** Lets tokens accumulate, so that a fast sender is not paused after every message. */
    private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** The interval at which a paused session checks whether the rate limits have changed. */
    private static final long RECHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

    final long sessionId;
    final String authid;

    private final QuotaTracker realm;
    private final EventLoopExecutor loop;
    private final boolean countsForUser;
    private int subscriptions;
    private int registrations;
    private @Nullable SessionRateLimiter limiter;
    private @Nullable Pause pause;
    private boolean isClosed;

    ClientQuota(
            QuotaTracker realm,
            EventLoopExecutor loop,
            long sessionId,
            String authid,
            boolean countsForUser) {
        this.realm = realm;
        this.loop = loop;
        this.sessionId = sessionId;
        this.authid = authid;
        this.countsForUser = countsForUser;
    }

    /** Counts the session, or returns the error text and counts nothing. */
    @Nullable String open() {
        if (!realm.tryAcquire(Quota.SESSIONS)) {
            return refuse(Quota.SESSIONS);
        }
        if (countsForUser && !realm.tryAcquireUserSession(authid)) {
            realm.release(Quota.SESSIONS, 1);
            return refuse(Quota.USER_SESSIONS);
        }
        return null;
    }

    @Override
    public @Nullable String acquireSubscription() {
        String refusal = acquire(Quota.SUBSCRIPTIONS, Quota.SESSION_SUBSCRIPTIONS, subscriptions);
        if (refusal == null) {
            subscriptions++;
        }
        return refusal;
    }

    @Override
    public void releaseSubscription() {
        if (!isClosed) {
            subscriptions--;
            realm.release(Quota.SUBSCRIPTIONS, 1);
        }
    }

    @Override
    public @Nullable String acquireRegistration() {
        String refusal = acquire(Quota.REGISTRATIONS, Quota.SESSION_REGISTRATIONS, registrations);
        if (refusal == null) {
            registrations++;
        }
        return refusal;
    }

    @Override
    public void releaseRegistration() {
        if (!isClosed) {
            registrations--;
            realm.release(Quota.REGISTRATIONS, 1);
        }
    }

    private @Nullable String acquire(Quota perRealm, Quota perSession, int held) {
        if (isClosed) {
            return "the session has ended";
        }
        if (held >= realm.quotas().limit(perSession)) {
            return refuse(perSession);
        }
        return realm.tryAcquire(perRealm) ? null : refuse(perRealm);
    }

    @Override
    public void countRefusal(Quota quota) {
        refuse(quota);
    }

    private String refuse(Quota quota) {
        return realm.onRefused(quota, this, loop.nanoTime());
    }

    @Override
    public boolean isRateLimited() {
        return realm.rates() != null;
    }

    @Override
    public void throttleJoin(FlowControlled sender) {
        SessionRateLimiter current = currentLimiter();
        if (current != null) {
            long now = loop.nanoTime();
            current.chargeJoin(now);
            pauseIfDelayed(sender, current, now);
        }
    }

    @Override
    public void throttle(FlowControlled sender, int messages, int bytes) {
        SessionRateLimiter current = currentLimiter();
        if (current != null) {
            long now = loop.nanoTime();
            current.charge(messages, bytes, now);
            realm.onCharged(messages, bytes);
            pauseIfDelayed(sender, current, now);
        }
    }

    private void pauseIfDelayed(FlowControlled sender, SessionRateLimiter current, long now) {
        long delay = current.delayNanos(now);
        if (delay > 0 && pause == null) {
            pause = new Pause(sender, current.cause(), now, delay);
            realm.onPaused(current.cause(), this, now);
            sender.pause();
        }
    }

    @Override
    public @Nullable String acquireRequest(int bytes) {
        SessionRateLimiter current = currentLimiter();
        if (current == null) {
            return null;
        }
        long now = loop.nanoTime();
        Quota exhausted = current.findExhausted(now);
        if (exhausted != null) {
            return refuse(exhausted);
        }
        current.charge(1, bytes, now);
        current.settle(now);
        realm.onCharged(1, bytes);
        return null;
    }

    /** Returns the limiter for the realm's current rates. A change of the rates forgives debts. */
    private @Nullable SessionRateLimiter currentLimiter() {
        RealmRates rates = isClosed ? null : realm.rates();
        if (rates == null) {
            limiter = null;
        } else if (limiter == null || limiter.realm != rates) {
            limiter = new SessionRateLimiter(rates, loop.nanoTime());
        }
        return limiter;
    }

    @Override
    public void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        realm.release(Quota.SUBSCRIPTIONS, subscriptions);
        realm.release(Quota.REGISTRATIONS, registrations);
        realm.release(Quota.SESSIONS, 1);
        if (countsForUser) {
            realm.releaseUserSession(authid);
        }
        if (limiter != null) {
            limiter.settle(loop.nanoTime());
        }
        if (pause != null) {
            realm.onEndedWhilePaused(pause.cause, this, loop.nanoTime());
            pause.end();
        }
    }

    /** A period in which the router does not read from the client. */
    private final class Pause {
        private final FlowControlled sender;
        private final Quota cause;
        private long dueNanos;
        private EventLoopExecutor.Timer timer;

        Pause(FlowControlled sender, Quota cause, long now, long delay) {
            this.sender = sender;
            this.cause = cause;
            this.dueNanos = now + delay;
            this.timer = schedule(delay);
        }

        private EventLoopExecutor.Timer schedule(long delay) {
            long nanos = Math.clamp(delay, MIN_PAUSE_NANOS, RECHECK_NANOS);
            return loop.schedule(this::check, Duration.ofNanos(nanos));
        }

        private void check() {
            SessionRateLimiter previous = limiter;
            SessionRateLimiter current = currentLimiter();
            long now = loop.nanoTime();
            if (current == null || current != previous) {
                end();
                return;
            }
            if (dueNanos - now <= 0) {
                dueNanos = now + current.delayNanos(now);
            }
            if (dueNanos - now > 0) {
                timer = schedule(dueNanos - now);
            } else {
                end();
            }
        }

        void end() {
            timer.cancel();
            pause = null;
            realm.onResumed();
            sender.resume();
        }
    }
}
