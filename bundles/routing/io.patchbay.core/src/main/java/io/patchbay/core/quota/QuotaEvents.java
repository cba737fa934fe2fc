package io.patchbay.core.quota;

import io.patchbay.core.runtime.ErrorTextLimit;
import io.patchbay.spi.realm.Quota;
import io.patchbay.wamp.Uri;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts the actions that enforce the quotas of one realm, and logs each kind at a limited rate.
 * Thread-safe. Does not use {@code RateLimitedLog}, whose lock would be taken per throttled
 * message.
 */
final class QuotaEvents {
    private static final Logger LOG = LoggerFactory.getLogger(QuotaEvents.class);
    private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    enum Action {
        REFUSED("the request was refused"),
        PAUSED("reading from the client is paused"),
        ENDED_WHILE_PAUSED("the session ended while paused, so any unread input is discarded");

        private final String description;

        Action(String description) {
            this.description = description;
        }
    }

    /** Receives the count of one action for one quota. */
    interface Visitor {
        void visit(String quota, String action, long count);
    }

    private record Kind(Quota quota, Action action) {}

    private record Counter(LongAdder total, AtomicLong nextLogNanos) {}

    private final Uri realm;
    private final Map<Kind, Counter> counters = new ConcurrentHashMap<>();

    QuotaEvents(Uri realm) {
        this.realm = realm;
    }

    void record(Quota quota, long limit, Action action, ClientQuota session, long nowNanos) {
        var kind = new Kind(quota, action);
        Counter counter = counters.get(kind);
        if (counter == null) {
            counter =
                    counters.computeIfAbsent(
                            kind, key -> new Counter(new LongAdder(), new AtomicLong(nowNanos)));
        }
        counter.total.increment();
        long next = counter.nextLogNanos.get();
        if (nowNanos - next >= 0
                && counter.nextLogNanos.compareAndSet(next, nowNanos + LOG_INTERVAL_NANOS)) {
            LOG.warn(
                    "Quota exceeded in realm {} by session {} (authid '{}'): {} is {}; {}"
                            + " ({} so far, logged at most once a minute)",
                    realm,
                    session.sessionId,
                    ErrorTextLimit.truncate(session.authid).replaceAll("\\p{Cntrl}", "?"),
                    quota.key(),
                    limit,
                    action.description,
                    counter.total.sum());
        }
    }

    void forEach(Visitor visitor) {
        counters.forEach(
                (kind, counter) ->
                        visitor.visit(
                                kind.quota.key(),
                                kind.action.name().toLowerCase(Locale.ROOT),
                                counter.total.sum()));
    }
}
