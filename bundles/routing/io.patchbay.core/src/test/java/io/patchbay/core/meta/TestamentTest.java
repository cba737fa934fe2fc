package io.patchbay.core.meta;

import static io.patchbay.core.meta.MetaCalls.call;
import static io.patchbay.core.meta.MetaCalls.callExpectingError;
import static io.patchbay.core.meta.MetaCalls.withKwarg;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.core.RouterKit;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

class TestamentTest {
    private static final String ADD = "wamp.session.add_testament";
    private static final String FLUSH = "wamp.session.flush_testaments";
    private static final String TOPIC = "com.example.last.words";

    private final RouterKit kit = new RouterKit(2);
    private final TestClient subscriber = kit.joinAs(1, "heir", "staff");
    private final TestClient client = kit.joinAs(0, "alice", "staff");

    @AfterEach
    void closeAndCheckForLeaks() {
        kit.close();
    }

    private void add(String text, String scope) {
        assertThat(
                        call(
                                client,
                                ADD,
                                withKwarg(List.of(TOPIC, List.of(text), Map.of()), "scope", scope)))
                .isEmpty();
    }

    private List<Object> receivedEvents() {
        return subscriber.received(Message.Event.class).stream()
                .map(event -> event.payload().args().getFirst())
                .toList();
    }

    @Test
    void publishesOnConnectionLoss() {
        subscriber.subscribe(TOPIC);
        call(client, ADD, TOPIC, List.of("Seeya!"), Map.of("my_name", "app1"));
        assertThat(subscriber.received()).isEmpty();

        client.disconnect();

        assertThat(subscriber.next(Message.Event.class).payload())
                .isEqualTo(Payload.of(List.of("Seeya!"), Map.of("my_name", "app1")));
        assertThat(subscriber.received()).isEmpty();
    }

    @Test
    void publishesDetachedBeforeDestroyedInInsertionOrder() {
        subscriber.subscribe(TOPIC);
        add("destroyed 1", "destroyed");
        add("detached 1", "detached");
        call(client, ADD, TOPIC, List.of("destroyed 2"));
        add("detached 2", "detached");

        client.send(new Message.Goodbye(Dict.EMPTY, WampError.CLOSE_REALM));

        assertThat(receivedEvents())
                .containsExactly("detached 1", "detached 2", "destroyed 1", "destroyed 2");
    }

    @Test
    void flushRemovesOnlyGivenScope() {
        subscriber.subscribe(TOPIC);
        assertThat(call(client, FLUSH)).isEmpty();
        add("destroyed", "destroyed");
        add("detached", "detached");

        call(client, FLUSH);
        client.disconnect();

        assertThat(receivedEvents()).containsExactly("detached");
    }

    @Test
    void appliesPublishOptionsAndSessionIdentity() {
        TestClient guest = kit.joinAs(1, "bob", "guest");
        guest.subscribe(TOPIC);
        subscriber.subscribe(TOPIC);
        Map<String, Object> options =
                Map.of(
                        "eligible_authrole",
                        List.of("staff"),
                        "disclose_me",
                        true,
                        "acknowledge",
                        true,
                        "x_more",
                        1L);
        call(client, ADD, withKwarg(List.of(TOPIC), "publish_options", options));

        client.disconnect();

        Dict details = subscriber.next(Message.Event.class).details();
        assertThat(details.string("publisher_authid")).isEqualTo("alice");
        assertThat(details.integer("publisher", 0)).isEqualTo(client.session());
        assertThat(details.integer("x_more", 0)).isOne();
        assertThat(guest.received()).isEmpty();
    }

    @Test
    void doesNotPublishAfterKillAll() {
        subscriber.subscribe(TOPIC);
        add("unheard", "destroyed");

        call(subscriber, "wamp.session.kill_all");

        assertThat(receivedEvents()).isEmpty();
    }

