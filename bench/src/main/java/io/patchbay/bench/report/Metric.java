package io.patchbay.bench.report;

/** A reported measurement and the field of a run that holds it. */
enum Metric {
    THROUGHPUT("Operations per second", "higher", "_per_s"),
    CPU("Server CPU per operation, µs", "lower", "router_cpu_us_per_op"),
    P50("Median latency, µs", "lower", "p50_us"),
    P99("99th percentile latency, µs", "lower", "p99_us");

    private final String title;
    private final String better;
    private final String field;

    Metric(String title, String better, String field) {
        this.title = title;
        this.better = better;
        this.field = field;
    }

    String title() {
        return title;
    }

    String hint() {
        return better + " is better";
    }

    String field(RunResult run) {
        if (this != THROUGHPUT) {
            return field;
        }
        return (run.number("events" + field).isPresent() ? "events" : "calls") + field;
    }
}
