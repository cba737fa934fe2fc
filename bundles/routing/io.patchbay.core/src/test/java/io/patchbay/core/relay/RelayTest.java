package io.patchbay.core.relay;

import static io.patchbay.core.relay.RelayFixture.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.core.RouterKit;
import io.patchbay.core.broker.EventLogFixture;
import io.patchbay.relay.link.RealmLink;
import io.patchbay.relay.link.RealmLink.State;
import io.patchbay.support.memory.NodeMemory;
import io.patchbay.testkit.TestClient;
import io.patchbay.testsupport.ExpensiveValue;
import io.patchbay.testsupport.LiveHeap;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** Tests routing between routers connected by a relay. Router 0 is the edge. */
class RelayTest {
    private static final String PROCEDURE = "com.example.procedure";
    private static final String TOPIC = "com.example.topic";
    private static final List<Object> BIDIRECTIONAL = List.of(route("com.", "prefix", "both"));

    private final RelayFixture routers = new RelayFixture(3);

    @AfterEach
    void closeAndCheckForLeaks() {
        routers.close();
    }

    private RealmLink relay() {
        return routers.relay(0, 1, BIDIRECTIONAL, BIDIRECTIONAL);
    }

    private static List<Object> args(Message.Event event) {
        return event.payload().args();
    }

    @ParameterizedTest
    @CsvSource({"0, 1", "1, 0"})
    void forwardsCallAndResult(int caller, int callee) {
        relay();
        TestClient remote = routers.client(callee);
        remote.register(PROCEDURE);
        TestClient local = routers.client(caller);

        long call = local.call(PROCEDURE, "question");
        var invocation = remote.next(Message.Invocation.class);
        assertThat(invocation.payload().args()).containsExactly("question");
        remote.yield(invocation.request(), "answer");

        var result = local.next(Message.Result.class);
        assertThat(result.request()).isEqualTo(call);
        assertThat(result.payload().args()).containsExactly("answer");
    }

    @ParameterizedTest
    @CsvSource({"0, 1", "1, 0"})
    void forwardsProgressiveResultsAndErrors(int caller, int callee) {
        relay();
        TestClient remote = routers.client(callee);
        remote.register(PROCEDURE);
        TestClient local = routers.client(caller);

        local.call(PROCEDURE, Dict.of("receive_progress", true), Payload.EMPTY);
        var invocation = remote.next(Message.Invocation.class);
        assertThat(invocation.details().bool("receive_progress", false)).isTrue();
        remote.yieldProgress(invocation.request(), 1L);
        remote.yieldProgress(invocation.request(), 2L);
        remote.fail(invocation.request(), "com.example.error", "why");

        List<Message> received = local.received();
        assertThat(received).hasSize(3);
        assertThat(received.subList(0, 2))
                .allSatisfy(
                        result ->
                                assertThat(((Message.Result) result).details().get("progress"))
                                        .isEqualTo(true));
        assertThat(received.get(2))
                .isInstanceOfSatisfying(
                        Message.Error.class,
                        error -> {
                            assertThat(error.error()).isEqualTo(Uri.of("com.example.error"));
                            assertThat(error.payload().args()).containsExactly("why");
                        });
    }

    @ParameterizedTest
    @CsvSource({"0, 1, kill", "1, 0, kill", "0, 1, killnowait", "1, 0, killnowait"})
    void forwardsCancellation(int caller, int callee, String mode) {
        relay();
        TestClient remote = routers.client(callee);
        remote.register(PROCEDURE);
        TestClient local = routers.client(caller);
        long call = local.call(PROCEDURE);
        long invocation = remote.next(Message.Invocation.class).request();

        local.cancel(call, mode);

        var interrupt = remote.next(Message.Interrupt.class);
        assertThat(interrupt.request()).isEqualTo(invocation);
        assertThat(interrupt.options().get("mode")).isEqualTo(mode);
        remote.fail(invocation, "wamp.error.canceled");
        assertThat(local.next(Message.Error.class).error()).isEqualTo(WampError.CANCELED);
    }

    @Test
    void timesOutCallOnBothRouters() {
        relay();
        TestClient remote = routers.client(1);
        remote.register(PROCEDURE);
        TestClient local = routers.client(0);
        local.call(PROCEDURE, Dict.of("timeout", 2000L), Payload.EMPTY);
        remote.next(Message.Invocation.class);

        routers.advance(Duration.ofSeconds(3));

        assertThat(local.next(Message.Error.class).error()).isEqualTo(WampError.TIMEOUT);
        remote.next(Message.Interrupt.class);
    }

