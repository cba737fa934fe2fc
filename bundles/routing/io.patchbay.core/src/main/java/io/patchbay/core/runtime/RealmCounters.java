package io.patchbay.core.runtime;

import io.patchbay.wamp.Uri;

import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/** The traffic counters and histogram labels of one realm. Thread-safe. */
public final class RealmCounters {
    public final LongAdder publications = new LongAdder();
    public final LongAdder denials = new LongAdder();

    /** The time that the realm has used on all event loops. */
    public final LongAdder taskNanos = new LongAdder();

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
}
