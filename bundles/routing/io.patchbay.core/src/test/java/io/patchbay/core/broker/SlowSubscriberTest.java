package io.patchbay.core.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.session.LocalSession;
import io.patchbay.api.transport.CloseReason;
import io.patchbay.core.CapturedLog;
import io.patchbay.core.RouterKit;
import io.patchbay.core.runtime.SessionLimits;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.codec.CodecCache;
import io.patchbay.wamp.codec.MessageCodec;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;

/**
 * Tests back-pressure with the publisher on the slow subscriber's event loop and on another one.
 */
class SlowSubscriberTest {
    private static final String TOPIC = "com.example.topic";
    private static final String KILOBYTE = "x".repeat(990);
    private static final Duration PAST_THROTTLE_TIME = Duration.ofMillis(251);

    private final RouterKit kit = new RouterKit(2);
    private final int timers = kit.loop(0).pendingTimers();
    @RegisterExtension private final CapturedLog log = new CapturedLog("io.patchbay.core.session");
    private TestClient slow;
    private TestClient fast;

    @BeforeEach
    void stallOneOfTwoSubscribers() {
        SessionLimits defaults = kit.limits();
        kit.limits(
                new SessionLimits(
                        defaults.helloTimeout(),
                        defaults.goodbyeTimeout(),
                        40_000,
                        defaults.slowConsumerTimeout(),
                        100,
                        Duration.ZERO,
                        Duration.ZERO,
                        100,
                        100,
                        1000,
                        SessionLimits.RequestIds.STRICT));
        slow = kit.join(0);
        fast = kit.join(1);
        slow.subscribe(TOPIC);
        fast.subscribe(TOPIC);
        slow.connection().stall();
    }

