package io.patchbay.core.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.relay.link.RealmLink;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/** Tests a relay against a remote router that violates the configured routes. */
class MisbehavingRemoteRouterTest {
    private final RelayFixture routers = new RelayFixture(1);
    private final FakeRouter fakeRouter =
            new FakeRouter(
                    routers,
                    call -> new Message.Result(call.request(), Dict.EMPTY, metaResult(call)));
    private final List<Message> received = fakeRouter.received;

    /** The ID of the only registration that the fake router's meta API reports. */
    private long remoteRegistration = 1;

    @AfterEach
    void closeAndCheckForLeaks() {
        routers.close();
    }

    private Payload metaResult(Message.Call call) {
        return Payload.of(
                call.procedure().toString().equals("wamp.registration.list")
                        ? Map.of("exact", List.of(remoteRegistration))
                        : Map.of("id", remoteRegistration, "uri", "com.example"));
    }

    private RealmLink relay() {
        Map<String, Object> procedures =
                Map.of("uri", "com.", "match", "prefix", "registration", "static");
        Map<String, Object> topics = Map.of("uri", "com.", "match", "prefix", "direction", "in");
        return routers.relay(0, fakeRouter.transport(), List.of(procedures), List.of(topics));
    }

    @Test
    void rejectsInvocationsOutsideConfiguredRoutes() {
        relay();
        TestClient client = routers.client(0);
        client.register("net.example.private");
        received.removeIf(message -> message instanceof Message.Error);

        List<String> procedures =
                List.of("wamp.session.list", "com.leapsight.bondy.user.add", "net.example.private");
        for (int i = 0; i < procedures.size(); i++) {
            fakeRouter.inject(
                    new Message.Invocation(
                            i + 1,
                            fakeRouter.registration(),
                            Dict.of("procedure", procedures.get(i)),
                            Payload.EMPTY));
        }

        assertThat(received.subList(received.size() - 3, received.size()))
                .allSatisfy(
                        response ->
                                assertThat(((Message.Error) response).error())
                                        .isEqualTo(WampError.NO_SUCH_PROCEDURE));
        assertThat(client.received()).isEmpty();
    }

    @Test
    void refusesOversizedDetailsAndKeepsTheLink() {
        RealmLink link = relay();
        TestClient client = routers.client(0);
        client.subscribe("com.example");
        Dict details = Dict.of("topic", "com.example");
        Dict oversized = details.with("_x", Collections.nCopies(10_000, List.of()));

        fakeRouter.inject(
                new Message.Invocation(1, fakeRouter.registration(), oversized, Payload.EMPTY));
        assertThat(((Message.Error) received.getLast()).error())
                .isEqualTo(WampError.PAYLOAD_SIZE_EXCEEDED);
        fakeRouter.inject(
                new Message.Event(fakeRouter.subscription("com."), 1, oversized, Payload.of(1L)));
        fakeRouter.inject(
                new Message.Event(fakeRouter.subscription("com."), 2, details, Payload.of(2L)));

        assertThat(client.next(Message.Event.class).payload().args()).containsExactly(2L);
        assertThat(link.counters().dropped.sum()).isEqualTo(2);
    }

    @Test
    void dropsEventsOutsideConfiguredRoutes() {
        relay();
        TestClient client = routers.client(0);
        client.subscribe("", Dict.of("match", "prefix"));

        for (String topic : List.of("net.example.topic", "wamp.session.on_join", "com.example")) {
            fakeRouter.inject(
                    new Message.Event(
                            fakeRouter.subscription("com."),
                            topic.length(),
                            Dict.of("topic", topic),
                            Payload.of(topic)));
        }

        assertThat(client.received(Message.Event.class))
                .extracting(event -> event.payload().args())
                .containsExactly(List.of("com.example"));
    }

    @Test
    void closesOnlyRelayConnectionOnInvalidMessage() {
        RealmLink link = relay();

        fakeRouter.inject(
                new Message.Invocation(
                        1, fakeRouter.registration(), Dict.of("procedure", 7L), Payload.EMPTY));

        assertThat(link.currentError()).contains("failed to process a message", "'procedure' is 7");
        assertThat(received.getLast()).isInstanceOf(Message.Abort.class);
        TestClient client = routers.client(0);
        client.call("com.example");
        assertThat(client.next(Message.Error.class).error()).isEqualTo(WampError.NO_SUCH_PROCEDURE);
    }

    @Test
    void keepsMirrorWhenRegistrationHasNewIdAfterReconnect() {
        var transport = fakeRouter.transport();
        routers.relay(0, transport, List.of(RelayFixture.route("com.", "prefix", "in")), List.of());

        transport.cut();
        remoteRegistration = 2;
        transport.restore();
        routers.advance(Duration.ofSeconds(5));
        TestClient client = routers.client(0);
        client.call("com.example");
        routers.settle();

        assertThat(received.getLast())
                .isInstanceOfSatisfying(
                        Message.Call.class,
                        call -> assertThat(call.procedure()).hasToString("com.example"));
    }
}
