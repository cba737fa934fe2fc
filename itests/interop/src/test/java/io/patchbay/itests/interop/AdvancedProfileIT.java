package io.patchbay.itests.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Tests the Advanced Profile features that each library supports, with each transport and
 * serializer.
 */
@ParameterizedClass(name = "{0}")
@MethodSource("variants")
@ExtendWith(InteropFixture.Extension.class)
class AdvancedProfileIT {
    private static final Payload PAYLOAD = Payload.of("something");

    private final ClientVariant variant;
    private final InteropFixture fixture;
    private final List<Client> clients = new ArrayList<>();

    AdvancedProfileIT(ClientVariant variant, InteropFixture fixture) {
        this.variant = variant;
        this.fixture = fixture;
    }

    static Stream<ClientVariant> variants() {
        return ClientVariant.all();
    }

    private Client join() {
        return join(variant);
    }

    private Client join(ClientVariant clientVariant) {
        Client client = fixture.join(clientVariant);
        clients.add(client);
        return client;
    }

    @AfterEach
    void leave() {
        clients.forEach(Client::close);
    }

    @Test
    void subscribesToPatterns() {
        Client subscriber = join();
        Client publisher = join();
        subscriber.subscribe("com.example.pre", Map.of("match", "prefix"));
        subscriber.subscribe("com.example..end", Map.of("match", "wildcard"));

        publisher.publish("com.example.prefix", PAYLOAD);
        publisher.publish("com.example.middle.end", PAYLOAD);
        publisher.publish("com.example.nobody", PAYLOAD);
        publisher.publish("com.example.prefer.end", Payload.of("both"));

        assertEvent(subscriber, "com.example.prefix", PAYLOAD);
        assertEvent(subscriber, "com.example.middle.end", PAYLOAD);
        assertEvent(subscriber, "com.example.prefer.end", Payload.of("both"));
        assertEvent(subscriber, "com.example.prefer.end", Payload.of("both"));
    }

    private static void assertEvent(Client subscriber, String topic, Payload payload) {
        Client.DetailedEvent event = subscriber.detailedEvent();
        assertThat(event.details()).containsEntry("topic", topic);
        assertThat(event.payload()).isEqualTo(payload);
    }

    @Test
    void appliesEligibleAndExcludeLists() {
        assumeTrue(variant.library().supportsSubscriberFilters(), "not supported by this library");
        Client first = join();
        Client second = join();
        Client publisher = join();
        first.subscribe("com.example.topic");
        second.subscribe("com.example.topic");

        publish(publisher, "not one", Map.of("exclude", List.of(first.session())));
        publish(publisher, "only other", Map.of("eligible", List.of(second.session())));
        publish(publisher, "nobody", Map.of("exclude_authrole", List.of("anonymous")));
        publish(publisher, "nobody", Map.of("eligible_authrole", List.of("admin")));
        publish(publisher, "nobody", Map.of("eligible_authid", List.of("alice")));
        publish(publisher, "all", Map.of("exclude_authid", List.of("alice")));

        assertThat(first.event().payload()).isEqualTo(Payload.of("all"));
        assertThat(second.event().payload()).isEqualTo(Payload.of("not one"));
        assertThat(second.event().payload()).isEqualTo(Payload.of("only other"));
        assertThat(second.event().payload()).isEqualTo(Payload.of("all"));
    }

    private static void publish(Client publisher, String text, Map<String, ?> options) {
        publisher.publish("com.example.topic", Payload.of(text), options);
    }

    @Test
    void disclosesPublisherOnRequest() {
        assumeTrue(variant.library().supportsDisclosure(), "not supported by this library");
        Client subscriber = join();
        Client publisher = join();
        subscriber.subscribe("com.example.topic");

        publish(publisher, "anonymously", Map.of());
        publish(publisher, "openly", Map.of("disclose_me", true));

        assertThat(subscriber.detailedEvent().details()).doesNotContainKey("publisher");
        assertThat(normalizeNumbers(subscriber.detailedEvent().details()))
                .containsEntry("publisher", publisher.session())
                .containsEntry("publisher_authid", publisher.welcome().get("authid"))
                .containsEntry("publisher_authrole", "anonymous");
    }

    /** Converts all numbers to {@code long}, because libraries use different numeric types. */
    private static Map<String, Object> normalizeNumbers(Map<String, Object> details) {
        details.replaceAll((key, value) -> value instanceof Number n ? n.longValue() : value);
        return details;
    }

    @Test
    void retainsEvents() {
        assumeTrue(variant.library().supportsRetain(), "not supported by this library");
        Client publisher = join();
        String topic = "com.example.retained.s" + publisher.session();
        publisher.publish(topic, Payload.of("first"), Map.of("retain", true));
        publisher.publish(topic, Payload.of("last"), Map.of("retain", true));
        publisher.publish(topic, Payload.of("gone"));

        Client late = join();
        late.subscribe(topic, Map.of("get_retained", true));
        Client.DetailedEvent event = late.detailedEvent();

        assertThat(event.payload()).isEqualTo(Payload.of("last"));
        assertThat(event.details()).containsEntry("retained", true);
    }

    @Test
    void registersPatterns() {
        Client callee = join();
        Client caller = join();
        callee.register("com.example.some", "details", Map.of("match", "prefix"));

        Payload details = caller.call("com.example.something", Payload.EMPTY);

        if (variant.library().exposesProcedureUri()) {
            assertThat(details.kwargs()).containsEntry("procedure", "com.example.something");
        }
        assertRejected(
                "wamp.error.no_such_procedure",
                () -> caller.call("com.example.other", Payload.EMPTY));
    }

