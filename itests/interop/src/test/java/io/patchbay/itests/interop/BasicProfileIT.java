package io.patchbay.itests.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Tests the Basic Profile and call cancellation with each library, transport and serializer. */
@ParameterizedClass(name = "{0}")
@MethodSource("variants")
@ExtendWith(InteropFixture.Extension.class)
class BasicProfileIT {
    private static final String TOPIC = "com.example.topic";
    private static final String PROCEDURE = "com.example.procedure";
    private static final Payload PAYLOAD = Payload.of("something", 1).with("name", "value");

    private final ClientVariant variant;
    private final InteropFixture fixture;
    private final List<Client> clients = new ArrayList<>();

    BasicProfileIT(ClientVariant variant, InteropFixture fixture) {
        this.variant = variant;
        this.fixture = fixture;
    }

    static Stream<ClientVariant> variants() {
        return ClientVariant.all();
    }

    private Client join() {
        Client client = fixture.join(variant);
        clients.add(client);
        return client;
    }

    @AfterEach
    void leave() {
        clients.forEach(Client::close);
    }

    @Test
    void receivesIdentityInWelcome() {
        Client client = join();

        Map<String, Object> welcome = client.welcome();

        assertThat(Agent.number(welcome.get("session"))).isBetween(1L, 1L << 53);
        assertThat(welcome).containsEntry("realm", "realm1");
        if (variant.library() != Library.AUTOBAHN_JAVA) { // it exposes no other details
            assertThat(welcome)
                    .containsEntry("authrole", "anonymous")
                    .containsEntry("authmethod", "anonymous")
                    .hasEntrySatisfying("authid", id -> assertThat((String) id).isNotEmpty())
                    .hasEntrySatisfying("roles", BasicProfileIT::assertBrokerAndDealer);
        }
    }

    private static void assertBrokerAndDealer(Object roles) {
        assertThat(roles instanceof Map<?, ?> map ? map.keySet() : (List<?>) roles)
                .map(String::valueOf)
                .containsExactlyInAnyOrder("broker", "dealer");
    }

    @Test
    void receivesPublishedEvents() {
        Client subscriber = join();
        Client publisher = join();
        subscriber.subscribe(TOPIC);

        publisher.publishUnacknowledged(TOPIC, PAYLOAD);

        assertThat(subscriber.event()).isEqualTo(new Client.Event(TOPIC, PAYLOAD));
    }

    @Test
    void receivesPublicationIdWhenAcknowledged() {
        Client publisher = join();

        long publication = publisher.publish(TOPIC, PAYLOAD);

        assertThat(publication).isBetween(1L, 1L << 53);
    }

    @Test
    void receivesOwnEventsOnlyWithExcludeMeFalse() {
        assumeTrue(variant.library().supportsExcludeMe(), "drops exclude_me=false");
        Client client = join();
        client.subscribe(TOPIC);

        client.publish(TOPIC, Payload.of("for others"));
        client.publishIncludingSelf(TOPIC, Payload.of("for all"));

        assertThat(client.event().payload()).isEqualTo(Payload.of("for all"));
    }

    @Test
    void receivesNoEventsAfterUnsubscribe() {
        Client subscriber = join();
        Client publisher = join();
        subscriber.subscribe(TOPIC);
        subscriber.subscribe(TOPIC + ".other");

        subscriber.unsubscribe(TOPIC);
        publisher.publish(TOPIC, PAYLOAD);
        publisher.publish(TOPIC + ".other", PAYLOAD);

        assertThat(subscriber.event().topic()).isEqualTo(TOPIC + ".other");
    }

    @Test
    void roundTripsArgsAndKwargs() {
        Client callee = join();
        Client caller = join();
        callee.registerEcho(PROCEDURE);

        Payload result = caller.call(PROCEDURE, PAYLOAD);

        assertThat(result).isEqualTo(PAYLOAD);
    }

    @Test
    void receivesCalleeError() {
        Client callee = join();
        Client caller = join();
        callee.registerFailing(PROCEDURE);

        ClientException error = catchError(() -> caller.call(PROCEDURE, PAYLOAD));

        assertThat(error.uri()).isEqualTo("com.example.error.refused");
        assertThat(error.payload()).isEqualTo(PAYLOAD);
    }

    @Test
    void callFailsAfterUnregister() {
        Client callee = join();
        Client caller = join();
        callee.registerEcho(PROCEDURE);

        callee.unregister(PROCEDURE);

        assertRejected("wamp.error.no_such_procedure", () -> caller.call(PROCEDURE, PAYLOAD));
        caller.registerEcho(PROCEDURE);
    }

    @Test
    void preservesAllValueTypesInCallsAndEvents() {
        Client receiver = join();
        Client sender = join();
        receiver.registerEcho(PROCEDURE);
        receiver.subscribe(TOPIC);

        Payload.samples()
                .forEach(
                        (name, payload) -> {
                            assertThat(sender.call(PROCEDURE, payload)).as(name).isEqualTo(payload);
                            sender.publish(TOPIC, payload);
                            assertThat(receiver.event().payload()).as(name).isEqualTo(payload);
                        });
    }

