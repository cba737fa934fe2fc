package io.patchbay.bench.load;

import picocli.CommandLine.Option;

/**
 * Command-line options for the session counts, pipelining depth and payload size of an RPC
 * workload.
 */
final class CallWorkloadOptions {
    @Option(
            names = "--callers",
            defaultValue = "4",
            description = "number of caller sessions; default: ${DEFAULT-VALUE}")
    int callers;

    @Option(
            names = "--callees",
            defaultValue = "1",
            description =
                    "number of callee sessions, invoked round-robin; default: ${DEFAULT-VALUE}")
    int callees;

    @Option(
            names = "--depth",
            defaultValue = "8",
            description =
                    "in-flight calls per caller in closed-loop mode; default: ${DEFAULT-VALUE}")
    int depth;

    @Option(
            names = "--payload",
            defaultValue = "16",
            description = "argument size in bytes; default: ${DEFAULT-VALUE}")
    int payload;

    void report(Report report) {
        report.put("callers", callers)
                .put("callees", callees)
                .put("depth", depth)
                .put("payload", payload);
    }
}
