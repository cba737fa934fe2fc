package io.patchbay.bench.load;

/** Counts the errors of a run and retains the first message for the report. */
final class ErrorCounter {
    private long count;
    private String first = "";

    void add(String message) {
        if (count++ == 0) {
            first = message;
        }
    }

    long count() {
        return count;
    }

    String first() {
        return first;
    }

    void report(Report report) {
        report.put("errors", count);
        if (count > 0) {
            report.put("first_error", first);
        }
    }
}
