package io.patchbay.bench.load;

import picocli.CommandLine.Option;

/** Command-line options for workloads that send acknowledged publications. */
final class PublishWorkloadOptions {
    @Option(
            names = "--publishers",
            defaultValue = "4",
            description = "number of publishing sessions or connections; default: ${DEFAULT-VALUE}")
    int publishers;

    @Option(
            names = "--depth",
            defaultValue = "1000",
            description =
                    "maximum unacknowledged messages per publisher; default: ${DEFAULT-VALUE}")
    int depth;

    @Option(
            names = "--payload",
            defaultValue = "256",
            description = "payload size in bytes; default: ${DEFAULT-VALUE}")
    int payload;

    void report(Report report) {
        report.put("publishers", publishers).put("depth", depth).put("payload", payload);
    }
}