    @AfterEach
    void closeAndCheckForLeaks() {
        kit.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void pausesPublisherUntilSubscriberDrains(int loop) {
        TestClient publisher = kit.join(loop);

        publish(publisher, 30);
        assertThat(publisher.connection().isReading()).isFalse();
        assertThat(fast.connection().isReading()).isTrue();

        slow.connection().drain();
        kit.settle();

        assertThat(publisher.connection().isReading()).isTrue();
        assertThat(slow.received(Message.Event.class)).hasSize(30);
        assertThat(fast.received(Message.Event.class)).hasSize(30);
        assertThat(kit.counters().eventsDropped.sum()).isZero();
        assertThat(kit.loop(0).pendingTimers()).isEqualTo(timers);
    }

    @Test
    void reportsGapToSubscriberThatHasCaughtUp() {
        slow.connection().drain();
        slow.subscribe(MissedEvents.GAP_TOPIC.toString());
        fast.subscribe(MissedEvents.GAP_TOPIC.toString());
        slow.connection().stall();
        kit.burstBytes(0);
        publish(kit.join(0), 100);
        kit.advance(PAST_THROTTLE_TIME);
        kit.advance(Duration.ofSeconds(2));
        long missed = 100 - slow.received().size();

        slow.connection().drain();

        assertThat(slow.next(Message.Event.class).payload().kwargs())
                .containsEntry("discarded", missed);
        kit.advance(Duration.ofSeconds(2));
        assertThat(slow.received()).isEmpty();
        assertThat(fast.received(Message.Event.class)).hasSize(100);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void throttlesThenDropsEventsThenDisconnects(int loop) {
        kit.burstBytes(0);
        TestClient publisher = kit.join(loop);

        publish(publisher, 100);
        assertThat(publisher.connection().isReading()).isFalse();

        kit.advance(PAST_THROTTLE_TIME);
        assertThat(publisher.connection().isReading()).isTrue();
        assertThat(fast.received(Message.Event.class)).hasSize(100);
        int delivered = slow.received().size();
        assertThat(delivered).isBetween(39, 42);
        assertThat(kit.counters().eventsDropped.sum()).isEqualTo(100 - delivered);

        kit.advance(Duration.ofSeconds(11));
        assertThat(slow.connection().closeReason()).isEqualTo(CloseReason.TOO_SLOW);
        assertThat(kit.counters().sessionsTooSlow.sum()).isOne();
        assertThat(log.lines())
                .singleElement()
                .asString()
                .contains(
                        "slow consumer",
                        "session=\"" + slow.session(),
                        "127.0.0.1",
                        "read nothing");
        assertThat(publisher.connection().isReading()).isTrue();
        assertThat(fast.connection().isClosed()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void resumesPublisherWhenSubscriberDisconnects(int loop) {
        TestClient publisher = kit.join(loop);
        publish(publisher, 30);
        assertThat(publisher.connection().isReading()).isFalse();

        slow.disconnect();

        assertThat(publisher.connection().isReading()).isTrue();
        assertThat(fast.received(Message.Event.class)).hasSize(30);
        assertThat(kit.loop(0).pendingTimers()).isEqualTo(timers);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void cleansUpPublisherThatDisconnectsWhilePaused(int loop) {
        TestClient publisher = kit.join(loop);
        publish(publisher, 30);

        publisher.disconnect();
        slow.connection().drain();

        assertThat(slow.received(Message.Event.class)).isNotEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void resumesConnectionAfterPausedSessionHasEnded(int loop) {
        TestClient publisher = kit.join(loop);
        for (int i = 0; i < 11; i++) {
            publisher.publish(TOPIC, KILOBYTE);
        }
        kit.settle();
        assertThat(publisher.connection().isReading()).isFalse();
        // The router closes the session, as on realm removal, before the pause ends.
        publisher
                .connection()
                .loop()
                .execute(() -> publisher.connection().handler().shutDown(WampError.CLOSE_REALM));
        publisher.send(new Message.Goodbye(Dict.EMPTY, WampError.GOODBYE_AND_OUT));
        publisher.next(Message.Goodbye.class);

        kit.advance(PAST_THROTTLE_TIME);

        assertThat(publisher.connection().closeReason()).isEqualTo(CloseReason.GOING_AWAY);
    }

    @Test
    void keepsNextSessionPausedWhenEarlierPauseEnds() {
        TestClient publisher = kit.join(0);
        publish(publisher, 11);
        TestClient stalled = kit.join(0);
        stalled.subscribe("com.example.other");
        stalled.connection().stall();
        // Simulates messages that the transport had read before it was paused.
        inject(publisher, new Message.Goodbye(Dict.EMPTY, WampError.NORMAL));
        inject(publisher, new Message.Hello(Uri.of(RouterKit.REALM), TestClient.ALL_ROLES));
        for (int i = 1; i <= 11; i++) {
            Uri topic = Uri.of("com.example.other");
            inject(publisher, new Message.Publish(i, Dict.EMPTY, topic, Payload.of(KILOBYTE)));
        }

        slow.connection().drain();
        kit.settle();
        assertThat(publisher.connection().isReading()).isFalse();

        stalled.connection().drain();
        kit.settle();
        assertThat(publisher.connection().isReading()).isTrue();
    }

    private void inject(TestClient client, Message message) {
        MessageCodec codec = new CodecCache().of(RouterKit.MSGPACK);
        codec.encode(message);
        byte[] bytes = codec.toBytes();
        client.connection()
                .loop()
                .execute(() -> client.connection().handler().receive(bytes, 0, bytes.length));
        kit.settle();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void pausesClientThatDoesNotReadItsResponses(int loop) {
        TestClient client = kit.join(loop);
        client.connection().stall();
        for (int i = 0; i < 2000; i++) {
            client.send(new Message.Unsubscribe(client.nextRequest(), 4711)); // each gets an ERROR
        }
        kit.settle();
        assertThat(client.connection().isReading()).isFalse();
        int responses = client.received().size();
        assertThat(responses).isLessThan(400);

        while (responses < 2000) {
            client.connection().drain();
            client.connection().stall();
            responses += client.received().size();
        }
        client.connection().drain();
        kit.settle();

        assertThat(client.connection().isReading()).isTrue();
    }

    @Test
    void defersConditionalLocalPublicationsUntilSubscriberDrains() {
        LocalSession publisher = kit.local("bridge");
        var isAllowed = new AtomicBoolean(true);
        var results = new ArrayList<CompletableFuture<Long>>();
        for (int i = 0; i < 200; i++) {
            BooleanSupplier condition = i == 199 ? isAllowed::get : () -> true;
            results.add(
                    publisher
                            .publishIf(condition, Uri.of(TOPIC), Dict.EMPTY, Payload.of(KILOBYTE))
                            .toCompletableFuture());
            kit.settle();
        }
        assertThat(results.get(198)).isNotDone();

        isAllowed.set(false);
        slow.connection().drain();
        kit.settle();

        assertThat(slow.received(Message.Event.class)).hasSize(199);
        assertThat(results.getLast()).isCompletedExceptionally();
    }

    @Test
    void countsLostEventsForTheirLocalPublisher() {
        var lost = new LongAdder();
        LocalSession publisher = kit.local("bridge");
        publisher.countLostEvents(lost);
        kit.burstBytes(0);
        for (int i = 0; i < 200; i++) {
            publisher.publishIf(() -> true, Uri.of(TOPIC), Dict.EMPTY, Payload.of(KILOBYTE));
            kit.settle();
        }
        assertThat(lost.sum()).isZero();

        kit.advance(PAST_THROTTLE_TIME);
        kit.advance(Duration.ofSeconds(2));
        long missed = 200 - slow.received().size();
        publish(kit.join(0), 10);

        assertThat(lost.sum()).isPositive().isEqualTo(missed);
        assertThat(kit.counters().eventsDropped.sum()).isGreaterThan(missed);
    }

    private void publish(TestClient publisher, int events) {
        for (int i = 0; i < events; i++) {
            publisher.publish(TOPIC, KILOBYTE);
        }
        kit.settle();
    }
}
