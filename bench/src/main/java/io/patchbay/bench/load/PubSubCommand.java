package io.patchbay.bench.load;

import static java.util.stream.Collectors.joining;

import io.patchbay.bench.wire.Format;
import io.patchbay.bench.wire.MessageCursor;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.util.List;
import java.util.concurrent.Callable;

@Command(
        name = "pubsub",
        description =
                "Runs one publisher and many subscribers; one operation is one delivered event.")
final class PubSubCommand implements Callable<Integer> {
    @Mixin private LoadOptions options = new LoadOptions();

    @Option(names = "--subscribers", defaultValue = "10", description = "default: ${DEFAULT-VALUE}")
    private int subscribers;

    @Option(
            names = "--subscriber-serializer",
            description = "serializer of the subscribers; default: same as --serializer")
    private @Nullable Format subscriberFormat;

    @Option(
            names = "--match",
            split = ",",
            defaultValue = "exact",
            description =
                    "match policies, assigned to subscribers round-robin: exact,"
                            + " prefix, wildcard; default: ${DEFAULT-VALUE}")
    private List<TopicPattern> patterns = List.of();

    @Mixin private SubscriberFilterOptions subscriberFilter = new SubscriberFilterOptions();

    @Option(
            names = "--window",
            defaultValue = "32",
            description = "maximum number of in-flight publications; default: ${DEFAULT-VALUE}")
    private int window;

    @Option(
            names = "--payload",
            defaultValue = "16",
            description = "argument size in bytes, at least 15; default: ${DEFAULT-VALUE}")
    private int payload;

    @Option(names = "--rate", description = "open loop: publications per second")
    private double rate;

    private int subscribed;

    @Override
    public Integer call() {
        if (subscriberFilter.receiverCount(subscribers) == 0) {
            throw options.usageError(
                    "--subscribers and --exclude leave no subscriber to receive events");
        }
        return options.run("pubsub", this::run);
    }

    private void run(LoadRun run) {
        run.report().put("subscribers", subscribers).put("window", window).put("payload", payload);
        drive(run, run.target().isBaseline() ? prepareBaseline(run) : prepareWamp(run));
    }

    private PublishDriver prepareBaseline(LoadRun run) {
        if (subscriberFilter.receiverCount(subscribers) != subscribers
                || !patterns.equals(List.of(TopicPattern.EXACT))) {
            throw options.usageError("--match, --exclude and --eligible require a WAMP router");
        }
        return new BaselineWorkload(run).prepareEvents(subscribers, payload);
    }

    private PublishDriver prepareWamp(LoadRun run) {
        Format format = subscriberFormat == null ? options.format() : subscriberFormat;
        run.report().put("subscriber_serializer", LoadOptions.lowerCaseName(format));
        run.report()
                .put(
                        "match",
                        patterns.stream().map(LoadOptions::lowerCaseName).collect(joining(",")));
        subscriberFilter.report(run.report());
        LoadSession session = SessionGroup.open(run, options.format(), 1).getFirst();
        List<LoadSession> subscriberSessions = SessionGroup.openReceivers(run, format, subscribers);
        Publisher publisher =
                new Publisher(
                        session,
                        List.of(TopicPattern.TOPIC),
                        subscriberFilter.options(subscriberSessions),
                        payload);
        PublishDriver driver =
                new PublishDriver(
                        run, subscriberFilter.receiverCount(subscribers), publisher::publish);
        subscribe(run, subscriberSessions, driver);
        return driver;
    }

    private void subscribe(LoadRun run, List<LoadSession> sessions, PublishDriver driver) {
        for (LoadSession session : sessions) {
            TopicPattern pattern = patterns.get(session.index() % patterns.size());
            session.setReceiver((type, body) -> onMessage(run, driver, type, body));
            session.send(MessageType.SUBSCRIBE, session.nextId(), pattern.options(), pattern.uri());
        }
        run.await("subscribe", () -> subscribed == subscribers);
        run.awaitRoutePropagation();
    }

    private void onMessage(LoadRun run, PublishDriver driver, int type, MessageCursor body) {
        switch (type) {
            case MessageType.EVENT -> driver.onEvent(body);
            case MessageType.SUBSCRIBED -> subscribed++;
            case MessageType.ERROR -> run.errors().add(body.preview());
            default -> {}
        }
    }

    private void drive(LoadRun run, PublishDriver driver) {
        if (rate > 0) {
            run.report().put("rate", rate);
            driver.openLoop(rate);
        } else {
            driver.closedLoop(window);
        }
    }
}
