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
import io.patchbay.support.metrics.ScopedSink;
import io.patchbay.wamp.Uri;

import java.util.Arrays;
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
                "Events not queued because the bridge bundle was stopped, once per"
                        + " matching mapping",
                realms.taps().rejectedEvents());
        sink.gauge(
                "patchbay_connections_active", "Open WAMP client connections", connections.count());
        LatencyHistogramFamily callDurations = context.counters().callDurations;
        for (Realm realm : realms.all()) {
            realm.quotas().collect(sink);
            RealmCounters counters = realm.policy().counters();
            callDurations.initialize(counters.callLabels(true));
            callDurations.initialize(counters.callLabels(false));
            collect(realm, sink);
        }
        Predicate<String> realmExists = uri -> realms.find(Uri.of(uri)).isPresent();
        callDurations.collect(sink, realmExists);
        handshakes.loginDurations().collect(sink, realmExists);
    }

    private static void collect(Realm realm, Sink target) {
        var sink = new ScopedSink(target, "", "realm", realm.uri().toString());
        RealmCounters counters = realm.policy().counters();
        sink.counter(
                "patchbay_realm_publications_total",
                "Events published in the realm on this node",
                counters.publications.doubleValue());
        sink.counter(
                "patchbay_realm_denials_total",
                "Requests in the realm that were not authorized",
                counters.denials.doubleValue());
        sink.counter(
                "patchbay_realm_task_seconds_total",
                "Time that the event loops spent on the messages and long tasks of the realm",
                counters.taskNanos.doubleValue() / 1e9);
        for (PressureAction action : PressureAction.values()) {
            sink.counter(
                    "patchbay_realm_memory_actions_total",
                    "Actions taken in the realm because of memory pressure",
                    (double) realm.policy().memory().count(action),
                    "action",
                    action.label());
        }
        Broker broker = realm.broker();
        sink.gauge(
                "patchbay_realm_memory_bytes",
                "Estimated memory held for the realm",
                realm.policy().memory().used());
        sink.gauge(
                "patchbay_realm_sessions",
                "Open sessions in the realm, excluding the router's internal sessions",
                realm.sessionCount());
        sink.gauge(
                "patchbay_realm_subscriptions",
                "Subscriptions in the realm on this node",
                broker.subscriptionCount());
        sink.gauge(
                "patchbay_realm_retained_events",
                "Retained events in the realm, including expired ones until the next"
                        + " event is retained",
                broker.retainedCount());
        sink.gauge(
                "patchbay_realm_retained_bytes",
                "Estimated size of the realm's retained events in bytes",
                broker.retainedBytes());
        sink.gauge(
                "patchbay_realm_registrations",
                "Registrations in the realm on this node, including those of the management API",
                realm.dealer().registrationCount());
        sink.gauge(
                "patchbay_realm_remote_routes",
                "Subscriptions and registrations in the realm that other nodes have advertised",
                Arrays.stream(realm.advertisingRealms())
                        .mapToLong(peer -> peer.routes().size())
                        .sum());
    }
}
