package io.patchbay.bench.load;

import io.patchbay.bench.wire.MessageCursor;
import io.patchbay.bench.wire.MessageTemplate;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

@Command(
        name = "publish",
        description = "Sends acknowledged publications without creating subscribers.")
final class PublishCommand implements Callable<Integer> {
    @Mixin private LoadOptions options = new LoadOptions();

    @Mixin private PublishWorkloadOptions workload = new PublishWorkloadOptions();

    @Option(
            names = "--topic",
            defaultValue = "com.bench.publish",
            description = "default: ${DEFAULT-VALUE}")
    private String topic = "";

    @Option(names = "--rate", description = "open loop: publications per second")
    private double rate;

    @Override
    public Integer call() {
        return options.run("publish", this::run);
    }

    private void run(LoadRun run) {
        workload.report(run.report());
        CallDriver driver = new CallDriver(run, workload.payload);
        MessageTemplate publish =
                MessageTemplate.of(
                        options.format(),
                        MessageType.PUBLISH,
                        Map.of("acknowledge", true),
                        topic,
                        List.of(PayloadGenerator.text(workload.payload)));
        for (LoadSession session : SessionGroup.open(run, options.format(), workload.publishers)) {
            Caller publisher = driver.add(() -> session.request(publish));
            session.setReceiver(
                    (type, body) -> onResponse(run, driver, session, publisher, type, body));
        }
        if (rate > 0) {
            run.report().put("rate", rate);
            driver.openLoop(rate, workload.depth);
        } else {
            driver.closedLoop(workload.depth);
        }
    }

    private static void onResponse(
            LoadRun run,
            CallDriver driver,
            LoadSession session,
            Caller publisher,
            int type,
            MessageCursor body) {
        if (type == MessageType.PUBLISHED) {
            driver.onResponse(publisher, session.readNumber(body));
        } else if (type == MessageType.ERROR) {
            run.errors().add(body.preview());
            driver.onResponse(publisher, session.readErrorRequestId(body));
        }
    }
}
