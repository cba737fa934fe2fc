package io.patchbay.bench.load;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.patchbay.bench.net.Target;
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
        description =
                "Sends acknowledged publications without creating subscribers. With a nats URL, a JetStream stream must cover the topic.")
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
        if (run.target().scheme() == Target.Scheme.NATS) {
            for (int i = 0; i < workload.publishers; i++) {
                new JetStreamPublisher(run, driver).connect(run);
            }
        } else {
            addWampPublishers(run, driver);
        }
        if (rate > 0) {
            run.report().put("rate", rate);
            driver.openLoop(rate, workload.depth);
        } else {
            driver.closedLoop(workload.depth);
        }
    }

    private void addWampPublishers(LoadRun run, CallDriver driver) {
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

    /** Relies on a single server acknowledging the messages of a connection in order. */
    private final class JetStreamPublisher extends JetStreamClient {
        private static final byte[] ERROR = "\"error\"".getBytes(US_ASCII);

        private final LoadRun run;
        private final CallDriver driver;
        private final Caller caller;
        private final byte[] message = request(topic, PayloadGenerator.text(workload.payload));
        private long sent;
        private long acknowledged;

        JetStreamPublisher(LoadRun run, CallDriver driver) {
            this.run = run;
            this.driver = driver;
            caller = driver.add(this::publish);
        }

        private long publish() {
            send(message);
            return ++sent;
        }

        @Override
        void onReply(MessageCursor reply) {
            if (reply.indexAfter(ERROR) >= 0) {
                run.errors().add(reply.preview());
            }
            driver.onResponse(caller, ++acknowledged);
        }
    }
}
