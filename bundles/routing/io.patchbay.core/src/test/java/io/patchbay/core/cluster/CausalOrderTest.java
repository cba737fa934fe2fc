package io.patchbay.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.core.RouterKit;
import io.patchbay.testkit.TestClient;
import io.patchbay.testsupport.InMemoryChannel;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.List;
import java.util.Set;

/** Tests that retained events and registrations are ordered by causality, not by wall clocks. */
class CausalOrderTest {
    private static final String TOPIC = "com.example.door";
    private static final String PROCEDURE = "com.example.procedure";
    private static final Dict RETAIN = Dict.of("retain", true);
    private static final Dict CLEAR = RETAIN.with("_retained_clear", true);

    private final InMemoryCluster nodes = new InMemoryCluster(3);

    @AfterEach
    void closeAndCheckForLeaks() {
        nodes.close();
    }

    private void publish(int node, String topic, Dict options, String value) {
        nodes.client(node).publish(topic, options, Payload.of(value));
        nodes.settle();
    }

    private void assertRetainedEverywhere(Object... values) {
        for (int node = 0; node < 3; node++) {
            TestClient subscriber = nodes.client(node);
            subscriber.subscribe(TOPIC, Dict.of("get_retained", true));
            assertThat(subscriber.received(Message.Event.class))
                    .extracting(event -> event.payload().args().getFirst())
                    .containsExactly(values);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"PT4S", "P400D"})
    void retainedEventReplacesTheOneThatItsNodeHolds(Duration skew) {
        nodes.get(1).skewClock(skew);
        publish(1, TOPIC, RETAIN, "open");

        publish(0, TOPIC, RETAIN, "closed");
        assertRetainedEverywhere("closed");

        publish(1, TOPIC, CLEAR, "");
        publish(2, TOPIC, RETAIN, "locked");
        assertRetainedEverywhere("locked");
    }

    @Test
    void correctedClockDoesNotWinConcurrentChanges() {
        nodes.get(1).skewClock(Duration.ofHours(1));
        publish(1, "com.example.other", RETAIN, "unrelated");
        nodes.get(1).skewClock(Duration.ZERO);
        nodes.disconnectAll();
        publish(1, TOPIC, RETAIN, "open");
        publish(0, TOPIC, RETAIN, "closed");

        nodes.connectAll();

        assertRetainedEverywhere("closed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"cleared", "expired", "too large"})
    void deletedEventDoesNotReturnAfterPartition(String cause) {
        publish(0, TOPIC, RETAIN, "stale");
        nodes.disconnectAll();
        switch (cause) {
            case "cleared" -> publish(0, TOPIC, CLEAR, "");
            case "expired" -> publish(0, TOPIC, RETAIN.with("_retained_ttl", 1L), "brief");
            default -> publish(0, TOPIC, RETAIN, "x".repeat(100_000));
        }
        nodes.get(0).advance(Duration.ofSeconds(5));
        publish(0, "com.example.other", RETAIN, "frees expired events");

        nodes.connectAll();

        assertRetainedEverywhere();
        for (int node = 0; node < 3; node++) {
            assertThat(nodes.get(node).realm().broker().retainedCount()).isOne();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nodesAgreeAfterOverloadedChannelHasDroppedChange(boolean clears) {
        publish(0, TOPIC, RETAIN, "stale");
        nodes.client(1).subscribe("com.example.load");
        RouterKit sender = nodes.get(0);
        sender.channelBytes(20_000);
        sender.burstBytes(0);
        sender.channels().forEach(channel -> channel.other().freeze());
        TestClient publisher = nodes.client(0);
        for (int i = 0; i < 100; i++) {
            publisher.publish("com.example.load", "x".repeat(1000));
        }
        publisher.publish(TOPIC, clears ? CLEAR : RETAIN, Payload.of("y".repeat(1000)));
        sender.advance(Duration.ofMillis(251));

        sender.channels().stream().map(InMemoryChannel::other).forEach(InMemoryChannel::unfreeze);
        sender.advance(Duration.ofSeconds(5));

        assertRetainedEverywhere(clears ? new Object[0] : new Object[] {"y".repeat(1000)});
    }

    @Test
    void nodesAgreeAfterCrashOfNodeWhoseChangeReachedOnlyOne() {
        publish(0, TOPIC, RETAIN, "open");
        List<InMemoryChannel> channels = nodes.get(0).channels();
        channels.subList(0, channels.size() / 2).forEach(channel -> channel.other().freeze());
        publish(0, TOPIC, RETAIN, "closed");

        channels.forEach(channel -> channel.other().setSuspended(true));
        nodes.isolate(0);
        nodes.get(1).advance(RetainedEventExchange.PERIOD);

        assertRetainedEverywhere("closed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"first", "last"})
    void calleesAreOrderedAsTheyRegistered(String policy) {
        nodes.get(1).skewClock(Duration.ofHours(1));
        List<TestClient> callees = List.of(nodes.client(1), nodes.client(2), nodes.client(0));
        callees.forEach(callee -> callee.register(PROCEDURE, Dict.of("invoke", policy)));

        for (int node = 0; node < 3; node++) {
            nodes.client(node).call(PROCEDURE);
        }

        TestClient expected = policy.equals("first") ? callees.getFirst() : callees.getLast();
        assertThat(expected.received(Message.Invocation.class)).hasSize(3);
    }

    @Test
    void registrationFromBeforePartitionWinsDespiteFastClock() {
        nodes.get(1).skewClock(Duration.ofSeconds(50));
        TestClient original = nodes.client(1);
        original.register(PROCEDURE);
        nodes.disconnectAll();
        TestClient later = nodes.get(0).connect();
        later.join(RouterKit.REALM, TestClient.roles(Set.of(), Set.of("registration_revocation")));
        later.register(PROCEDURE);

        nodes.connectAll();

        later.next(Message.Unregistered.class);
        assertThat(original.received()).isEmpty();
    }
}
