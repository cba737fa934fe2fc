package io.patchbay.itests.chaos;

import io.patchbay.itests.client.Background;
import io.patchbay.itests.client.Client;
import io.patchbay.itests.client.Format;
import io.patchbay.itests.client.RawSocketClientConnection;
import io.patchbay.itests.client.Wamp;
import io.patchbay.itests.distribution.RouterProcess;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * One client per node that publishes consecutive numbers and receives those of all other nodes.
 * After the first event of a publisher, any gap, duplicate or reordering is a violation.
 */
final class EventStreams implements AutoCloseable {
    private static final String TOPIC = "com.chaos.stream";
    private static final int PUBLISH_INTERVAL_MS = 20;

    private final Violations violations;
    private final List<Client> clients = new ArrayList<>();

    /** The latest number that each subscriber received, by subscriber and publisher index. */
    private final Map<List<Long>, Long> received = new ConcurrentHashMap<>();

    private final AtomicLong published = new AtomicLong();
    private final Thread publisher;
    private volatile boolean closed;

    EventStreams(List<InetSocketAddress> nodes, Violations violations) throws IOException {
        this.violations = violations;
        for (InetSocketAddress node : nodes) {
            Client client =
                    Client.join(
                            (port, format) -> RawSocketClientConnection.connect(node, format),
                            node.getPort(),
                            Format.JSON);
            client.subscribe(TOPIC);
            long index = clients.size();
            clients.add(client);
            Background.start(() -> receive(client, index));
        }
        publisher = Background.start(this::publish);
    }

    private void publish() {
        try {
            while (!closed) {
                long number = published.incrementAndGet();
                for (int i = 0; i < clients.size(); i++) {
                    clients.get(i).request(Wamp.PUBLISH, Map.of(), TOPIC, List.of(i, number));
                }
                Thread.sleep(PUBLISH_INTERVAL_MS);
            }
        } catch (IOException | InterruptedException e) {
            violations.check(closed, "A stream publisher failed: %s", e);
        }
    }

    private void receive(Client client, long subscriber) {
        try {
            while (true) {
                List<?> arguments = (List<?>) client.expect(Wamp.EVENT).get(4);
                long source = (long) arguments.get(0);
                long number = (long) arguments.get(1);
                Long previous = received.put(List.of(subscriber, source), number);
                violations.check(
                        previous == null || number == previous + 1,
                        "n%d received event %d from n%d after %d",
                        subscriber,
                        number,
                        source,
                        previous);
            }
        } catch (IOException | AssertionError | RuntimeException e) {
            violations.check(closed, "The stream subscriber on n%d failed: %s", subscriber, e);
        }
    }

    /** Waits until every subscriber has an event that each other node published after this call. */
    void awaitDelivery() {
        long target = published.get() + 1;
        long pairs = (long) clients.size() * (clients.size() - 1);
        RouterProcess.eventually()
                .alias("delivery of event " + target + " between all nodes")
                .until(() -> received.values().stream().filter(n -> n >= target).count() == pairs);
    }

    @Override
    public void close() {
        closed = true;
        publisher.interrupt();
        clients.forEach(Client::close);
    }
}
