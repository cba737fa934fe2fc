package io.patchbay.bench.report;

import java.util.Collection;
import java.util.List;

/** The values of one metric across several runs, in ascending order. */
record Series(List<Double> sorted) {
    static Series of(Collection<Double> values) {
        return new Series(values.stream().sorted().toList());
    }

    static Series of(Collection<RunResult> runs, String metric) {
        return of(runs.stream().flatMap(run -> run.number(metric).stream().boxed()).toList());
    }

    /**
     * Returns the median, averaging the middle two values if the count is even. The series must not
     * be empty.
     */
    double median() {
        int half = sorted.size() / 2;
        double upper = sorted.get(half);
        return sorted.size() % 2 == 1 ? upper : (sorted.get(half - 1) + upper) / 2;
    }

    /** Returns half the range as a fraction of the median. */
    double spread() {
        return (max() - min()) / 2 / median();
    }

    double min() {
        return sorted.getFirst();
    }

    double max() {
        return sorted.getLast();
    }
}
