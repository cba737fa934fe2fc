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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

class RetentionTest {
    private static final String TOPIC = "com.example.topic";
    private static final Dict RETAIN = Dict.of("retain", true);
    private static final Dict GET = Dict.of("get_retained", true);
    private static final Dict GET_PREFIX = GET.with("match", "prefix");

    private final RouterKit kit = new RouterKit(2);
    private final TestClient publisher = kit.joinAs(0, "publisher", "staff");
    private final TestClient alice = kit.joinAs(1, "alice", "staff");
    private final TestClient bob = kit.joinAs(0, "bob", "guest");

    @AfterEach
    void closeAndCheckForLeaks() {
        kit.close();
    }

    @Test
    void deliversLatestRetainedEventOnRequest() {
        retain(TOPIC, "first");
        retain(TOPIC, "second");
        publisher.publish(TOPIC, "not retained");

        long subscription = alice.subscribe(TOPIC, GET);

        Message.Event event = alice.next(Message.Event.class);
        assertThat(event.subscription()).isEqualTo(subscription);
        assertThat(event.details()).isEqualTo(Dict.of("retained", true));
        assertThat(event.payload().args()).containsExactly("second");
        assertThat(alice.received()).isEmpty();
        bob.subscribe(TOPIC);
        assertThat(bob.received()).isEmpty();
    }

    @Test
    void replayVisitsOnlyTopicsWithTheLiteralPrefixOfItsPattern() {
        RouterKit.assumeSingleNode("counts the tasks of one event loop");
        retain("m.a.x", "match");
        List<Integer> stepsWithoutOthers = stepsOfReplays(alice);
        for (int i = 0; i < 2_000; i++) {
            retain("a." + i, "before");
            retain("z." + i, "after");
        }

        assertThat(stepsOfReplays(alice)).isEqualTo(stepsWithoutOthers);
    }

    private List<Integer> stepsOfReplays(TestClient client) {
        return List.of(
                stepsOfReplay(client, "m.", GET_PREFIX),
                stepsOfReplay(client, "m..x", GET.with("match", "wildcard")));
    }

    private int stepsOfReplay(TestClient client, String pattern, Dict options) {
        kit.settle();
        client.send(new Message.Subscribe(client.nextRequest(), options, Uri.of(pattern)));
        int steps = 0;
        while (kit.loop(1).step()) {
            steps++;
        }
        client.next(Message.Subscribed.class);
        assertThat(client.received(Message.Event.class)).hasSize(1);
        return steps;
    }

    @Test
    void omitsRetainedFlagOnLiveDelivery() {
        alice.subscribe(TOPIC, GET);

        retain(TOPIC, "new");

        assertThat(alice.next(Message.Event.class).details()).isEqualTo(Dict.EMPTY);
    }

    @Test
    void preservesPublicationIdDetailsAndPayload() {
        publisher.publish(
                TOPIC,
                RETAIN.with("acknowledge", true).with("_custom", 1L).with("_retained_ttl", 60L),
                Payload.of(List.of("a"), Map.of("b", 2L)));
        long publication = publisher.next(Message.Published.class).publication();

        TestClient json = kit.join(1, RouterKit.JSON);
        json.subscribe(TOPIC, GET);

        Message.Event event = json.next(Message.Event.class);
        assertThat(event.publication()).isEqualTo(publication);
        assertThat(event.payload()).isEqualTo(Payload.of(List.of("a"), Map.of("b", 2L)));
        assertThat(event.details()).isEqualTo(Dict.of(Map.of("retained", true, "_custom", 1L)));
    }

    @Test
    void redeliversOnRepeatedSubscribe() {
        retain(TOPIC, "kept");

        long subscription = alice.subscribe(TOPIC, GET);
        alice.next(Message.Event.class);

        assertThat(alice.subscribe(TOPIC, GET)).isEqualTo(subscription);
        alice.next(Message.Event.class);
    }

    @Test
    void appliesSubscriberFilterToRetainedEvent() {
        publisher.publish(
                TOPIC,
                RETAIN.with("eligible_authrole", List.of("staff")),
                Payload.of("staff only"));

        bob.subscribe(TOPIC, GET);
        bob.subscribe("com.", GET_PREFIX);
        publisher.subscribe(TOPIC, GET);
        alice.subscribe(TOPIC, GET);

        assertThat(bob.received()).isEmpty();
        assertThat(publisher.received()).isEmpty();
        assertThat(alice.next(Message.Event.class).payload().args()).containsExactly("staff only");
    }

