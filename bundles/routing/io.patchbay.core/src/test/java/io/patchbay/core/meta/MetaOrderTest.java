package io.patchbay.core.meta;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.core.RouterKit;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Uri;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Tests that subscription meta events give observers a consistent view on every event loop. */
class MetaOrderTest {
    private static final int LOOPS = 2;
    private static final int CLIENTS = 4;
    private static final Uri TOPIC = Uri.of("com.example.topic");

    /** A client that reconstructs the state of one subscription from meta events. */
    private static final class Observer {
        final TestClient client;
        final Set<Long> subscribers = new HashSet<>();
        boolean exists;

        Observer(TestClient client) {
            this.client = client;
            client.subscribe("wamp.subscription.", Dict.of("match", "prefix"));
            client.received();
        }

        void applyEvents(long subscription) {
            for (Message.Event event : client.received(Message.Event.class)) {
                List<Object> args = event.payload().args();
                String topic = event.details().string("topic", "");
                if (!topic.endsWith("on_create")) {
                    assertThat(args.get(1)).isEqualTo(subscription);
                }
                applyEvents(topic, (long) args.get(0));
            }
        }

        private void applyEvents(String topic, long session) {
            switch (topic) {
                case "wamp.subscription.on_create" -> {
                    assertThat(exists).isFalse();
                    exists = true;
                }
                case "wamp.subscription.on_subscribe" -> {
                    assertThat(exists).isTrue();
                    assertThat(subscribers.add(session)).isTrue();
                }
                case "wamp.subscription.on_unsubscribe" ->
                        assertThat(subscribers.remove(session)).isTrue();
                case "wamp.subscription.on_delete" -> {
                    assertThat(subscribers).isEmpty();
                    exists = false;
                }
                default -> throw new AssertionError(topic);
            }
        }
    }

    @Property(tries = 100, seed = "1")
    void deliversMetaEventsInOrderOfChanges(
            @ForAll @Size(max = 100) List<@IntRange(max = 1 << 16) Integer> actions) {
        var kit = new RouterKit(LOOPS);
        var observers = new ArrayList<Observer>();
        var clients = new ArrayList<TestClient>();
        for (int i = 0; i < CLIENTS; i++) {
            clients.add(kit.join(i % LOOPS));
        }
        long subscription = clients.get(0).subscribe(TOPIC.toString());
        clients.get(0).send(unsubscribe(clients.get(0), subscription));
        clients.get(0).received();
        for (int i = 0; i < LOOPS; i++) {
            observers.add(new Observer(kit.join(i)));
        }
        observers.forEach(observer -> observer.client.received());

        for (int action : actions) {
            TestClient client = clients.get(action % CLIENTS);
            switch (action / CLIENTS % 3) {
                case 0 ->
                        client.send(new Message.Subscribe(client.nextRequest(), Dict.EMPTY, TOPIC));
                case 1 -> client.send(unsubscribe(client, subscription));
                default -> kit.loop(action / 16 % LOOPS).step();
            }
        }
        clients.get(0).disconnect();

        for (Observer observer : observers) {
            observer.applyEvents(subscription);
            assertThat(observer.exists).isEqualTo(!observer.subscribers.isEmpty());
        }
        assertThat(observers.get(0).subscribers).isEqualTo(observers.get(1).subscribers);
        kit.close();
    }

    private static Message unsubscribe(TestClient client, long subscription) {
        return new Message.Unsubscribe(client.nextRequest(), subscription);
    }
}