    @Test
    void preservesBinaryValues() {
        assumeTrue(variant.supportsBinary(), "does not support binary values in JSON");
        Client callee = join();
        Client caller = join();
        callee.registerEcho(PROCEDURE);

        Payload result = caller.call(PROCEDURE, Payload.binary());

        assertThat(result).isEqualTo(Payload.binary());
    }

    @Test
    void preservesOneMebibytePayload() {
        Client receiver = join();
        Client sender = join();
        receiver.registerEcho(PROCEDURE);
        receiver.subscribe(TOPIC);

        assertThat(sender.call(PROCEDURE, Payload.large())).isEqualTo(Payload.large());
        sender.publish(TOPIC, Payload.large());
        assertThat(receiver.event().payload()).isEqualTo(Payload.large());
    }

    @Test
    void callFailsForUnknownProcedure() {
        Client caller = join();

        assertRejected(
                "wamp.error.no_such_procedure", () -> caller.call("com.example.no", PAYLOAD));
    }

    @Test
    void duplicateRegistrationFails() {
        Client first = join();
        Client second = join();
        first.registerEcho(PROCEDURE);

        assertRejected("wamp.error.procedure_already_exists", () -> second.registerEcho(PROCEDURE));
    }

    @Test
    void requestsFailForInvalidUri() {
        assumeTrue(variant.library().sendsInvalidUris(), "rejects invalid URIs on the client side");
        Client client = join();

        assertRejected("wamp.error.invalid_uri", () -> client.subscribe("com..example"));
        assertRejected("wamp.error.invalid_uri", () -> client.registerEcho("com.example."));
        assertRejected("wamp.error.invalid_uri", () -> client.call("com.exa mple", PAYLOAD));
        assertRejected("wamp.error.invalid_uri", () -> client.publish("com.#", PAYLOAD));
    }

    @Test
    void joinFailsForUnknownRealm() {
        assertRejected(
                "wamp.error.no_such_realm", () -> fixture.join(variant, "com.example.nowhere"));
    }

    @Test
    void unauthorizedRequestsFail() {
        Client client = fixture.join(variant, RunningRouter.RESTRICTED_REALM);
        clients.add(client);

        client.subscribe(TOPIC);

        assertRejected("wamp.error.not_authorized", () -> client.subscribe("org.example.topic"));
        assertRejected("wamp.error.not_authorized", () -> client.publish(TOPIC, PAYLOAD));
        assertRejected("wamp.error.not_authorized", () -> client.registerEcho(PROCEDURE));
    }

    @Test
    void callIsCanceledWhenCalleeLeaves() {
        Client callee = join();
        Client caller = join();
        callee.registerHanging(PROCEDURE);
        Client.Call call = caller.startCall(PROCEDURE, PAYLOAD);
        assertThat(callee.invocation()).isEqualTo("invoked");

        callee.leave();

        assertThat(catchError(call::result).uri()).startsWith("wamp.error.cancel");
    }

    @Test
    void cancelInterruptsCallee() {
        assumeTrue(variant.library().supportsCancel(), "cannot cancel calls");
        Client caller = join();
        Client callee =
                fixture.join(
                        new ClientVariant(
                                Library.AUTOBAHN_PYTHON, Transport.RAW_SOCKET, "msgpack"));
        clients.add(callee);
        callee.registerHanging(PROCEDURE);
        Client.Call call = caller.startCall(PROCEDURE, PAYLOAD);
        assertThat(callee.invocation()).isEqualTo("invoked");

        call.cancel("kill");

        assertThat(callee.invocation()).isEqualTo("interrupted");
        assertThatThrownBy(call::result).isInstanceOf(ClientException.class);
        assertRejected(
                "wamp.error.no_such_procedure", () -> caller.call("com.example.no", PAYLOAD));
    }

    @Test
    void cancelsCallWhenCalleeDoesNotSupportInterrupt() {
        assumeTrue(variant.library().supportsCancel(), "cannot cancel calls");
        Client caller = join();
        Client callee = fixture.join(new ClientVariant(Library.WAMPY, Transport.WEBSOCKET, "json"));
        clients.add(callee);
        callee.registerHanging(PROCEDURE);
        Client.Call call = caller.startCall(PROCEDURE, PAYLOAD);
        assertThat(callee.invocation()).isEqualTo("invoked");

        call.cancel("kill");

        assertThatThrownBy(call::result).isInstanceOf(ClientException.class);
        assertRejected(
                "wamp.error.no_such_procedure", () -> caller.call("com.example.no", PAYLOAD));
    }

    @Test
    void rejoinsAfterGoodbye() {
        Client client = join();
        client.registerEcho(PROCEDURE);

        client.leave();

        if (variant.library().exposesCloseReason()) {
            assertThat(client.awaitCloseReason()).isEqualTo("wamp.close.goodbye_and_out");
        }
        Client rejoined = join();
        rejoined.registerEcho(PROCEDURE);
        assertThat(rejoined.call(PROCEDURE, PAYLOAD)).isEqualTo(PAYLOAD);
    }

    private static void assertRejected(String uri, ThrowingCallable request) {
        assertThat(catchError(request).uri()).isEqualTo(uri);
    }

    private static ClientException catchError(ThrowingCallable request) {
        ClientException error = catchThrowableOfType(ClientException.class, request);
        assertThat(error).as("WAMP error").isNotNull();
        return error;
    }
}
