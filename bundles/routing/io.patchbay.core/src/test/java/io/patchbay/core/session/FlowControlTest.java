package io.patchbay.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.transport.CloseReason;
import io.patchbay.core.RouterKit;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;

/** Large messages and slow readers, with the default proportions scaled down 100 times. */
class FlowControlTest {
    private static final String URI = "com.example.data";
    private static final int LIMIT = 40_000;
    private static final String LARGE = "x".repeat(4 * LIMIT);
    private static final String MEDIUM = "x".repeat(LIMIT / 4);

    private final RouterKit kit = new RouterKit(2);
    private TestClient reader;
    private TestClient sender;

    @BeforeEach
    void connect() {
        kit.limits(kit.limits().withOutboundBytes(LIMIT));
        reader = kit.join(0);
        sender = kit.join(0);
        reader.subscribe(URI);
        reader.connection().stall();
    }

    @AfterEach
    void budgetIsReturned() {
        reader.disconnect();
        kit.advance(Duration.ofSeconds(1));
        assertThat(kit.memory().root().used()).isLessThan(20L * SessionMemory.SESSION_BYTES);
        kit.close();
    }

    @Test
    void eventAfterLargeEventNeedsNoBudget() {
        kit.burstBytes(0);
        publish(1, LARGE);
        publish(1, "done");
        assertThat(reader.received(Message.Event.class)).hasSize(2);
    }

    @Test
    void singleLargeMessageHasALongerStallTimeout() {
        publish(1, LARGE);
        read(0, 50);
        assertThat(reader.connection().closeReason()).isNull();
        read(0, 11);
        assertThat(reader.connection().closeReason()).isEqualTo(CloseReason.TOO_SLOW);
    }

    @Test
    void callAfterLargeCallNeedsNoBudget() {
        kit.burstBytes(0);
        reader.register(URI);
        sender.call(URI, LARGE);
        sender.call(URI, "small");
        assertThat(reader.received(Message.Invocation.class)).hasSize(2);
    }

    @Test
    void callQueuedBehindLargeCallIsAccepted() {
        sender.register(URI, Dict.of("concurrency", 1));
        reader.call(URI, "first");
        reader.call(URI, LARGE);
        reader.call(URI, "small");
        for (int i = 0; i < 3; i++) {
            sender.yield(sender.next(Message.Invocation.class).request());
        }
        assertThat(reader.received(Message.Result.class)).hasSize(3);
    }

    @Test
    void burstsFromSeveralPublishersArrive() {
        for (int i = 0; i < 8; i++) {
            sender = kit.join(0);
            publish(3, LARGE);
        }
        read(2 * LIMIT, 100);
        assertThat(reader.received(Message.Event.class)).hasSize(24);
    }

    @Test
    void largeProgressiveResultsArrive() {
        sender.register(URI);
        reader.call(URI, Dict.of("receive_progress", true), Payload.EMPTY);
        long invocation = sender.next(Message.Invocation.class).request();
        for (int i = 0; i < 20; i++) {
            sender.yieldProgress(invocation, LARGE);
            kit.settle();
        }
        sender.yield(invocation);
        read(2 * LIMIT, 1);
        assertThat(sender.connection().isReading()).isFalse();
        read(100 * LIMIT, 20);
        assertThat(reader.received(Message.Result.class)).hasSize(21);
    }

    @Test
    void slowCallerGetsAllResults() {
        answerCalls(40);
        read(LIMIT / 10, 120);
        assertThat(reader.received(Message.Result.class)).hasSize(40);
        assertThat(reader.connection().closeReason()).isNull();
    }

    @Test
    void resultsThatDoNotFitFailIndividually() {
        answerCalls(200);
        read(LIMIT / 10, 30);
        assertThat(reader.received()).hasSize(200).hasAtLeastOneElementOfType(Message.Error.class);
        assertThat(reader.connection().closeReason()).isNull();
    }

    @Test
    void slowSubscriberHasBoundedBacklogAndReleasesItsPublisher() {
        publish(200, MEDIUM);
        read(100, 1);
        assertThat(sender.connection().isReading()).isTrue();
        int received = reader.received().size();
        assertThat(received).isBetween(64, 70);
        assertThat(kit.counters().eventsDropped.sum()).isEqualTo(200 - received);

        read(100, 60);
        assertThat(reader.connection().closeReason()).isNull();
        read(0, 11);
        assertThat(reader.connection().closeReason()).isEqualTo(CloseReason.TOO_SLOW);
    }

    @Test
    void backlogStaysChargedUntilTheConnectionIsDrained() {
        kit.burstBytes(10 * LIMIT);
        publish(200, MEDIUM);
        read(0, 1);
        reader.send(new Message.Goodbye(Dict.EMPTY, WampError.NORMAL));
        read(0, 1);
        assertThat(reader.received().getLast()).isInstanceOf(Message.Goodbye.class);
        assertThat(kit.memory().root().used()).isBetween(5L * LIMIT, 8L * LIMIT);
    }

    @Test
    void calleeWithQueuedInvocationsIsStillRead() {
        reader.register(URI);
        sender.call(URI, LARGE);
        sender.call(URI, LARGE);
        reader.received(Message.Invocation.class).forEach(call -> reader.yield(call.request()));
        assertThat(sender.received(Message.Result.class)).hasSize(2);
    }

    private void answerCalls(int count) {
        sender.register(URI);
        for (int i = 0; i < count; i++) {
            reader.call(URI);
        }
        for (var call : sender.received(Message.Invocation.class)) {
            sender.yield(call.request(), MEDIUM);
            kit.settle();
        }
    }

    private void publish(int count, String text) {
        for (int i = 0; i < count; i++) {
            sender.publish(URI, text);
            kit.settle();
        }
    }

    private void read(int bytesPerSecond, int seconds) {
        for (int i = 0; i < 4 * seconds; i++) {
            reader.connection().read(bytesPerSecond / 4);
            kit.advance(Duration.ofMillis(250));
        }
    }
}
