package io.patchbay.core.runtime;

import io.patchbay.api.metrics.MetricSource;
import io.patchbay.wamp.Uri;

import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/** The traffic counters and histogram labels of one realm. Thread-safe. */
public final class RealmCounters {
    public final LongAdder publications = new LongAdder();
    public final LongAdder denials = new LongAdder();

    private final List<String> resultLabels;
    private final List<String> errorLabels;

    public RealmCounters(Uri realm) {
        this.resultLabels = List.of(realm.toString(), "result");
        this.errorLabels = List.of(realm.toString(), "error");
    }

    /** Returns the label values for {@link RouterCounters#callDurations} without allocating. */
    public List<String> callLabels(boolean isResult) {
        return isResult ? resultLabels : errorLabels;
    }

    public void collect(MetricSource.Sink sink, Uri realm) {
        String[] labels = {"realm", realm.toString()};
        sink.counter(
                "patchbay_realm_publications_total",
                "Events published in the realm on this node",
                publications.doubleValue(),
                labels);
        sink.counter(
                "patchbay_realm_denials_total",
                "Requests in the realm that were not authorized",
                denials.doubleValue(),
                labels);
    }
}