    @Test
    void deliversLatestEligibleEventToEachSubscriber() {
        retain(TOPIC, "for all");
        publisher.publish(
                TOPIC, RETAIN.with("eligible_authrole", List.of("staff")), Payload.of("for staff"));
        publisher.publish(
                TOPIC, RETAIN.with("eligible_authid", List.of("nobody")), Payload.of("for none"));
        kit.settle();

        alice.subscribe(TOPIC, GET);
        bob.subscribe(TOPIC, GET);

        assertThat(alice.next(Message.Event.class).payload().args()).containsExactly("for staff");
        assertThat(bob.next(Message.Event.class).payload().args()).containsExactly("for all");
        assertThat(kit.realm().broker().retainedCount()).isEqualTo(3);
    }

    @Test
    void supersedesAllEventsIfUnfilteredAndOtherwiseThoseWithSameFilter() {
        retain(TOPIC, "for all");
        for (int i = 0; i < 5; i++) {
            publisher.publish(
                    TOPIC,
                    RETAIN.with("exclude_authid", List.of("bob")),
                    Payload.of("not for bob"));
        }
        kit.settle();
        assertThat(kit.realm().broker().retainedCount()).isEqualTo(2);

        retain(TOPIC, "for all again");

        kit.settle();
        assertThat(kit.realm().broker().retainedCount()).isOne();
        alice.subscribe(TOPIC, GET);
        assertThat(alice.next(Message.Event.class).payload().args())
                .containsExactly("for all again");
    }

    @Test
    void limitsFilteredEventsPerTopic() {
        retain(TOPIC, "for all");
        for (long i = 1; i <= 100; i++) {
            publisher.publish(TOPIC, RETAIN.with("eligible", List.of(i)), Payload.of(i));
        }
        kit.settle();

        assertThat(kit.realm().broker().retainedCount()).isEqualTo(17);
        alice.subscribe(TOPIC, GET);
        assertThat(alice.next(Message.Event.class).payload().args()).containsExactly("for all");
    }

    @Test
    void clearsRetainedEventAndNotifiesSubscribers() {
        retain(TOPIC, "state");
        alice.subscribe(TOPIC);

        publisher.publish(TOPIC, RETAIN.with("_retained_clear", true), Payload.EMPTY);

        assertThat(alice.next(Message.Event.class).details())
                .isEqualTo(Dict.of("_retained_clear", true));
        bob.subscribe(TOPIC, GET);
        assertThat(bob.received()).isEmpty();
    }

    @Test
    void dispatchesRestoredEventOfUntrustedPublisher() {
        alice.subscribe(TOPIC);

        publisher.publish(TOPIC, RETAIN.with("_retained_restore", true), Payload.of("visible"));

        assertThat(alice.received(Message.Event.class)).hasSize(1);
    }

    @Test
    void expiresEventAfterTtl() {
        publisher.publish(TOPIC, RETAIN.with("_retained_ttl", 2L), Payload.of("short-lived"));
        publisher.publish(
                "com.example.other", RETAIN.with("_retained_ttl", 0L), Payload.of("lasting"));
        kit.advance(Duration.ofMillis(1999));
        alice.subscribe(TOPIC, GET);
        assertThat(alice.received(Message.Event.class)).hasSize(1);

        kit.advance(Duration.ofMillis(1));

        bob.subscribe("com.", GET_PREFIX);
        assertThat(bob.next(Message.Event.class).payload().args()).containsExactly("lasting");
        assertThat(bob.received()).isEmpty();
        retain("com.example.third", "more");
        kit.settle();
        assertThat(kit.realm().broker().retainedCount()).isEqualTo(2);
    }

