package io.patchbay.bench.load;

import io.patchbay.bench.wire.Format;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.util.concurrent.Callable;

@Command(
        name = "rpc",
        description =
                "Calls an echo procedure. With a relay or nats URL, sends equivalent"
                        + " requests through that server.")
final class RpcCommand implements Callable<Integer> {
    @Mixin private LoadOptions options = new LoadOptions();

    @Mixin private CallWorkloadOptions workload = new CallWorkloadOptions();

    @Option(
            names = "--callee-serializer",
            description = "serializer of the callees; default: same as --serializer")
    private @Nullable Format calleeFormat;

    @Option(
            names = "--procedure",
            defaultValue = "com.bench.echo",
            description = "default: ${DEFAULT-VALUE}")
    private String procedure = "";

    @Option(names = "--verify", description = "verify that every result contains the payload")
    private boolean verify;

    @Option(
            names = "--fixed-reply-subject",
            description = "NATS: use one reply subject per caller instead of one per request")
    private boolean fixedReplySubject;

    @Option(names = "--rate", description = "open loop: calls per second over all callers")
    private double rate;

    @Override
    public Integer call() {
        return options.run("rpc", this::run);
    }

    private void run(LoadRun run) {
        Format effectiveCalleeFormat = calleeFormat == null ? options.format() : calleeFormat;
        run.report().put("callee_serializer", LoadOptions.lowerCaseName(effectiveCalleeFormat));
        workload.report(run.report());
        CallDriver driver = new CallDriver(run, workload.payload);
        if (run.target().isBaseline()) {
            new BaselineWorkload(run).prepareCalls(driver, workload, procedure, fixedReplySubject);
        } else {
            new WampCallWorkload(run, driver, workload, procedure, verify)
                    .prepare(effectiveCalleeFormat);
        }
        drive(run, driver);
    }

    private void drive(LoadRun run, CallDriver driver) {
        if (rate > 0) {
            run.report().put("rate", rate);
            driver.openLoop(rate, workload.depth);
        } else {
            driver.closedLoop(workload.depth);
        }
    }
}