    @ParameterizedTest
    @CsvSource({"0, 1", "1, 0"})
    void deliversEventOnceOnBothRouters(int publisher, int subscriber) {
        relay();
        TestClient remote = routers.client(subscriber);
        remote.subscribe(TOPIC);
        TestClient localSubscriber = routers.client(publisher);
        localSubscriber.subscribe(TOPIC);
        TestClient local = routers.client(publisher);
        local.subscribe(TOPIC);

        for (long i = 0; i < 5; i++) {
            local.publish(TOPIC, i);
        }

        assertThat(remote.received(Message.Event.class))
                .extracting(RelayTest::args)
                .containsExactly(List.of(0L), List.of(1L), List.of(2L), List.of(3L), List.of(4L));
        assertThat(localSubscriber.received(Message.Event.class)).hasSize(5);
        assertThat(local.received()).isEmpty();
    }

    @Test
    void deduplicatesEventMatchingSeveralRoutes() {
        routers.relay(
                0,
                1,
                List.of(),
                List.of(route("com.", "prefix", "out"), route(TOPIC, "exact", "out")));
        TestClient remote = routers.client(1);
        remote.subscribe(TOPIC);

        routers.client(0).publish(TOPIC, "one");

        assertThat(remote.received(Message.Event.class)).hasSize(1);
    }

    @Test
    void retainsEventRemotelyIfConfigured() {
        routers.relay(
                0, 1, List.of(), List.of(Map.of("uri", TOPIC, "direction", "out", "retain", true)));

        routers.client(0).publish(TOPIC, "last");

        TestClient late = routers.client(1);
        late.subscribe(TOPIC, Dict.of("get_retained", true));
        assertThat(args(late.next(Message.Event.class))).containsExactly("last");
    }

    @Test
    void retainsEventOfOverlappingRoutes() {
        var retaining = Map.of("uri", "com.example.", "match", "prefix", "retain", true);
        routers.relay(
                0,
                1,
                List.of(),
                List.of(
                        route("com.", "prefix", "out"),
                        retaining,
                        route("..topic", "wildcard", "out")));

        routers.client(0).publish(TOPIC, "last");

        assertThat(args(retainedOn(1))).containsExactly("last");
    }

    private void retain(int router, String value) {
        routers.client(router).publish(TOPIC, Dict.of("retain", true), Payload.of(value));
        routers.settle();
    }

    private Message.Event retainedOn(int router) {
        TestClient late = routers.client(router);
        late.subscribe(TOPIC, Dict.of("get_retained", true));
        return late.next(Message.Event.class);
    }

    @ParameterizedTest
    @CsvSource({"0, 1", "1, 0"})
    void keepsTheNewerRetainedEventWhateverTheClocks(int older, int newer) {
        routers.setRealms(1, RelayFixture.RELAY_REALM);
        routers.skewClock(older, Duration.ofHours(1));
        retain(older, "old");
        routers.skewClock(older, Duration.ofHours(2));
        retain(newer, "new");

        relay();

        assertThat(args(retainedOn(older))).containsExactly("new");
        assertThat(args(retainedOn(newer))).containsExactly("new");
    }

    @Test
    void doesNotReplaceRetainedEventWithItsOwnCopy() {
        RealmLink link = relay();
        retain(0, "original");
        routers.stop(link);

        relay();

        assertThat(retainedOn(0).details().has("x_relay_path")).isFalse();
    }

    @Test
    void restoresRetainedEventsAfterShortOutage() {
        routers.setRealms(1, RelayFixture.RELAY_REALM);
        RealmLink link = relay();
        retain(0, "state");
        routers.transport(link).cut();
        routers.setRealms(1, "[]");
        routers.setRealms(1, RelayFixture.RELAY_REALM);
        routers.transport(link).restore();

        routers.advance(Duration.ofSeconds(5));

        assertThat(args(retainedOn(1))).containsExactly("state");
    }

    @Test
    void reportsThatItMayNotCopyRetainedEvents() {
        retain(0, "state");

        RealmLink link = relay();

        assertThat(link.currentError()).contains("patchbay.relay", "not_authorized");
        TestClient late = routers.client(1);
        late.subscribe(TOPIC, Dict.of("get_retained", true));
        assertThat(late.received()).isEmpty();
    }

    @Test
    void dynamicRouteKeepsForwardingToHistory(@TempDir Path directory) {
        var logs = new EventLogFixture(routers.router(1), directory);
        String rule = "\"history\": [{\"uri\": \"" + TOPIC + "\"}], \"sources\"";
        routers.setRealms(1, RouterKit.OPEN_REALM.replace("\"sources\"", rule));
        var dynamic = Map.of("uri", TOPIC, "direction", "both", "subscription", "dynamic");
        RealmLink link = routers.relay(0, 1, List.of(), List.of(dynamic));
        routers.client(0).subscribe(TOPIC);
        TestClient visitor = routers.client(1);
        visitor.subscribe(TOPIC);
        visitor.disconnect();
        routers.settle();

        routers.client(0).publish(TOPIC, "for the history");
        routers.settle();

        assertThat(link.counters().out.events.sum()).isOne();
        routers.setRealms(1, RouterKit.OPEN_REALM); // the rule holds a subscription
        logs.close();
    }

