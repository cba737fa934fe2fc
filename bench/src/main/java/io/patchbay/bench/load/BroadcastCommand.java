package io.patchbay.bench.load;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

@Command(
        name = "broadcast",
        description = "Publishes one large event and counts the subscribers that receive it.")
final class BroadcastCommand implements Callable<Integer> {
    @Mixin private LoadOptions options = new LoadOptions();

    @Option(
            names = "--subscribers",
            defaultValue = "200",
            description = "default: ${DEFAULT-VALUE}")
    private int subscribers;

    @Option(
            names = "--payload",
            defaultValue = "4000000",
            description = "argument size in bytes; default: ${DEFAULT-VALUE}")
    private int payload;

    private int subscribed;
    private int received;

    @Override
    public Integer call() {
        return options.run("broadcast", this::run);
    }

    private void run(LoadRun run) {
        for (LoadSession session : SessionGroup.openReceivers(run, options.format(), subscribers)) {
            session.setReceiver(
                    (type, body) -> {
                        switch (type) {
                            case MessageType.SUBSCRIBED -> subscribed++;
                            case MessageType.EVENT -> received++;
                            default -> run.errors().add(body.preview());
                        }
                    });
            session.send(MessageType.SUBSCRIBE, session.nextId(), Map.of(), TopicPattern.TOPIC);
        }
        run.await("subscribe", () -> subscribed == subscribers);
        run.awaitRoutePropagation();
        LoadSession publisher = SessionGroup.open(run, options.format(), 1).getFirst();

        long start = System.nanoTime();
        new Publisher(publisher, List.of(TopicPattern.TOPIC), Map.of(), payload).publish(0);
        run.loop().runUntil(() -> received == subscribers, options.connectNanos());
        run.report()
                .put("subscribers", subscribers)
                .put("payload", payload)
                .put("received", received)
                .put("seconds", (System.nanoTime() - start) / 1e9)
                .put("router_rss_mb", run.router().usage().residentBytes() / 1e6);
        run.errors().report(run.report());
    }
}
