package io.patchbay.itests.chaos;

import static io.patchbay.itests.chaos.History.NO_VALUE;

import io.patchbay.itests.chaos.History.ClearAttempt;
import io.patchbay.itests.chaos.History.Entry;
import io.patchbay.itests.chaos.History.FinalValue;
import io.patchbay.itests.chaos.History.RetainedUpdate;
import io.patchbay.itests.client.Caller;
import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.RawSocketClientConnection;
import io.patchbay.itests.client.Wamp;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Replaces and clears retained events on random nodes. It moves on to a new topic every few
 * updates, so that later updates do not repair what a fault has left behind.
 */
final class RetainedWorkload {
    private static final int UPDATES_PER_TOPIC = 6;

    private final List<InetSocketAddress> nodes;
    private final History history;
    private long lastValue;

    RetainedWorkload(List<InetSocketAddress> nodes, History history) {
        this.nodes = nodes;
        this.history = history;
    }

    void start(Workers workers) {
        workers.start(Duration.ofMillis(100), this::update);
    }

    private static String topicOf(long value) {
        return "com.chaos.retained." + value / UPDATES_PER_TOPIC;
    }

    private Client join(int node) throws IOException {
        return Client.join(
                (port, format) -> RawSocketClientConnection.connect(nodes.get(node), format),
                0,
                Format.JSON);
    }

    private void update() throws IOException {
        int node = ThreadLocalRandom.current().nextInt(nodes.size());
        boolean clears = ThreadLocalRandom.current().nextInt(UPDATES_PER_TOPIC) == 0;
        long value = ++lastValue;
        String topic = topicOf(value);
        long start = System.nanoTime();
        try (Client client = join(node)) {
            long before = read(client, topic);
            if (clears) {
                history.add(new ClearAttempt(topic));
            }
            Map<String, Boolean> options =
                    Map.of(
                            "acknowledge", true,
                            "exclude_me", false,
                            "retain", true,
                            "_retained_clear", clears);
            client.request(Wamp.PUBLISH, options, topic, List.of(value));
            client.expect(Wamp.PUBLISHED);
            long written = clears ? NO_VALUE : value;
            history.add(
                    new RetainedUpdate(topic, node, start, before, written, read(client, topic)));
        }
    }

    /** The retained event of a topic arrives before the answer to the next request. */
    private static long read(Client client, String topic) throws IOException {
        client.request(Wamp.SUBSCRIBE, Map.of("get_retained", true), topic);
        client.request(Wamp.UNSUBSCRIBE, client.expect(Wamp.SUBSCRIBED).get(2));
        long value = NO_VALUE;
        List<Object> message = client.receive();
        while (message != null && message.getFirst().equals(Wamp.EVENT)) {
            if (Caller.dict(message.get(3)).containsKey("retained")) {
                value = (long) Caller.list(message.get(4)).getFirst();
            }
            message = client.receive();
        }
        if (message == null || !message.getFirst().equals(Wamp.UNSUBSCRIBED)) {
            throw new IOException("expected UNSUBSCRIBED but got " + message);
        }
        return value;
    }

    /** Reads every topic on every node. The workers must have stopped. */
    List<Entry> observe() throws IOException {
        var values = new ArrayList<Entry>();
        for (int node = 0; node < nodes.size(); node++) {
            try (Client client = join(node)) {
                for (long value = 0; value <= lastValue; value += UPDATES_PER_TOPIC) {
                    values.add(new FinalValue(topicOf(value), node, read(client, topicOf(value))));
                }
            }
        }
        return values;
    }
}