    @Test
    void replaysAllTopicsMatchingPattern() {
        for (String topic : List.of("com.a.x", "com.a.y", "com.b.x", "org.a.x")) {
            retain(topic, topic);
        }

        alice.subscribe("com.", GET_PREFIX);
        bob.subscribe(".a.x", GET.with("match", "wildcard"));

        assertThat(alice.received(Message.Event.class))
                .allMatch(event -> event.details().bool("retained", false))
                .extracting(event -> event.details().get("topic"))
                .containsExactlyInAnyOrder("com.a.x", "com.a.y", "com.b.x");
        assertThat(bob.received(Message.Event.class))
                .extracting(event -> event.details().get("topic"))
                .containsExactlyInAnyOrder("com.a.x", "org.a.x");
    }

    @Test
    void replaysInBatchesWithoutBlockingOtherSessions() {
        RouterKit.assumeSingleNode("the publisher's node may not have received the new route yet");
        for (int i = 0; i < 5000; i++) {
            retain("com.example.n" + i, i);
        }
        kit.settle();

        bob.send(new Message.Subscribe(bob.nextRequest(), GET_PREFIX, Uri.of("com.example.")));
        kit.loop(0).step();
        kit.loop(0).step();
        publisher.publish("com.example.n1", Dict.of("acknowledge", true), Payload.EMPTY);
        for (int i = 0; i < 3; i++) {
            kit.loop(0).step();
        }

        byte[] response = publisher.connection().pollSent();
        assertThat(publisher.decode(response)).isInstanceOf(Message.Published.class);
        bob.next(Message.Subscribed.class);
        assertThat(bob.received(Message.Event.class)).hasSize(5001);
    }

    @Test
    void resumesReplayWhenSlowSubscriberDrains() {
        for (int i = 0; i < 300; i++) {
            retain("com.example.n" + i, "x".repeat(30_000));
        }
        kit.settle();
        bob.connection().stall();

        bob.subscribe("com.example.", GET_PREFIX);
        int first = bob.received(Message.Event.class).size();
        assertThat(first).isBetween(1, 100);

        int total = first;
        for (int i = 0; i < 20; i++) {
            bob.connection().drain();
            kit.settle();
            total += bob.received(Message.Event.class).size();
            bob.connection().stall();
        }
        assertThat(total).isEqualTo(300);
        assertThat(kit.counters().eventsDropped.sum()).isZero();
        bob.connection().drain();
    }

    @Test
    void pausedReplayDoesNotRetainReplacedPolicy() {
        for (int i = 0; i < 100; i++) {
            retain("com.example.n" + i, "x".repeat(30_000));
        }
        kit.settle();
        bob.connection().stall();
        bob.subscribe("com.example.", GET_PREFIX);
        var policy =
                new WeakReference<>(
                        kit.directory().find(Uri.of(RouterKit.REALM)).orElseThrow().policy());

        kit.realms(RouterKit.OPEN_REALM.replaceFirst("[{]", "{\"description\": \"changed\","));
        kit.settle();
        System.gc();

        assertThat(policy.get()).isNull();
        bob.connection().drain();
    }

    @Test
    void stopsRetainedReplayAfterDisconnect() {
        for (int i = 0; i < 100; i++) {
            retain("com.example.n" + i, "x".repeat(30_000));
        }
        kit.settle();
        bob.connection().stall();
        long subscription = bob.subscribe("com.example.", GET_PREFIX);
        assertThat(bob.received(Message.Event.class)).hasSizeBetween(1, 99);

        bob.send(new Message.Unsubscribe(bob.nextRequest(), subscription));
        bob.next(Message.Unsubscribed.class);
        bob.connection().drain();

        assertThat(bob.received()).isEmpty();
    }

    @Test
    void enforcesRealmRetentionLimits() {
        setRetentionLimits("\"events_max\": 2, \"bytes_max\": 3000, \"event_bytes_max\": 2000");

        retain("com.large", "x".repeat(2000));
        retain("com.one", "x".repeat(1000));
        retain("com.two", "x".repeat(1000));
        retain("com.three", "short");
        kit.settle();
        assertThat(kit.realm().broker().retainedCount()).isEqualTo(2);
        assertThat(kit.realm().broker().retainedBytes()).isBetween(2000L, 3000L);
        assertThat(kit.counters().retainedEventsRejected.sum()).isEqualTo(2);

        retain("com.one", "x".repeat(1500));
        alice.subscribe("com.", GET_PREFIX);
        assertThat(alice.next(Message.Event.class).details().get("topic")).isEqualTo("com.two");
        assertThat(alice.received()).isEmpty();
        assertThat(kit.realm().broker().retainedBytes()).isLessThan(1500);
    }

