package io.patchbay.traffic;

import io.patchbay.api.management.ManagementError;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.api.session.WampException;
import io.patchbay.spi.traffic.SessionCounters;
import io.patchbay.spi.traffic.TrafficMonitor;
import io.patchbay.spi.traffic.TrafficSource;
import io.patchbay.support.log.ClientFailure;
import io.patchbay.wamp.Uri;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * What this node records about all realms. The realms that have had traffic share a fixed number of
 * URIs and failures equally, so memory does not multiply with them. Thread-safe unless noted
 * otherwise.
 */
final class NodeTraffic implements LocalSessions.RealmListener {
    private static final int SECONDS_PER_URI_WINDOW = 30;
    private static final Share URIS_PER_TABLE = new Share(1024, 8, 128);
    private static final Share FAILURES_PER_KIND = new Share(500, 4, 100);

    /** The failures that concern no existing realm. */
    final RecentFailures failures = new RecentFailures(FAILURES_PER_KIND::max);

    /** The sum of all realms. Confined to the worker thread, like the traces. */
    final History history = new History();

    final Traces traces = new Traces();

    private final TrafficSource source;
    private final Map<Uri, RealmTraffic> realms = new ConcurrentHashMap<>();
    private final Set<Uri> activeRealms = ConcurrentHashMap.newKeySet();
    private long ticks;
    private long sampledNanos = System.nanoTime();

    private record Share(int total, int min, int max) {
        int among(int realms) {
            return Math.clamp(total / Math.max(1, realms), min, max);
        }
    }

    NodeTraffic(TrafficSource source) {
        this.source = source;
    }

    @Override
    public void opened(Uri uri) {
        source.realm(uri)
                .ifPresent(
                        view -> {
                            var realm =
                                    new RealmTraffic(
                                            uri,
                                            view,
                                            () -> URIS_PER_TABLE.among(activeRealms.size()),
                                            () -> FAILURES_PER_KIND.among(activeRealms.size()));
                            realms.put(uri, realm);
                            view.setMonitor(realm);
                        });
    }

    @Override
    public void closed(Uri uri) {
        RealmTraffic realm = realms.remove(uri);
        activeRealms.remove(uri);
        if (realm != null) {
            realm.view.setMonitor(TrafficMonitor.NONE);
        }
    }

    /** Stops observing, so that the core no longer references this bundle. */
    void close() {
        List.copyOf(realms.keySet()).forEach(this::closed);
    }

    /**
     * @throws WampException if the realm does not exist
     */
    RealmTraffic realm(Uri uri) {
        RealmTraffic realm = realms.get(uri);
        if (realm == null) {
            throw ManagementError.exception(
                    ManagementError.NOT_FOUND, "there is no realm '" + uri + "'");
        }
        return realm;
    }

    Collection<RealmTraffic> realms() {
        return realms.values();
    }

    void onFailure(ClientFailure failure) {
        RealmTraffic realm = failure.realm() == null ? null : realms.get(failure.realm());
        (realm == null ? failures : realm.failures).add(failure, System.currentTimeMillis());
    }

    /** Must be called once a second on the worker thread. */
    void tick() {
        SessionCounters.advanceClock(SessionCounters.now());
        traces.tick(System.nanoTime());
        ticks++;
        if (ticks % History.INTERVAL_SECONDS == 0) {
            sample();
        }
        if (ticks % SECONDS_PER_URI_WINDOW == 0) {
            for (RealmTraffic realm : realms.values()) {
                realm.procedures.startWindow();
                realm.topics.startWindow();
            }
        }
    }

    private void sample() {
        long now = System.nanoTime();
        double seconds = Math.max(1, (now - sampledNanos) / 1e9);
        sampledNanos = now;
        float[] sum = History.newSample();
        for (RealmTraffic realm : realms.values()) {
            float[] sample = realm.sample(seconds);
            if (!History.isIdle(sample)) {
                activeRealms.add(realm.uri);
            }
            for (int i = 0; i < sum.length; i++) {
                sum[i] += sample[i];
            }
            realm.failures.compact();
        }
        activeRealms.retainAll(realms.keySet());
        history.add(sum);
    }
}
