package io.patchbay.core.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.serializer.Serializer;
import io.patchbay.api.transport.Connection;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.relay.link.RealmLink;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.codec.CodecCache;
import io.patchbay.wamp.codec.MessageCodec;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Tests a relay against a remote router that violates the configured routes. */
class MisbehavingRemoteRouterTest {
    private static final long ID_OFFSET = 1000;

    private final RelayFixture routers = new RelayFixture(1);
    private final List<Message> received = new ArrayList<>();
    private FakeRouter fakeRouter;

    /** The ID of the only registration that the fake router's meta API reports. */
    private long remoteRegistration = 1;

    @AfterEach
    void closeAndCheckForLeaks() {
        routers.close();
    }

    /** A router that accepts all requests and sends the messages that the test injects. */
    private final class FakeRouter implements ConnectionHandler {
        private final Connection connection;
        private final MessageCodec codec;

        FakeRouter(Connection connection, Serializer serializer) {
            this.connection = connection;
            this.codec = new CodecCache().of(serializer);
            fakeRouter = this;
        }

        void inject(Message message) {
            connection
                    .loop()
                    .execute(
                            () -> {
                                codec.encode(message);
                                byte[] bytes = codec.toBytes();
                                connection.send(bytes, bytes.length, bytes, 0, 0);
                            });
            routers.settle();
        }

        private void reply(Message message) {
            codec.encode(message);
            byte[] bytes = codec.toBytes();
            connection.send(bytes, bytes.length, bytes, 0, 0);
        }

        @Override
        public void receive(byte[] data, int offset, int length) {
            Message message = codec.decode(data, offset, length);
            switch (message) {
                case Message.Hello m -> reply(new Message.Welcome(1, Dict.EMPTY));
                case Message.Register m ->
                        reply(new Message.Registered(m.request(), ID_OFFSET + m.request()));
                case Message.Subscribe m ->
                        reply(new Message.Subscribed(m.request(), ID_OFFSET + m.request()));
                case Message.Call m ->
                        reply(new Message.Result(m.request(), Dict.EMPTY, metaResult(m)));
                default -> {}
            }
            received.add(message);
        }

        @Override
        public void onProtocolViolation(String description) {}

        @Override
        public void drained() {}

        @Override
        public void shutDown(Uri reason) {}

        @Override
        public void closed() {}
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
        return routers.relay(
                0,
                new RelayFixture.InMemoryTransport(
                        routers.router(0), routers.router(0).loop(1), FakeRouter::new),
                List.of(procedures),
                List.of(topics));
    }

    private long registration() {
        return received.stream()
                .filter(Message.Register.class::isInstance)
                .mapToLong(message -> ID_OFFSET + ((Message.Register) message).request())
                .findFirst()
                .orElseThrow();
    }

    private long subscription() {
        return received.stream()
                .filter(Message.Subscribe.class::isInstance)
                .map(Message.Subscribe.class::cast)
                .filter(message -> message.topic().toString().equals("com."))
                .mapToLong(message -> ID_OFFSET + message.request())
                .findFirst()
                .orElseThrow();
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
                            registration(),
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
    void dropsEventsOutsideConfiguredRoutes() {
        relay();
        TestClient client = routers.client(0);
        client.subscribe("", Dict.of("match", "prefix"));

        for (String topic : List.of("net.example.topic", "wamp.session.on_join", "com.example")) {
            fakeRouter.inject(
                    new Message.Event(
                            subscription(),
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
                new Message.Invocation(1, registration(), Dict.of("procedure", 7L), Payload.EMPTY));

        assertThat(link.currentError()).contains("failed to process a message", "'procedure' is 7");
        assertThat(received.getLast()).isInstanceOf(Message.Abort.class);
        TestClient client = routers.client(0);
        client.call("com.example");
        assertThat(client.next(Message.Error.class).error()).isEqualTo(WampError.NO_SUCH_PROCEDURE);
    }

    @Test
    void keepsMirrorWhenRegistrationHasNewIdAfterReconnect() {
        var transport =
                new RelayFixture.InMemoryTransport(
                        routers.router(0), routers.router(0).loop(1), FakeRouter::new);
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