    @Test
    void rejectsInvalidOrUnauthorizedTestament() {
        assertThat(callExpectingError(client, ADD, "no uri", List.of()).error())
                .isEqualTo(WampError.INVALID_URI);
        assertThat(callExpectingError(client, ADD, "wamp.session.on_join", List.of()).error())
                .isEqualTo(WampError.INVALID_URI);
        assertThat(callExpectingError(client, ADD).error()).isEqualTo(WampError.INVALID_ARGUMENT);
        assertThat(callExpectingError(client, ADD, TOPIC, "no list").error())
                .isEqualTo(WampError.INVALID_ARGUMENT);
        assertThat(
                        callExpectingError(client, ADD, withKwarg(List.of(TOPIC), "scope", "later"))
                                .error())
                .isEqualTo(WampError.INVALID_ARGUMENT);
        assertThat(
                        callExpectingError(
                                        client,
                                        ADD,
                                        withKwarg(
                                                List.of(TOPIC),
                                                "publish_options",
                                                Map.of("eligible", "all")))
                                .error())
                .isEqualTo(WampError.INVALID_ARGUMENT);
        kit.realms(RouterKit.OPEN_REALM.replace("\"wamp.publish\", ", ""));
        assertThat(callExpectingError(client, ADD, TOPIC, List.of()).error())
                .isEqualTo(WampError.NOT_AUTHORIZED);
    }

    @Test
    void enforcesSizeLimitPerSession() {
        String large = "x".repeat(30_000);
        add(large, "destroyed");
        add(large, "detached");

        assertThat(callExpectingError(client, ADD, TOPIC, List.of(large)).error())
                .isEqualTo(WampError.UNAVAILABLE);
        call(client, FLUSH);
        add(large, "destroyed");
    }

    @Test
    void limitsNumberOfTestamentsPerSession() {
        for (int i = 0; i < SessionTestaments.MAX_COUNT; i++) {
            add("", i % 2 == 0 ? "destroyed" : "detached");
        }

        assertThat(callExpectingError(client, ADD, TOPIC, List.of()).error())
                .isEqualTo(WampError.UNAVAILABLE);
        call(client, FLUSH);
        add("", "destroyed");
    }

    @Test
    void preservesNullArguments() {
        subscriber.subscribe(TOPIC);
        List<Object> args = new ArrayList<>(Collections.singletonList(null));
        call(client, ADD, TOPIC, args);

        client.disconnect();

        assertThat(subscriber.next(Message.Event.class).payload().args()).isEqualTo(args);
    }

    private static final Map<String, Object> PASSTHRU =
            Map.of("publish_options", Map.of("ppt_scheme", "x_mine"));

    @Test
    void rejectsPassthruIfNotAnnounced() {
        Message.Error error =
                callExpectingError(client, ADD, Payload.of(List.of(TOPIC, List.of("?")), PASSTHRU));

        assertThat(error.error()).isEqualTo(WampError.FEATURE_NOT_SUPPORTED);
        assertThat(client.connection().isClosed()).isFalse();
    }

    @Test
    void skipsTestamentWhoseFeatureWasDisabled() {
        subscriber.subscribe(TOPIC);
        TestClient other = kit.connect();
        other.join(
                RouterKit.REALM,
                Dict.of(
                        "roles",
                        Map.of(
                                "caller",
                                Map.of(),
                                "publisher",
                                Map.of("features", Map.of("payload_passthru_mode", true)))));
        call(other, ADD, Payload.of(List.of(TOPIC, List.of("?")), PASSTHRU));
        kit.realms(
                RouterKit.OPEN_REALM.replace(
                        "\"authmethods\"",
                        "\"disabled_features\": [\"payload_passthru_mode\"], \"authmethods\""));

        other.disconnect();

        assertThat(receivedEvents()).isEmpty();
    }

    @Test
    void publishesTheLargestNumberOfTestaments() {
        TestClient leaving = kit.join();
        TestClient receiver = kit.join();
        receiver.subscribe("t");
        for (int i = 0; i < SessionTestaments.MAX_COUNT; i++) {
            leaving.call("wamp.session.add_testament", "t");
        }
        assertThat(leaving.received(Message.Result.class)).hasSize(SessionTestaments.MAX_COUNT);

        leaving.disconnect();

        assertThat(receiver.received(Message.Event.class)).hasSize(SessionTestaments.MAX_COUNT);
    }
}
