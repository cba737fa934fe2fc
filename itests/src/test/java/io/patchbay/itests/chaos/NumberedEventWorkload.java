package io.patchbay.itests.chaos;

import io.patchbay.itests.chaos.History.Delivery;
import io.patchbay.itests.chaos.History.Disconnect;
import io.patchbay.itests.chaos.History.Gap;
import io.patchbay.itests.chaos.History.Publication;
import io.patchbay.itests.chaos.History.SubscribeThenCall;
import io.patchbay.itests.client.Caller;
import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.RawSocketClientConnection;
import io.patchbay.itests.client.Wamp;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A client that stays connected to one node. It publishes numbered events, and records those of the
 * other clients and the gap events. It also subscribes to new topics, and then calls the client of
 * a random node, which publishes to that topic.
 */
final class NumberedEventWorkload implements AutoCloseable {
    private static final String TOPIC = "com.chaos.numbered";
    private static final String PROCEDURE_PREFIX = "com.chaos.publish.n";
    private static final String JOB_PREFIX = "com.chaos.job.";
    private static final int EVENTS_PER_CALL = 4;

    private final List<InetSocketAddress> nodes;
    private final int node;
    private final History history;
    private final Workers receiver = new Workers();
    private volatile Session session;

    NumberedEventWorkload(List<InetSocketAddress> nodes, int node, History history) {
        this.nodes = nodes;
        this.node = node;
        this.history = history;
    }

    /** Starts the client, which keeps receiving after the workers have stopped. */
    void start(Workers workers) {
        receiver.start(Duration.ofMillis(300), this::connectAndReceive);
        workers.start(
                Duration.ofMillis(50),
                () -> {
                    Session current = session;
                    if (current != null) {
                        current.sendNext();
                    }
                });
    }

    private void connectAndReceive() throws IOException {
        try (RawSocketClientConnection connection =
                RawSocketClientConnection.connect(nodes.get(node), Format.JSON)) {
            Client client = Client.join((port, format) -> connection, 0, Format.JSON);
            connection.socket().setSoTimeout(0);
            try {
                var joined = new Session(client);
                session = joined;
                List<Object> message = client.receive();
                while (message != null && !message.getFirst().equals(Wamp.GOODBYE)) {
                    joined.onMessage(message);
                    message = client.receive();
                }
            } finally {
                session = null;
                history.add(new Disconnect(client.session(), System.nanoTime()));
            }
        }
    }

    @Override
    public void close() {
        receiver.close();
        Session current = session;
        if (current != null) {
            current.client.close();
        }
    }

    private final class Session {
        private final Client client;
        private final long gapSubscription;
        private final Map<Long, Publication> unacknowledged = new HashMap<>();
        private long number;

        Session(Client client) throws IOException {
            this.client = client;
            this.gapSubscription = client.subscribe("bondy.cluster.gap");
            client.request(Wamp.SUBSCRIBE, Map.of(), TOPIC);
            // The registration of the previous session may still exist on other nodes.
            client.request(Wamp.REGISTER, Map.of("invoke", "last"), PROCEDURE_PREFIX + node);
        }

        synchronized void sendNext() throws IOException {
            publish(TOPIC, Long.toString(client.session()), ++number);
            if (number % EVENTS_PER_CALL == 0) {
                String topic = JOB_PREFIX + client.session() + "." + number;
                int callee = ThreadLocalRandom.current().nextInt(nodes.size());
                history.add(new SubscribeThenCall(client.session(), topic, System.nanoTime()));
                client.request(Wamp.SUBSCRIBE, Map.of(), topic);
                client.request(Wamp.CALL, Map.of(), PROCEDURE_PREFIX + callee, List.of(topic));
            }
        }

        private void publish(String topic, String stream, long eventNumber) throws IOException {
            var publication = new Publication(stream, eventNumber, node, System.nanoTime());
            Map<String, Boolean> options = Map.of("acknowledge", true, "exclude_me", false);
            unacknowledged.put(
                    client.request(Wamp.PUBLISH, options, topic, List.of(stream, eventNumber)),
                    publication);
        }

        synchronized void onMessage(List<Object> message) throws IOException {
            switch ((int) (long) message.getFirst()) {
                case (int) Wamp.PUBLISHED -> history.add(unacknowledged.remove(message.get(1)));
                case (int) Wamp.EVENT -> onEvent(message);
                case (int) Wamp.INVOCATION -> {
                    String topic = (String) Caller.list(message.get(4)).getFirst();
                    publish(topic, topic, 1);
                    client.send(Wamp.YIELD, message.get(1), Map.of());
                }
                default -> {}
            }
        }

        private void onEvent(List<Object> event) throws IOException {
            long now = System.nanoTime();
            if (event.get(1).equals(gapSubscription)) {
                String name = (String) Caller.dict(event.get(5)).get("node");
                history.add(new Gap(client.session(), Integer.parseInt(name.substring(1)), now));
                return;
            }
            List<Object> arguments = Caller.list(event.get(4));
            String stream = (String) arguments.getFirst();
            history.add(new Delivery(client.session(), stream, (long) arguments.get(1), now));
            if (stream.startsWith(JOB_PREFIX)) {
                client.request(Wamp.UNSUBSCRIBE, event.get(1));
            }
        }
    }
}
