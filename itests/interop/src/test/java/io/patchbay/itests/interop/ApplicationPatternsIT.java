package io.patchbay.itests.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.itests.brokers.TcpProxy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Tests what applications do with their libraries beyond single requests. */
@ExtendWith(InteropFixture.Extension.class)
class ApplicationPatternsIT {
    private static final Payload HELLO = Payload.of("hello");

    private final InteropFixture fixture;
    private final String uri = "com.example.pattern" + Agent.nextId();

    ApplicationPatternsIT(InteropFixture fixture) {
        this.fixture = fixture;
    }

    private static ClientVariant variant(Library library, String serializer) {
        return new ClientVariant(library, Transport.WEBSOCKET, serializer);
    }

    private Client join(Library library) {
        return fixture.join(variant(library, "json"));
    }

    @ParameterizedTest
    @EnumSource(names = {"AUTOBAHN_JS", "WAMPY", "THRUWAY"})
    void receivesEventsAfterReconnecting(Library library) throws IOException {
        try (var proxy = new TcpProxy(fixture.router().port("http-public"));
                Client client = fixture.joinReconnecting(variant(library, "json"), proxy);
                Client peer = join(Library.AUTOBAHN_JS)) {
            long firstSession = client.session();
            client.subscribe(uri);
            Payload subscription = peer.call("wamp.subscription.lookup", Payload.of(uri));
            peer.subscribe(uri);
            peer.subscribe("wamp.subscription.on_subscribe");

            proxy.dropConnections();

            awaitSubscriber(
                    peer, subscription.args().getFirst(), Set.of(firstSession, peer.session()));
            client.call("wamp.session.count", Payload.EMPTY);
            peer.publish(uri, HELLO);
            assertThat(client.event().payload()).isEqualTo(HELLO);
        }
    }

    /** Ignores the given sessions, whose meta events may still be on their way. */
    private static void awaitSubscriber(Client observer, Object subscription, Set<Long> ignored) {
        List<Object> args;
        do {
            args = observer.event().payload().args();
        } while (!args.get(1).equals(subscription)
                || ignored.contains(Agent.number(args.getFirst())));
    }

    @Test
    void sharesSessionBetweenThreads() {
        int threads = 4;
        int events = 200;
        try (Client publisher = join(Library.AUTOBAHN_JAVA);
                Client subscriber = join(Library.AUTOBAHN_JS)) {
            subscriber.subscribe(uri);

            publisher.publishConcurrently(uri, threads, events);
            publisher.publish(uri, HELLO);

            for (int i = 0; i < threads * events; i++) {
                assertThat(subscriber.event().payload()).isNotEqualTo(HELLO);
            }
            assertThat(subscriber.event().payload()).isEqualTo(HELLO);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"AUTOBAHN_JS", "AUTOBAHN_PYTHON"})
    void continuesAfterLocalSerializationError(Library library) {
        try (Client client = join(library)) {
            client.registerEcho(uri);

            assertThatThrownBy(() -> client.publishUnserializable(uri))
                    .isInstanceOfSatisfying(
                            ClientException.class, local -> assertThat(local.uri()).isEmpty());

            assertThat(client.call(uri, HELLO)).isEqualTo(HELLO);
        }
    }

    @Test
    void thruwayCallsRegistersPublishesAndSubscribes() {
        try (Client first = join(Library.THRUWAY);
                Client second = join(Library.THRUWAY)) {
            first.registerEcho(uri);
            first.subscribe(uri);

            assertThat(second.call(uri, HELLO)).isEqualTo(HELLO);
            second.publishUnacknowledged(uri, HELLO);
            assertThat(first.event().payload()).isEqualTo(HELLO);
            assertThatThrownBy(() -> second.call(uri + ".missing", HELLO))
                    .isInstanceOfSatisfying(
                            ClientException.class,
                            error ->
                                    assertThat(error.uri())
                                            .isEqualTo("wamp.error.no_such_procedure"));
        }
    }

    @Test
    void deliversNaNFromPythonAsValidJson() {
        try (Client publisher = join(Library.AUTOBAHN_PYTHON);
                Client json = join(Library.AUTOBAHN_JS);
                Client msgpack = fixture.join(variant(Library.AUTOBAHN_PYTHON, "msgpack"))) {
            json.subscribe(uri);
            msgpack.subscribe(uri);

            publisher.publishNaN(uri);

            assertThat(json.event().payload()).isEqualTo(Payload.of(null, 1));
            assertThat(msgpack.event().payload()).isEqualTo(Payload.of("NaN", 1));
        }
    }

    @Test
    void pythonFollowsPresence() {
        try (Client reader = join(Library.AUTOBAHN_PYTHON);
                Client member = join(Library.AUTOBAHN_PYTHON)) {
            Payload room = Payload.of(uri);
            member.call("wamp.presence.enter", Payload.of(uri, Map.of("name", "Ann")));

            Map<?, ?> list = page(reader.call("wamp.presence.read", room));
            assertThat((List<?>) list.get("members")).hasSize(1);
            var ann = (Map<?, ?>) ((List<?>) list.get("members")).getFirst();
            assertThat(ann.get("data")).isEqualTo(Map.of("name", "Ann"));

            Client.Call next =
                    reader.startCall(
                            "wamp.presence.read", room.with("after", list.get("position")));
            reader.call("wamp.presence.enter", room);
            Map<?, ?> entered = page(next.result());
            assertThat((List<?>) entered.get("members")).hasSize(1);

            member.call("wamp.presence.leave", room);
            Payload later = room.with("after", entered.get("position"));
            assertThat(page(reader.call("wamp.presence.read", later)).get("left"))
                    .isEqualTo(List.of(ann.get("authid")));
        }
    }

    @Test
    void pythonStartsWithTheLatestEvents() {
        try (Client client =
                fixture.join(variant(Library.AUTOBAHN_PYTHON, "json"), RunningRouter.CHAT_REALM)) {
            Payload room = Payload.of("chat.room");
            for (String text : List.of("one", "two", "three")) {
                client.publishIncludingSelf("chat.room", Payload.of(text));
            }

            Map<?, ?> latest = page(client.call("wamp.history.read", room.with("last", 2)));
            assertThat(arguments(latest)).containsExactly(List.of("two"), List.of("three"));

            client.publishIncludingSelf("chat.room", Payload.of("four"));
            Payload later = room.with("after", latest.get("position"));
            assertThat(arguments(page(client.call("wamp.history.read", later))))
                    .containsExactly(List.of("four"));
        }
    }

    private static Map<?, ?> page(Payload result) {
        return (Map<?, ?>) result.args().getFirst();
    }

    private static List<Object> arguments(Map<?, ?> page) {
        return ((List<?>) page.get("events"))
                .stream().<Object>map(event -> ((Map<?, ?>) event).get("args")).toList();
    }

    @Test
    void forwardsPayloadsEncryptedByAutobahn() {
        String key = Base64.getEncoder().encodeToString(new byte[32]);
        try (Client json = join(Library.AUTOBAHN_PYTHON);
                Client cbor = fixture.join(variant(Library.AUTOBAHN_PYTHON, "cbor"))) {
            json.registerEcho(uri);
            json.subscribe(uri);
            json.encrypt(key);
            cbor.encrypt(key);

            assertThat(cbor.call(uri, HELLO)).isEqualTo(HELLO);
            cbor.publish(uri, HELLO);
            assertThat(json.event().payload()).isEqualTo(HELLO);
        }
    }
}