    @Test
    void sharesRegistrations() {
        Client first = join();
        Client second = join();
        Client caller = join();
        first.register("com.example.procedure", "session", Map.of("invoke", "roundrobin"));
        second.register("com.example.procedure", "session", Map.of("invoke", "roundrobin"));

        List<Payload> results =
                Stream.generate(() -> caller.call("com.example.procedure", Payload.EMPTY))
                        .limit(4)
                        .toList();

        assertThat(results.subList(0, 2))
                .containsExactlyInAnyOrder(
                        Payload.of(first.session()), Payload.of(second.session()));
        assertThat(results.subList(2, 4)).isEqualTo(results.subList(0, 2));
    }

    @Test
    void rejectsConflictingInvocationPolicy() {
        Client first = join();
        Client second = join();
        first.register("com.example.procedure", "session", Map.of("invoke", "roundrobin"));

        assertRejected(
                "wamp.error.procedure_exists_with_different_invocation_policy",
                () -> second.register("com.example.procedure", "echo", Map.of("invoke", "random")));
    }

    @Test
    void receivesProgressiveResults() {
        assumeTrue(variant.library().receivesProgress(), "not supported by this library");
        Client callee =
                variant.library().sendsProgress()
                        ? join()
                        : join(
                                new ClientVariant(
                                        Library.AUTOBAHN_PYTHON,
                                        Transport.WEBSOCKET,
                                        variant.serializer()));
        Client caller = join();
        callee.register("com.example.procedure", "progress", Map.of());

        Payload result =
                caller.call(
                        "com.example.procedure",
                        Payload.of("one", 2),
                        Map.of("receive_progress", true));

        assertThat(result).isEqualTo(Payload.of("the end"));
        assertThat(caller.progressiveResult()).isEqualTo(Payload.of("one"));
        assertThat(caller.progressiveResult()).isEqualTo(Payload.of(2));
    }

    @Test
    void timesOutUnansweredCall() {
        Client callee = join();
        Client caller = join();
        callee.registerHanging("com.example.procedure");

        assertRejected(
                "wamp.error.timeout",
                () -> caller.call("com.example.procedure", PAYLOAD, Map.of("timeout", 50)));
    }

    @Test
    void disclosesCallerOnRequest() {
        assumeTrue(variant.library().supportsDisclosure(), "not supported by this library");
        Client callee = join();
        Client caller = join();
        callee.register("com.example.procedure", "details", Map.of());

        Payload undisclosed = caller.call("com.example.procedure", Payload.EMPTY);
        Payload disclosed =
                caller.call("com.example.procedure", Payload.EMPTY, Map.of("disclose_me", true));

        assertThat(undisclosed.kwargs()).doesNotContainKey("caller");
        assertThat(disclosed).isEqualTo(disclosed.with("caller", caller.session()));
        assertThat(disclosed.kwargs())
                .containsEntry("caller_authid", caller.welcome().get("authid"))
                .containsEntry("caller_authrole", "anonymous");
    }

    @Test
    void callsSessionMetaProcedures() {
        Client client = join();
        Client other = join();
        Payload id = Payload.of(other.session());

        Map<String, Object> details = singleDictArg(client.call("wamp.session.get", id));

        assertThat(details)
                .containsEntry("session", other.session())
                .containsEntry("authrole", "anonymous");
        assertThat(client.call("wamp.session.count", Payload.EMPTY).args()).hasSize(1);
        assertRejected(
                "wamp.error.no_such_session",
                () -> client.call("wamp.session.get", Payload.of(client.session() ^ 1)));
    }

    @Test
    void receivesSessionMetaEvents() {
        Client client = join();
        client.subscribe("wamp.session.on_join");
        client.subscribe("wamp.session.on_leave");

        Client other = join();
        other.leave();

        assertThat(singleDictArg(client.event().payload()))
                .containsEntry("session", other.session());
        assertThat(client.event().payload().args())
                .startsWith(Payload.of(other.session()).args().getFirst());
    }

    @Test
    void callsRegistrationAndSubscriptionMetaProcedures() {
        Client client = join();
        client.registerEcho("com.example.procedure");
        client.subscribe("com.example.topic");

        Payload registration =
                client.call("wamp.registration.match", Payload.of("com.example.procedure"));
        Payload subscription =
                client.call("wamp.subscription.lookup", Payload.of("com.example.topic"));

        assertThat(singleDictArg(client.call("wamp.registration.get", registration)))
                .containsEntry("uri", "com.example.procedure");
        assertThat(client.call("wamp.registration.list_callees", registration).args())
                .isEqualTo(Payload.of(List.of(client.session())).args());
        assertThat(singleDictArg(client.call("wamp.subscription.get", subscription)))
                .containsEntry("uri", "com.example.topic");
        assertThat(client.call("wamp.subscription.count_subscribers", subscription))
                .isEqualTo(Payload.of(1));
    }

    /** Returns the single positional argument, which must be a dictionary. */
    private static Map<String, Object> singleDictArg(Payload payload) {
        assertThat(payload.args()).hasSize(1);
        var dictionary = new HashMap<String, Object>();
        ((Map<?, ?>) payload.args().getFirst())
                .forEach((key, value) -> dictionary.put((String) key, value));
        return normalizeNumbers(dictionary);
    }

    private static void assertRejected(String error, Runnable action) {
        ClientException exception = catchThrowableOfType(ClientException.class, action::run);
        assertThat(exception).isNotNull();
        assertThat(exception.uri()).isEqualTo(error);
    }
}
