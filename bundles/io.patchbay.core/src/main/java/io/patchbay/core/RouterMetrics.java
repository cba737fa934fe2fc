package io.patchbay.core;

import io.patchbay.api.metrics.MetricSource;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.realm.RealmRegistry;

/** Reports the metrics of the router and its realms. Thread-safe. */
record RouterMetrics(RouterContext context, ClientConnections connections, RealmRegistry realms)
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
        for (Realm realm : realms.all()) {
            String name = realm.uri().toString();
            sink.gauge(
                    "patchbay_realm_sessions",
                    "Open sessions in the realm",
                    realm.sessionCount(),
                    "realm",
                    name);
            sink.gauge(
                    "patchbay_realm_subscriptions",
                    "Subscriptions in the realm",
                    realm.broker().subscriptionCount(),
                    "realm",
                    name);
            sink.gauge(
                    "patchbay_realm_retained_events",
                    "Retained events in the realm",
                    realm.broker().retainedCount(),
                    "realm",
                    name);
            sink.gauge(
                    "patchbay_realm_retained_bytes",
                    "Estimated size of the realm's retained events in bytes",
                    realm.broker().retainedBytes(),
                    "realm",
                    name);
            sink.gauge(
                    "patchbay_realm_history_events",
                    "Events in the realm's event history on this node",
                    realm.broker().history().count(),
                    "realm",
                    name);
            sink.gauge(
                    "patchbay_realm_history_bytes",
                    "Estimated size of the realm's event history on this node in bytes",
                    realm.broker().history().bytes(),
                    "realm",
                    name);
            sink.gauge(
                    "patchbay_realm_registrations",
                    "Registrations in the realm",
                    realm.dealer().registrationCount(),
                    "realm",
                    name);
        }
    }
}