    @Test
    void countsBytesOfInProcessPublications() {
        setRetentionLimits("\"event_bytes_max\": 2000");
        var local = kit.local("patchbay.trusted");

        local.publish(Uri.of(TOPIC), RETAIN, Payload.of("x".repeat(2000)));
        kit.settle();
        assertThat(kit.realm().broker().retainedCount()).isZero();

        local.publish(Uri.of(TOPIC), RETAIN, Payload.of(Map.of("deep", List.of(new byte[1000]))));
        kit.settle();
        assertThat(kit.realm().broker().retainedBytes()).isBetween(1256L, 1500L);
    }

    @Test
    void ignoresOptionsWhenRetentionIsDisabled() {
        kit.realms(
                RouterKit.OPEN_REALM.replace(
                        "\"authmethods\"",
                        "\"disabled_features\": [\"event_retention\"], \"authmethods\""));

        publisher.publish(TOPIC, RETAIN.with("acknowledge", true), Payload.EMPTY);
        publisher.next(Message.Published.class);
        alice.subscribe(TOPIC, GET);

        assertThat(alice.received()).isEmpty();
        assertThat(kit.realm().broker().retainedCount()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"com..example", "has space", "wamp.topic"})
    void doesNotRetainRejectedPublication(String topic) {
        publisher.publish(topic, RETAIN, Payload.EMPTY);
        kit.settle();

        assertThat(kit.realm().broker().retainedCount()).isZero();
    }

    static Stream<Map<String, Object>> badOptions() {
        return Stream.of(
                Map.of("retain", 1L),
                Map.of("retain", "true"),
                Map.of("_retained_ttl", "1s"),
                Map.of("_retained_ttl", -1L),
                Map.of("_retained_ttl", 1L << 40));
    }

    @ParameterizedTest
    @MethodSource("badOptions")
    void rejectsInvalidRetentionOption(Map<String, Object> options) {
        publisher.publish(TOPIC, Dict.of(options).with("acknowledge", true), Payload.EMPTY);

        Message.Error error = publisher.next(Message.Error.class);
        assertThat(error.error()).isEqualTo(WampError.INVALID_ARGUMENT);
        assertThat((String) error.payload().args().get(0))
                .contains("'" + options.keySet().iterator().next() + "'");
    }

    @Test
    void rejectsNonBooleanGetRetained() {
        alice.send(new Message.Subscribe(1, Dict.of("get_retained", 1L), Uri.of(TOPIC)));

        Message.Error error = alice.next(Message.Error.class);
        assertThat(error.error()).isEqualTo(WampError.INVALID_ARGUMENT);
        assertThat((String) error.payload().args().get(0)).contains("'get_retained' is 1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"exact", "prefix"})
    void deliversOnlyLaterEventsAfterTheRetainedOne(String match) {
        RouterKit.assumeSingleNode("the test controls the order of two event loops");
        // This subscriber makes the publications wait for the loop of the new one.
        kit.join(1).subscribe(TOPIC, Dict.of("match", match));
        alice.send(
                new Message.Subscribe(
                        alice.nextRequest(), GET.with("match", match), Uri.of(TOPIC)));
        for (long i = 1; i <= 3; i++) {
            publisher.publish(TOPIC, RETAIN, Payload.of(i));
        }
        while (kit.loop(0).step()) {
            // The loop of the subscribers does not run yet.
        }
        kit.settle();
        retain(TOPIC, 4L);

        alice.next(Message.Subscribed.class);
        assertThat(alice.received(Message.Event.class))
                .extracting(event -> event.payload().args().getFirst())
                .containsExactly(3L, 4L);
    }

    private void retain(String topic, Object... args) {
        publisher.publish(topic, RETAIN, Payload.of(args));
        kit.settle();
    }

    private void setRetentionLimits(String json) {
        kit.realms(
                RouterKit.OPEN_REALM.replace(
                        "\"authmethods\"", "\"retention\": {" + json + "}, \"authmethods\""));
    }
}
