package io.patchbay.bench.load;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

@Command(
        name = "fill",
        description =
                "Publishes a fixed number of events, of which ten, evenly spaced, go to TOPIC.rare.")
final class FillCommand implements Callable<Integer> {
    private static final int RARE_EVENTS = 10;
    private static final int BATCH = 1000;
    private static final int PAYLOAD_BYTES = 256;

    @Mixin private LoadOptions options = new LoadOptions();

    @Option(names = "--topic", required = true, description = "the prefix of the topics")
    private String topic = "";

    @Option(names = "--topics", required = true, description = "number of other topics")
    private int topics;

    @Option(names = "--events", required = true, description = "number of events")
    private long events;

    private long inFlight;

    @Override
    public Integer call() {
        if (topics < 1 || events < RARE_EVENTS) {
            throw options.usageError("fill requires at least one topic and ten events");
        }
        return options.run("fill", this::run);
    }

    private void run(LoadRun run) {
        LoadSession session = SessionGroup.open(run, options.format(), 1).getFirst();
        session.setReceiver(
                (type, body) -> {
                    inFlight--;
                    if (type != MessageType.PUBLISHED) {
                        run.errors().add(body.preview());
                    }
                });
        List<String> arguments = List.of(PayloadGenerator.text(PAYLOAD_BYTES));
        for (long i = 0; i < events; i++) {
            boolean isRare = i * RARE_EVENTS % events < RARE_EVENTS;
            session.send(
                    MessageType.PUBLISH,
                    session.nextId(),
                    Map.of("acknowledge", true),
                    topic + (isRare ? ".rare" : "." + i % topics),
                    arguments);
            if (++inFlight == BATCH || i == events - 1) {
                run.await("publish", () -> inFlight == 0);
            }
        }
        run.report().put("events", events);
    }
}