    @Test
    void dynamicRouteForwardsOnlyWithRemoteSubscribers() {
        RealmLink link =
                routers.relay(
                        0,
                        1,
                        List.of(),
                        List.of(
                                Map.of(
                                        "uri", "com.",
                                        "match", "prefix",
                                        "direction", "both",
                                        "subscription", "dynamic")));
        TestClient edge = routers.client(0);
        edge.publish(TOPIC, "for nobody");
        TestClient core = routers.client(1);
        long subscription = core.subscribe(TOPIC);

        edge.publish(TOPIC, "for the other side");
        assertThat(args(core.next(Message.Event.class))).containsExactly("for the other side");
        core.send(new Message.Unsubscribe(core.nextRequest(), subscription));
        core.next(Message.Unsubscribed.class);
        edge.publish(TOPIC, "for nobody again");
        routers.settle();

        assertThat(link.counters().out.events.sum()).isEqualTo(1);
    }

    @Test
    void forwardsOnlyConfiguredRoutes() {
        routers.relay(
                0,
                1,
                List.of(route("com.example.", "prefix", "out")),
                List.of(route("com.example.", "prefix", "out")));
        TestClient edge = routers.client(0);
        TestClient core = routers.client(1);
        edge.register("com.other.procedure");
        core.register(PROCEDURE);
        core.subscribe("", Dict.of("match", "prefix"));
        edge.subscribe(TOPIC);

        core.publish(TOPIC, "in");
        edge.publish("com.other.topic", "out");
        core.call("com.other.procedure");
        edge.call(PROCEDURE);

        assertThat(core.next(Message.Error.class).error()).isEqualTo(WampError.NO_SUCH_PROCEDURE);
        assertThat(edge.next(Message.Error.class).error()).isEqualTo(WampError.NO_SUCH_PROCEDURE);
        assertThat(core.received()).isEmpty();
        assertThat(edge.received()).isEmpty();
    }

    @Test
    void removesMirroredRegistrationWhenCalleeLeaves() {
        relay();
        TestClient core = routers.client(1);
        TestClient edge = routers.client(0);
        edge.register(PROCEDURE);
        core.call(PROCEDURE);
        edge.yield(edge.next(Message.Invocation.class).request(), "here");
        core.next(Message.Result.class);

        edge.disconnect();

        core.call(PROCEDURE);
        assertThat(core.next(Message.Error.class).error()).isEqualTo(WampError.NO_SUCH_PROCEDURE);
        core.register(PROCEDURE);
    }

    @Test
    void disclosesOriginalCallerOnRequest() {
        relay();
        TestClient remote = routers.client(1);
        remote.register(PROCEDURE);
        TestClient local = routers.client(0);

        local.call(PROCEDURE, Dict.of("disclose_me", true), Payload.EMPTY);
        local.call(PROCEDURE);

        List<Message.Invocation> invocations = remote.received(Message.Invocation.class);
        assertThat(invocations.get(0).details().get("x_forward_for"))
                .asString()
                .contains("session=" + local.session(), "authrole=anonymous");
        assertThat(invocations.get(1).details().has("x_forward_for")).isFalse();
    }

    @Test
    void buffersMessagesInOrderDuringShortOutage() {
        RealmLink link = relay();
        TestClient remote = routers.client(1);
        remote.subscribe(TOPIC);
        remote.register(PROCEDURE);
        TestClient local = routers.client(0);
        routers.transport(link).cut();
        routers.settle();

        local.publish(TOPIC, 1L);
        local.publish(TOPIC, 2L);
        local.call(PROCEDURE, "late");
        routers.advance(Duration.ofSeconds(3));
        assertThat(link.state()).isEqualTo(State.DISCONNECTED);
        routers.transport(link).restore();
        routers.advance(Duration.ofSeconds(10));

        assertThat(remote.next(Message.Event.class).payload().args()).containsExactly(1L);
        assertThat(remote.next(Message.Event.class).payload().args()).containsExactly(2L);
        remote.yield(remote.next(Message.Invocation.class).request(), "at last");
        local.next(Message.Result.class);
    }

