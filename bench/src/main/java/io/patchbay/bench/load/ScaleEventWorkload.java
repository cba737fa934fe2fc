package io.patchbay.bench.load;

import io.patchbay.bench.wire.MessageCursor;

import java.util.List;
import java.util.Map;

/** A workload that publishes to randomly chosen topics, each with one subscriber. */
final class ScaleEventWorkload {
    private final LoadRun run;
    private final RegistryPopulator populator;
    private final int payload;

    ScaleEventWorkload(LoadRun run, RegistryPopulator populator, int payload) {
        this.run = run;
        this.populator = populator;
        this.payload = payload;
    }

    void run(List<LoadSession> subscribers, List<String> topics, int window) {
        LoadSession session = SessionGroup.open(run, run.options().format(), 1).getFirst();
        Publisher publisher = new Publisher(session, topics, Map.of(), payload);
        PublishDriver driver = new PublishDriver(run, 1, publisher::publish);
        for (LoadSession subscriber : subscribers) {
            subscriber.setReceiver((type, body) -> onMessage(driver, type, body));
        }
        populator.populate(subscribers, MessageType.SUBSCRIBE);
        driver.closedLoop(window);
    }

    private void onMessage(PublishDriver driver, int type, MessageCursor body) {
        switch (type) {
            case MessageType.EVENT -> driver.onEvent(body);
            case MessageType.SUBSCRIBED -> populator.onAcknowledged();
            case MessageType.ERROR -> run.errors().add(body.preview());
            default -> {}
        }
    }
}
