package io.patchbay.traffic;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The latest samples of a realm's or node's totals. Confined to the worker thread. */
final class History {
    static final int INTERVAL_SECONDS = 5;

    private static final int MAX_SAMPLES = 60;

    private final Deque<float[]> samples = new ArrayDeque<>(0);

    /** The values of a sample: the number of sessions, and otherwise rates per second. */
    enum Series {
        SESSIONS,
        CALLS,
        CALL_ERRORS,
        PUBLICATIONS,
        PAYLOAD_BYTES,
        DROPPED,
        DENIALS,
        FAILED_LOGINS,
        DISCONNECTS,
        /** The milliseconds used on the event loops. */
        TASK_MS
    }

    /** All samples of idle realms share this array. */
    private static final float[] IDLE = newSample();

    /** Returns zeros, indexed by {@link Series#ordinal}. */
    static float[] newSample() {
        return new float[Series.values().length];
    }

    static boolean isIdle(float[] sample) {
        return Arrays.equals(sample, IDLE);
    }

    void add(float[] sample) {
        if (samples.size() == MAX_SAMPLES) {
            samples.removeLast();
        }
        samples.addFirst(isIdle(sample) ? IDLE : sample);
    }

    /** Returns at least one row, newest first. */
    List<Map<String, Object>> rows() {
        return samples.isEmpty() ? List.of(row(IDLE)) : samples.stream().map(History::row).toList();
    }

    /** Returns a modifiable row for the newest sample. */
    Map<String, Object> latest() {
        return row(samples.isEmpty() ? IDLE : samples.getFirst());
    }

    private static Map<String, Object> row(float[] sample) {
        var row = new LinkedHashMap<String, Object>();
        for (Series series : Series.values()) {
            row.put(Rows.nameOf(series), Rows.round(sample[series.ordinal()]));
        }
        return row;
    }
}
