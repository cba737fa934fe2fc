package io.patchbay.bench.load;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.util.List;
import java.util.concurrent.Callable;

@Command(
        name = "scale",
        description =
                "Measures the cost of a call or event with many registrations or subscriptions.")
final class ScaleCommand implements Callable<Integer> {
    private static final int OWNERS = 4;

    @Mixin private LoadOptions options = new LoadOptions();

    @Option(
            names = "--kind",
            defaultValue = "rpc",
            description = "rpc or pubsub; default: ${DEFAULT-VALUE}")
    private Kind kind = Kind.RPC;

    @Option(
            names = "--match",
            defaultValue = "exact",
            description = "exact, prefix or wildcard; default: ${DEFAULT-VALUE}")
    private UriFamily family = UriFamily.EXACT;

    @Option(
            names = "--count",
            defaultValue = "1000",
            description = "number of registrations or subscriptions; default: ${DEFAULT-VALUE}")
    private int count;

    @Option(
            names = "--depth",
            defaultValue = "16",
            description = "number of in-flight operations; default: ${DEFAULT-VALUE}")
    private int depth;

    @Option(
            names = "--payload",
            defaultValue = "16",
            description = "argument size in bytes; default: ${DEFAULT-VALUE}")
    private int payload;

    @Option(
            names = "--heap",
            description = "run a full GC in the router's JVM and report live heap bytes per entry")
    private boolean heap;

    /** Whether the workload creates registrations or subscriptions. */
    enum Kind {
        RPC,
        PUBSUB
    }

    @Override
    public Integer call() {
        return options.run("scale", this::run);
    }

    private void run(LoadRun run) {
        run.report()
                .put("kind", LoadOptions.lowerCaseName(kind))
                .put("match", LoadOptions.lowerCaseName(family));
        run.report().put("count", count).put("depth", depth).put("payload", payload);
        RegistryPopulator populator = new RegistryPopulator(run, family, count, heap);
        List<LoadSession> owners = SessionGroup.open(run, options.format(), OWNERS);
        if (kind == Kind.RPC) {
            new ScaleCallWorkload(run, populator, payload)
                    .run(owners, family.matchingUris(count), depth);
        } else {
            new ScaleEventWorkload(run, populator, payload)
                    .run(owners, family.matchingUris(count), depth);
        }
    }
}
