package io.patchbay.core.quota;

import io.patchbay.api.metrics.MetricSource;
import io.patchbay.api.session.Identity;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.core.quota.QuotaEvents.Action;
import io.patchbay.spi.realm.Quota;
import io.patchbay.spi.realm.RealmQuotas;
import io.patchbay.support.metrics.ScopedSink;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/**
 * The quotas of one realm and their usage on this node. Counts are kept even without a limit, so
 * that a limit set later covers existing sessions. Thread-safe.
 */
public final class QuotaTracker {
    private final Uri realm;
    private final QuotaEvents events;
    private final Map<Quota, AtomicLong> counts =
            Map.of(
                    Quota.SESSIONS, new AtomicLong(),
                    Quota.SUBSCRIPTIONS, new AtomicLong(),
                    Quota.REGISTRATIONS, new AtomicLong());

    /** Guarded by this. */
    private final Map<String, Integer> sessionsByUser = new HashMap<>();

    private final LongAdder pausedSessions = new LongAdder();
    private final LongAdder messages = new LongAdder();
    private final LongAdder bytes = new LongAdder();
    private volatile RealmQuotas quotas = RealmQuotas.NONE;
    private volatile @Nullable RealmRates rates;

    public QuotaTracker(Uri realm) {
        this.realm = realm;
        this.events = new QuotaEvents(realm);
    }

    /**
     * Applies new limits. The buckets are kept unless a rate changes, because a realm's own
     * operators can trigger this by changing a grant. Must not be called concurrently.
     */
    public void update(RealmQuotas newQuotas) {
        if (!haveSameRates(quotas, newQuotas)) {
            rates = haveSameRates(RealmQuotas.NONE, newQuotas) ? null : new RealmRates(newQuotas);
        }
        quotas = newQuotas;
    }

    private static boolean haveSameRates(RealmQuotas first, RealmQuotas second) {
        return Stream.of(Quota.values())
                .filter(Quota::isRate)
                .allMatch(quota -> first.limit(quota) == second.limit(quota));
    }

    /**
     * Counts a new session. The caller must close the result when the session ends or fails to
     * join. Runs on the session's event loop.
     *
     * @param countsForUser whether the session counts towards the sessions of its authid
     */
    public SessionQuota admit(
            long sessionId, Identity identity, boolean countsForUser, EventLoopExecutor loop)
            throws QuotaExceededException {
        var quota = new ClientQuota(this, loop, sessionId, identity.authid(), countsForUser);
        String refusal = quota.open();
        if (refusal != null) {
            throw new QuotaExceededException(refusal);
        }
        return quota;
    }

    RealmQuotas quotas() {
        return quotas;
    }

    /** Returns the rate limits, or {@code null} if there are none. */
    @Nullable RealmRates rates() {
        return rates;
    }

    boolean tryAcquire(Quota quota) {
        long limit = quotas.limit(quota);
        return count(quota).getAndUpdate(used -> used < limit ? used + 1 : used) < limit;
    }

    void release(Quota quota, int amount) {
        count(quota).addAndGet(-amount);
    }

    private AtomicLong count(Quota quota) {
        return Objects.requireNonNull(counts.get(quota));
    }

    synchronized boolean tryAcquireUserSession(String authid) {
        if (sessionsByUser.getOrDefault(authid, 0) >= quotas.limit(Quota.USER_SESSIONS)) {
            return false;
        }
        sessionsByUser.merge(authid, 1, Integer::sum);
        return true;
    }

    synchronized void releaseUserSession(String authid) {
        sessionsByUser.computeIfPresent(authid, (key, count) -> count == 1 ? null : count - 1);
    }

    private synchronized long userCount() {
        return sessionsByUser.size();
    }

    void onCharged(int messageCount, int byteCount) {
        messages.add(messageCount);
        bytes.add(byteCount);
    }

    /** Records a refusal and returns the error text. */
    String onRefused(Quota quota, ClientQuota session, long nowNanos) {
        long limit = quotas.limit(quota);
        events.record(quota, limit, Action.REFUSED, session, nowNanos);
        return "realm quota exceeded: " + quota.key() + " is " + limit;
    }

    void onPaused(Quota quota, ClientQuota session, long nowNanos) {
        pausedSessions.increment();
        events.record(quota, quotas.limit(quota), Action.PAUSED, session, nowNanos);
    }

    void onResumed() {
        pausedSessions.decrement();
    }

    void onEndedWhilePaused(Quota quota, ClientQuota session, long nowNanos) {
        events.record(quota, quotas.limit(quota), Action.ENDED_WHILE_PAUSED, session, nowNanos);
    }

    /** Returns the effective limits, the usage and the enforcement counts as WAMP values. */
    public Map<String, Object> report() {
        var usage = new LinkedHashMap<String, Object>();
        usage.put("sessions", count(Quota.SESSIONS).get());
        usage.put("users", userCount());
        usage.put("subscriptions", count(Quota.SUBSCRIPTIONS).get());
        usage.put("registrations", count(Quota.REGISTRATIONS).get());
        usage.put("paused_sessions", pausedSessions.sum());
        usage.put("messages_total", messages.sum());
        usage.put("bytes_total", bytes.sum());
        var exceeded = new TreeMap<String, Map<String, Long>>();
        events.forEach(
                (quota, action, count) ->
                        exceeded.computeIfAbsent(quota, key -> new TreeMap<>()).put(action, count));
        return Map.of("limits", limits(), "usage", usage, "exceeded", exceeded);
    }

    private Map<String, Long> limits() {
        var limits = new TreeMap<String, Long>();
        quotas.limits().forEach((quota, limit) -> limits.put(quota.key(), limit));
        limits.values().removeIf(limit -> limit == RealmQuotas.UNLIMITED);
        return limits;
    }

    /** Reports the metrics. A realm that has never had a quota has none. */
    public void collect(MetricSource.Sink target) {
        var sink = new ScopedSink(target, "patchbay_quota_", "realm", realm.toString());
        Map<String, Long> limits = limits();
        limits.forEach(
                (quota, limit) ->
                        sink.gauge(
                                "limit",
                                "Effective quota of the realm on this node",
                                limit,
                                "quota",
                                quota));
        counts.forEach(
                (quota, count) -> {
                    if (limits.containsKey(quota.key())) {
                        sink.gauge(
                                "usage",
                                "Usage of `sessions_max`, `subscriptions_max` and `registrations_max`"
                                        + " on this node, where they are set",
                                count.get(),
                                "quota",
                                quota.key());
                    }
                });
        events.forEach(
                (quota, action, count) ->
                        sink.counter(
                                "exceeded_total",
                                "Actions taken because a quota was exceeded: `refused`, `paused` or"
                                        + " `ended_while_paused`",
                                count,
                                "quota",
                                quota,
                                "action",
                                action));
        if (rates != null) {
            sink.gauge("paused_sessions", "Sessions paused by a rate limit", pausedSessions.sum());
            sink.counter(
                    "messages_total",
                    "Messages charged to the realm's rate limits",
                    messages.sum());
            sink.counter("bytes_total", "Bytes charged to the realm's rate limits", bytes.sum());
        }
    }
}
