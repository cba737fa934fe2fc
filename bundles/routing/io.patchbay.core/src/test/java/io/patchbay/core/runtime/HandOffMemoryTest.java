package io.patchbay.core.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.core.RouterKit;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.stream.Stream;

/** Senders on one event loop flood another that runs no tasks. */
class HandOffMemoryTest {
    private static final int NODE_BYTES = 8 << 20;
    private static final Payload LARGE = Payload.of("x".repeat(100_000));
    private static final Dict ACKNOWLEDGED = Dict.of("acknowledge", true);

    private final RouterKit kit = new RouterKit(2);
    private final TestClient receiver = kit.join(1);
    private final List<TestClient> senders = Stream.generate(kit::join).limit(60).toList();

    @BeforeEach
    void limitMemory() {
        kit.memory().setLimit(NODE_BYTES);
        kit.state(1).limitBacklog(0);
    }

    @AfterEach
    void closeAndCheckForLeaks() {
        kit.settle();
        assertThat(kit.memory().handOffs().used()).isZero();
        kit.close();
    }

    private void runSenders() {
        while (kit.loop(0).step()) {
            assertThat(kit.memory().handOffs().used()).isLessThan(NODE_BYTES / 2);
        }
    }

    private long refusals(List<TestClient> clients) {
        return clients.stream()
                .flatMap(client -> client.received().stream())
                .filter(
                        message ->
                                message instanceof Message.Error error
                                        && error.payload().args().contains(HandOffMemory.EXHAUSTED))
                .count();
    }

    @Test
    void deliversOrRefusesEachPublication() {
        receiver.subscribe("a");
        senders.forEach(sender -> sender.publish("a", ACKNOWLEDGED, LARGE));
        runSenders();

        assertThat(refusals(senders))
                .isPositive()
                .isEqualTo(senders.size() - receiver.received().size());
    }

    @Test
    void deliversOrRefusesEachCall() {
        receiver.register("a");
        senders.forEach(sender -> sender.call("a", LARGE));
        runSenders();

        assertThat(refusals(senders))
                .isPositive()
                .isEqualTo(senders.size() - receiver.received().size());
    }

    @Test
    void failsTheCallsOfRefusedResults() {
        for (TestClient callee : senders) {
            callee.register("p" + callee.session());
            receiver.call("p" + callee.session());
            callee.next(Message.Invocation.class);
        }
        senders.forEach(callee -> callee.send(new Message.Yield(1, Dict.EMPTY, LARGE)));
        runSenders();

        assertThat(refusals(List.of(receiver))).isPositive();
        assertThat(kit.counters().openCalls()).isZero();
    }

    @Test
    void chargesAnEventOnceForAllSubscriptions() {
        for (int length = 1; length <= 50; length++) {
            receiver.subscribe("a".repeat(length), Dict.of("match", "prefix"));
        }
        senders.getFirst().publish("a".repeat(50), Dict.EMPTY, LARGE);
        runSenders();

        assertThat(kit.memory().handOffs().used()).isBetween(100_000L, 120_000L);
        assertThat(receiver.received()).hasSize(50);
    }

    @Test
    void countsAnAcceptedEventThatFindsNoRoom() {
        receiver.subscribe("a");
        senders.getFirst().publish("a", "x".repeat(NODE_BYTES / 2));
        runSenders();

        assertThat(receiver.received()).isEmpty();
        assertThat(kit.counters().eventsDropped.sum()).isOne();
    }
}
