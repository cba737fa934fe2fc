package io.patchbay.core;

import io.patchbay.api.bridge.Sink;
import io.patchbay.api.metrics.MetricSource;
import io.patchbay.core.broker.Broker;
import io.patchbay.core.connection.HandshakeService;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.realm.RealmRegistry;
import io.patchbay.core.runtime.RealmCounters;
import io.patchbay.support.memory.PressureAction;
import io.patchbay.support.metrics.LatencyHistogramFamily;
import io.patchbay.wamp.Uri;

import java.util.function.Predicate;

/** Reports the metrics of the router and its realms. Thread-safe. */
record RouterMetrics(
        RouterContext context,
        ClientConnections connections,
        RealmRegistry realms,
        HandshakeService handshakes)
        implements MetricSource {
    @Override
    public void collect(Sink sink) {
        context.counters().collect(sink);
        context.loops().collect(sink);
        sink.counter(
                "patchbay_tap_rejected_total",
                "Events rejected because their sink was stopped",
                realms.taps().rejectedEvents());
        sink.gauge(
                "patchbay_connections_active", "Open WAMP client connections", connections.count());
        LatencyHistogramFamily callDurations = context.counters().callDurations;
        for (Realm realm : realms.all()) {
            realm.quotas().collect(sink);
            RealmCounters counters = realm.policy().counters();
            counters.collect(sink, realm.uri());
            callDurations.initialize(counters.callLabels(true));
            callDurations.initialize(counters.callLabels(false));
            for (PressureAction action : PressureAction.values()) {
                sink.counter(
                        "patchbay_realm_memory_actions_total",
                        "Actions taken in the realm because of memory pressure",
                        (double) realm.policy().memory().count(action),
                        "realm",
                        realm.uri().toString(),
                        "action",
                        action.label());
            }
            collect(
                    realm,
                    (name, help, value) ->
                            sink.gauge(name, help, value, "realm", realm.uri().toString()));
        }
        Predicate<String> realmExists = uri -> realms.find(Uri.of(uri)).isPresent();
        callDurations.collect(sink, realmExists);
        handshakes.loginDurations().collect(sink, realmExists);
    }

    /** Reports gauges with the label of one realm. */
    private interface RealmSink {
        void gauge(String name, String help, long value);
    }

    private static void collect(Realm realm, RealmSink sink) {
        Broker broker = realm.broker();
        sink.gauge(
                "patchbay_realm_memory_bytes",
                "Estimated memory held for the realm",
                realm.policy().memory().used());
        sink.gauge("patchbay_realm_sessions", "Open sessions in the realm", realm.sessionCount());
        sink.gauge(
                "patchbay_realm_subscriptions",
                "Subscriptions in the realm",
                broker.subscriptionCount());
        sink.gauge(
                "patchbay_realm_retained_events",
                "Retained events in the realm",
                broker.retainedCount());
        sink.gauge(
                "patchbay_realm_retained_bytes",
                "Estimated size of the realm's retained events in bytes",
                broker.retainedBytes());
        sink.gauge(
                "patchbay_realm_history_events",
                "Events in the realm's event history on this node",
                broker.history().count());
        sink.gauge(
                "patchbay_realm_history_bytes",
                "Estimated size of the realm's event history on this node in bytes",
                broker.history().bytes());
        sink.gauge(
                "patchbay_realm_registrations",
                "Registrations in the realm",
                realm.dealer().registrationCount());
    }
}