    @Test
    void chargesWhatTheBufferRetainsDuringAnOutage() {
        RealmLink link = relay();
        routers.client(1).subscribe(TOPIC);
        TestClient local = routers.client(0);
        routers.transport(link).cut();
        routers.settle();
        long before = LiveHeap.bytes();

        for (int i = 0; i < 200; i++) {
            local.publish(
                    TOPIC, Dict.of("_x", ExpensiveValue.NESTED_LISTS.create()), Payload.EMPTY);
            routers.settle();
        }

        long charged = NodeMemory.SHARED.realm(Uri.of(RouterKit.REALM)).used();
        assertThat(LiveHeap.bytes() - before).isLessThan(2 * charged);
        assertThat(link.counters().dropped.sum()).isPositive();
    }

    @Test
    void preservesOrderDuringReconnect() {
        RealmLink link = relay();
        TestClient remote = routers.client(1);
        remote.subscribe(TOPIC);
        TestClient local = routers.client(0);
        routers.transport(link).cut();
        routers.settle();
        var sent = new AtomicLong();
        var publisher =
                new Runnable() {
                    @Override
                    public void run() {
                        if (sent.get() < 100) {
                            local.publish(TOPIC, sent.incrementAndGet());
                            remote.connection() // publishes one event per handshake step
                                    .loop()
                                    .execute(() -> local.connection().loop().execute(this));
                        }
                    }
                };
        routers.transport(link).onConnect(publisher);

        routers.transport(link).restore();
        routers.advance(Duration.ofSeconds(3));

        List<Message.Event> events = remote.received(Message.Event.class);
        assertThat(events).hasSize(100);
        assertThat(events).extracting(event -> (Long) event.payload().args().getFirst()).isSorted();
    }

    @Test
    void failsCallsDuringLongOutage() {
        RealmLink link = relay();
        TestClient remote = routers.client(1);
        remote.register(PROCEDURE);
        TestClient local = routers.client(0);
        long pending = local.call(PROCEDURE);
        remote.next(Message.Invocation.class);
        routers.transport(link).cut();

        var error = local.next(Message.Error.class);
        assertThat(error.request()).isEqualTo(pending);
        assertThat(error.error()).isEqualTo(WampError.UNAVAILABLE);
        remote.next(Message.Interrupt.class);

        local.call(PROCEDURE);
        routers.advance(Duration.ofSeconds(31));
        local.next(Message.Error.class);
        local.call(PROCEDURE);
        assertThat(local.next(Message.Error.class).error()).isEqualTo(WampError.NO_SUCH_PROCEDURE);

        routers.transport(link).restore();
        routers.advance(Duration.ofSeconds(60));
        local.call(PROCEDURE);
        remote.next(Message.Invocation.class);
    }

    @Test
    void activatesStandbyRelayWhenActiveOneStops() {
        RealmLink forward = relay();
        RealmLink reverse = routers.relay(1, 0, BIDIRECTIONAL, BIDIRECTIONAL);
        assertThat(reverse.state()).isEqualTo(State.STANDBY);
        TestClient core = routers.client(1);
        core.subscribe(TOPIC);
        TestClient edge = routers.client(0);

        edge.publish(TOPIC, "one");
        assertThat(core.received(Message.Event.class)).hasSize(1);

        routers.stop(forward);
        routers.advance(Duration.ofSeconds(1));
        assertThat(reverse.state()).isEqualTo(State.CONNECTED);
        edge.publish(TOPIC, "two");
        assertThat(core.received(Message.Event.class)).hasSize(1);
    }

    @Test
    void routesBetweenTwoEdgesThroughHub() {
        relay();
        routers.relay(2, 1, BIDIRECTIONAL, BIDIRECTIONAL);
        TestClient firstEdge = routers.client(0);
        TestClient secondEdge = routers.client(2);
        firstEdge.subscribe(TOPIC);
        secondEdge.subscribe(TOPIC);
        secondEdge.register(PROCEDURE);

        firstEdge.publish(TOPIC, "from one");
        firstEdge.call(PROCEDURE);

        assertThat(secondEdge.next(Message.Event.class).payload().args())
                .containsExactly("from one");
        secondEdge.yield(secondEdge.next(Message.Invocation.class).request(), "done");
        assertThat(firstEdge.received()).singleElement().isInstanceOf(Message.Result.class);
        assertThat(secondEdge.received()).isEmpty();
    }

    @Test
    void preventsForwardingLoops() {
        relay();
        routers.relay(1, 2, BIDIRECTIONAL, BIDIRECTIONAL);
        RealmLink closing = routers.relay(2, 0, BIDIRECTIONAL, BIDIRECTIONAL);

        routers.client(0).publish(TOPIC, "round");
        routers.settle();

        assertThat(closing.counters().in.events.sum()).isLessThan(3);
    }
}
