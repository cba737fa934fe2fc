package io.patchbay.traffic;

import io.patchbay.spi.traffic.TraceStep;
import io.patchbay.spi.traffic.TrafficMonitor;
import io.patchbay.spi.traffic.TrafficSource.RealmView;
import io.patchbay.support.log.ClientFailure.Kind;
import io.patchbay.traffic.History.Series;
import io.patchbay.traffic.UriTable.Counts;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntSupplier;

/** What this node records about one realm. Thread-safe unless noted otherwise. */
final class RealmTraffic implements TrafficMonitor {
    final Uri uri;
    final RealmView view;
    final UriTable procedures;
    final UriTable topics;
    final RecentFailures failures;

    /** Confined to the worker thread, like the totals of its latest sample. */
    final History history = new History();

    /** Shared by the realm's traces, so that starting another one gains no time. */
    final ExplanationBudget traceExplanations = new ExplanationBudget(System::nanoTime);

    private final long[] sampledTotals = new long[Series.values().length];
    private final LongAdder dropped = new LongAdder();
    private volatile List<Trace> runningTraces = List.of();
    private volatile boolean isTracing;

    RealmTraffic(Uri uri, RealmView view, IntSupplier uriCapacity, IntSupplier failureCapacity) {
        this.uri = uri;
        this.view = view;
        this.procedures = new UriTable(uriCapacity, System::nanoTime);
        this.topics = new UriTable(uriCapacity, System::nanoTime);
        this.failures = new RecentFailures(failureCapacity);
    }

    UriTable table(UriKind kind) {
        return kind == UriKind.PROCEDURE ? procedures : topics;
    }

    // Reserved URIs are left out, or else the tools that read the statistics would dominate them.

    @Override
    public void onPublished(Uri topic, int bytes) {
        if (!topic.isReserved()) {
            topics.countPublication(topic, bytes);
        }
    }

    @Override
    public void onCallEnded(Uri procedure, int bytes, long nanos, @Nullable Uri error) {
        if (!procedure.isReserved()) {
            procedures.countCall(procedure, bytes, nanos, error);
        }
    }

    @Override
    public void onRejected(UriKind kind, Uri target, Uri error) {
        if (!target.isReserved()) {
            table(kind).countRejection(target, error);
        }
    }

    @Override
    public void onDropped(int count) {
        dropped.add(count);
    }

    @Override
    public boolean isTracing() {
        return isTracing;
    }

    @Override
    public void onStep(TraceStep step) {
        for (Trace trace : runningTraces) {
            trace.offer(step);
        }
    }

    /** Must be called on the worker thread. */
    void setRunningTraces(List<Trace> traces) {
        runningTraces = traces;
        isTracing = !traces.isEmpty();
    }

    /**
     * Adds a sample to the history and returns it. Must be called on the worker thread.
     *
     * @param seconds the time since the previous sample
     */
    float[] sample(double seconds) {
        Counts calls = procedures.totals();
        Counts publications = topics.totals();
        float[] sample = History.newSample();
        for (Series series : Series.values()) {
            long total =
                    switch (series) {
                        case SESSIONS -> view.sessionCount();
                        case CALLS -> calls.requests();
                        case CALL_ERRORS -> calls.errors();
                        case PUBLICATIONS -> publications.requests() - publications.errors();
                        case PAYLOAD_BYTES -> calls.bytes() + publications.bytes();
                        case DROPPED -> dropped.sum();
                        case DENIALS -> failures.total(Kind.DENIAL);
                        case FAILED_LOGINS -> failures.total(Kind.LOGIN);
                        case DISCONNECTS -> failures.total(Kind.DISCONNECT);
                        case TASK_MS -> view.taskNanos() / 1_000_000;
                    };
            int index = series.ordinal();
            double rate = Math.max(0, total - sampledTotals[index]) / seconds;
            sample[index] = series == Series.SESSIONS ? (float) total : (float) rate;
            sampledTotals[index] = total;
        }
        history.add(sample);
        return sample;
    }
}
