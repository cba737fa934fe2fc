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
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.Stream;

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

    @Option(
            names = "--topics",
            description = "publish at random to this many topics, TOPIC.0 and so on")
    private int topics;

    @Option(
            names = "--waiting-readers",
            description = "number of history reads that wait for other topics below TOPIC")
    private int waitingReaders;

    private final SplittableRandom random = new SplittableRandom(42);

    @Option(names = "--rate", description = "open loop: publications per second")
    private double rate;

    @Override
    public Integer call() {
        return options.run("publish", this::run);
    }

    private void run(LoadRun run) {
        workload.report(run.report());
        if (waitingReaders > 0) {
            new WaitingReaders(run, topic + ".idle").start(waitingReaders);
        }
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

    private Stream<String> topics() {
        return topics > 0
                ? IntStream.range(0, topics).mapToObj(i -> topic + "." + i)
                : Stream.of(topic);
    }

    private <T> T anyOf(List<T> messages) {
        return messages.get(random.nextInt(messages.size()));
    }

    private void addWampPublishers(LoadRun run, CallDriver driver) {
        List<String> arguments = List.of(PayloadGenerator.text(workload.payload));
        List<MessageTemplate> messages =
                topics().map(
                                each ->
                                        MessageTemplate.of(
                                                options.format(),
                                                MessageType.PUBLISH,
                                                Map.of("acknowledge", true),
                                                each,
                                                arguments))
                        .toList();
        for (LoadSession session : SessionGroup.open(run, options.format(), workload.publishers)) {
            Caller publisher = driver.add(() -> session.request(anyOf(messages)));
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
        private final List<byte[]> messages =
                topics().map(each -> request(each, PayloadGenerator.text(workload.payload)))
                        .toList();
        private long sent;
        private long acknowledged;

        JetStreamPublisher(LoadRun run, CallDriver driver) {
            this.run = run;
            this.driver = driver;
            caller = driver.add(this::publish);
        }

        private long publish() {
            send(anyOf(messages));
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
