package io.patchbay.core.broker;

import static io.patchbay.support.concurrent.IncrementalTaskQueue.BATCH_SIZE;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.core.RouterKit;
import io.patchbay.core.session.RouterSession;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Events that an event loop delivers in batches, because they have many subscribers. */
@Tag("slow")
class LargeFanOutTest {
    private static final String TOPIC = "news";

    private final RouterKit kit = new RouterKit(2);
    private final List<TestClient> subscribers = new ArrayList<>();
    private final TestClient publisher = kit.join(0);
    private long subscription;

    @BeforeEach
    void subscribe() {
        for (int i = 0; i < Publication.MAX_INLINE_SUBSCRIBERS + 10; i++) {
            subscribers.add(kit.join(0));
            subscription = subscribers.getLast().subscribe(TOPIC);
        }
    }

    @AfterEach
    void closeAndCheckForLeaks() {
        kit.close();
    }

    @Test
    void runsOtherTasksBetweenBatches() {
        publisher.publish(TOPIC, "first");

        int total = 0;
        while (kit.loop(0).step()) {
            long served =
                    subscribers.stream().filter(s -> s.connection().pollSent() != null).count();
            assertThat(served).isLessThanOrEqualTo(BATCH_SIZE);
            total += (int) served;
        }

        assertThat(total).isEqualTo(subscribers.size());
    }

    @Test
    void doesNotQueueEventBehindThoseOfAnotherRealm() {
        String realm = RouterKit.OPEN_REALM.strip().replaceAll("^\\[|]$", "");
        kit.realms(List.of(realm, realm.replace(RouterKit.REALM, "quiet")).toString());
        var quiet = new ArrayList<TestClient>();
        for (int i = 0; i < subscribers.size(); i++) {
            quiet.add(kit.connect());
            quiet.getLast().join("quiet");
            quiet.getLast().subscribe(TOPIC);
        }
        for (int i = 0; i < 20; i++) {
            publisher.publish(TOPIC, i);
        }
        quiet.removeLast().publish(TOPIC, "first");

        while (!quiet.isEmpty()) {
            assertThat(kit.loop(0).step()).isTrue();
            quiet.removeIf(client -> client.connection().pollSent() != null);
        }

        assertThat(subscribers).anyMatch(client -> client.connection().pollSent() == null);
    }

    @Test
    void noOtherMessageOrChangeOvertakesAnEvent() {
        TestClient ofSmallTopic = subscribers.get(0);
        ofSmallTopic.subscribe("small");
        TestClient callee = subscribers.get(1);
        callee.register("work");
        TestClient unsubscribing = subscribers.get(2);
        TestClient leaving = subscribers.get(3);
        TestClient killed = subscribers.get(4);
        TestClient late = kit.join(0);

        publisher.publish(TOPIC, "first");
        publisher.publish("small", "second");
        publisher.call("work");
        unsubscribing.send(new Message.Unsubscribe(unsubscribing.nextRequest(), subscription));
        leaving.send(new Message.Goodbye(Dict.EMPTY, WampError.CLOSE_REALM));
        kit.realm().session(killed.session()).kill(WampError.KILLED, Dict.EMPTY);
        late.send(new Message.Subscribe(late.nextRequest(), Dict.EMPTY, Uri.of(TOPIC)));
        publisher.publish(TOPIC, "third");

        assertThat(received(ofSmallTopic)).containsExactly("first", "second", "third");
        assertThat(received(callee)).containsExactly("first", "Invocation", "third");
        assertThat(received(unsubscribing)).containsExactly("first", "Unsubscribed");
        assertThat(received(leaving)).containsExactly("first", "Goodbye");
        assertThat(received(killed)).containsExactly("first", "Goodbye");
        assertThat(received(late)).containsExactly("Subscribed", "third");
        assertThat(subscribers.subList(5, subscribers.size()))
                .allSatisfy(other -> assertThat(received(other)).containsExactly("first", "third"));
    }

    @Test
    void reachesEachRemainingSubscriberOnceWhileOthersLeave() {
        publisher.publish(TOPIC, "first");
        for (int i = 0; i < 3; i++) {
            kit.loop(0).step();
        }
        List<TestClient> staying = new ArrayList<>();
        for (int i = 0; i < subscribers.size(); i++) {
            if (i % 7 == 0) {
                staying.add(subscribers.get(i));
            } else {
                subscribers.get(i).connection().disconnect();
            }
        }

        assertThat(staying).allSatisfy(each -> assertThat(received(each)).containsExactly("first"));
    }

    @Test
    void pausesAFastPublisherAndKeepsItsOrder() {
        TestClient remote = kit.join(1);
        // Few subscribers are eligible, so that the events need not be stored for all.
        TestClient reader = subscribers.getFirst();
        Dict options = Dict.of("eligible", List.of(reader.session()));
        List<Object> events =
                IntStream.range(0, 100).<Object>mapToObj(i -> i + "x".repeat(20_000)).toList();

        events.forEach(text -> remote.publish(TOPIC, options, Payload.of(text)));
        while (kit.loop(1).step()) {}

        assertThat(remote.connection().isReading()).isFalse();
        assertThat(received(reader)).isEqualTo(events);
        assertThat(remote.connection().isReading()).isTrue();
    }

    @Test
    void staysWithinItsLimitIfPublishersAreNotPaused() {
        TestClient reader = subscribers.getFirst();
        Dict options = Dict.of("eligible", List.of(reader.session()));
        List<TestClient> publishers = subscribers.subList(1, 201);

        for (TestClient each : publishers) {
            each.publish(TOPIC, options, Payload.of("x".repeat(20_000)));
        }
        publishers.forEach(each -> kit.loop(0).step());

        // Making room by delivering events would be one step for all subscribers of all events.
        assertThat(reader.connection().pollSent()).isNull();
        RouterSession session = kit.realm().session(reader.session());
        assertThat(session.loopState().runsInline(session)).as("has room").isFalse();
        assertThat(reader.received()).hasSize(publishers.size());
        assertThat(session.loopState().runsInline(session)).as("has room").isTrue();
    }

    /** Returns the first argument of each event, and the type of each other message. */
    private static List<Object> received(TestClient client) {
        return client.received().stream()
                .map(
                        message ->
                                message instanceof Message.Event event
                                        ? event.payload().args().getFirst()
                                        : message.getClass().getSimpleName())
                .toList();
    }
}
