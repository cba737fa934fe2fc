package io.patchbay.core.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.core.RouterKit;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

class ShardedSubscriptionTest {
    private static final String TOPIC = "com.example.sensor";
    private static final int RESOURCES = 60;

    private final RouterKit kit = new RouterKit(2);
    private final TestClient publisher = kit.join(0);

    @AfterEach
    void closeAndCheckForLeaks() {
        kit.close();
    }

    private TestClient shardSubscriber(int loop, String key) {
        TestClient client = kit.join(loop);
        client.subscribe(TOPIC, Dict.of("nkey", key));
        return client;
    }

    private void publishAll() {
        for (long i = 0; i < RESOURCES; i++) {
            publisher.publish(TOPIC, Dict.of("rkey", "sn" + i), Payload.of(i));
        }
    }

    private static List<Object> receivedEvents(TestClient client) {
        return client.received(Message.Event.class).stream()
                .map(event -> event.payload().args().getFirst())
                .toList();
    }

    /** Maps each event to its receiver, asserting that there is exactly one. */
    private static Map<Object, TestClient> assignments(TestClient... clients) {
        var assignments = new HashMap<Object, TestClient>();
        for (TestClient client : clients) {
            List<Object> events = receivedEvents(client);
            assertThat(events).isNotEmpty();
            events.forEach(event -> assertThat(assignments.put(event, client)).isNull());
        }
        assertThat(assignments).hasSize(RESOURCES);
        return assignments;
    }

    @Test
    void mapsEachResourceToOneStableShard() {
        TestClient one = shardSubscriber(0, "node1");
        TestClient two = shardSubscriber(1, "node2");
        TestClient three = shardSubscriber(0, "node3");

        publishAll();
        Map<Object, TestClient> first = assignments(one, two, three);
        publishAll();

        assertThat(assignments(one, two, three)).isEqualTo(first);
    }

    @Test
    void remapsOnlyResourcesOfRemovedShard() {
        TestClient one = shardSubscriber(0, "node1");
        TestClient two = shardSubscriber(1, "node2");
        TestClient three = shardSubscriber(0, "node3");
        publishAll();
        Map<Object, TestClient> before = assignments(one, two, three);

        three.disconnect();
        publishAll();

        Map<Object, TestClient> after = assignments(one, two);
        before.forEach(
                (event, client) -> {
                    if (client != three) {
                        assertThat(after.get(event)).isSameAs(client);
                    }
                });
    }

    @Test
    void bypassesShardingWhenSubscriberOrEventHasNoKey() {
        TestClient one = shardSubscriber(0, "node1");
        TestClient two = shardSubscriber(1, "node2");
        TestClient observer = kit.join(1);
        observer.subscribe(TOPIC);

        publishAll();
        assertThat(receivedEvents(observer)).hasSize(RESOURCES);
        assignments(one, two);
        publisher.publish(TOPIC, "for all");

        for (TestClient client : List.of(one, two, observer)) {
            assertThat(receivedEvents(client)).containsExactly("for all");
        }
    }

    @Test
    void deliversSameEventsToSubscribersWithSameKey() {
        TestClient one = shardSubscriber(0, "node1");
        TestClient twin = shardSubscriber(1, "node1");
        shardSubscriber(0, "node2");

        publishAll();

        assertThat(receivedEvents(one))
                .isNotEmpty()
                .hasSizeLessThan(RESOURCES)
                .isEqualTo(receivedEvents(twin));
    }

    @Test
    void replacesShardKeyOnResubscribe() {
        TestClient one = shardSubscriber(0, "node1");
        TestClient two = shardSubscriber(1, "node2");
        two.subscribe(TOPIC, Dict.of("nkey", "node1"));

        publishAll();

        assertThat(receivedEvents(one)).hasSize(RESOURCES).isEqualTo(receivedEvents(two));
    }

    @Test
    void rejectsNonStringOrOverlongKey() {
        publisher.send(
                new Message.Subscribe(publisher.nextRequest(), Dict.of("nkey", 1L), Uri.of(TOPIC)));
        publisher.publish(TOPIC, Dict.of("rkey", 1L).with("acknowledge", true), Payload.EMPTY);
        publisher.send(
                new Message.Subscribe(
                        publisher.nextRequest(), Dict.of("nkey", "x".repeat(256)), Uri.of(TOPIC)));

        assertThat(publisher.received(Message.Error.class))
                .hasSize(3)
                .allSatisfy(
                        error -> assertThat(error.error()).isEqualTo(WampError.INVALID_ARGUMENT));
    }

    @Test
    void enforcesShardKeyLimit() {
        for (int i = 0; i < SubscriptionShardKeys.MAX_KEYS; i++) {
            shardSubscriber(i % 2, "node" + i);
        }
        TestClient client = kit.join();

        client.send(
                new Message.Subscribe(
                        client.nextRequest(), Dict.of("nkey", "more"), Uri.of(TOPIC)));

        assertThat(client.next(Message.Error.class).error()).isEqualTo(WampError.UNAVAILABLE);
        assertThat(client.subscribe(TOPIC, Dict.of("nkey", "node7"))).isPositive();
        assertThat(kit.join().subscribe(TOPIC)).isPositive();
    }
}
