package io.patchbay.core.meta;

import static io.patchbay.core.meta.MetaCalls.call;
import static io.patchbay.core.meta.MetaCalls.callExpectingError;
import static io.patchbay.core.meta.MetaCalls.dict;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.core.RouterKit;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** Tests interface reflection for procedures, topics and errors. */
class ReflectionTest {
    private static final String ORDER = "com.example.order";
    private static final Map<String, Object> ORDER_DEFINITION =
            Map.of("type", "procedure", "args", List.of("item"), "uri", ORDER);

    private final RouterKit kit = new RouterKit(2);

    @AfterEach
    void closeAndCheckForLeaks() {
        kit.close();
    }

    private static void define(TestClient client, String uri, String type) {
        call(client, "wamp.reflect.define", uri, Map.of("type", type));
    }

    private static Object list(TestClient client, String kind) {
        return call(client, "wamp.reflection." + kind + ".list").get(0);
    }

    @Test
    void listsDefinitionsByKind() {
        TestClient shop = kit.join();
        define(shop, ORDER, "procedure");
        define(shop, "com.example.cancel", "procedure");
        define(shop, "com.example.on_order", "topic");
        define(shop, "com.example.sold_out", "error");

        for (TestClient client : List.of(shop, kit.join(1), kit.join())) {
            assertThat(list(client, "procedure")).isEqualTo(List.of("com.example.cancel", ORDER));
            assertThat(list(client, "topic")).isEqualTo(List.of("com.example.on_order"));
            assertThat(list(client, "error")).isEqualTo(List.of("com.example.sold_out"));
        }
    }

    @Test
    void returnsDefinitionToOtherSessions() {
        call(
                kit.join(),
                "wamp.reflect.define",
                ORDER,
                Map.of("type", "procedure", "args", List.of("item")));

        for (TestClient client : List.of(kit.join(), kit.join())) {
            assertThat(dict(call(client, "wamp.reflect.describe", ORDER)))
                    .isEqualTo(ORDER_DEFINITION);
            assertThat(dict(call(client, "wamp.reflection.procedure.describe", ORDER)))
                    .isEqualTo(ORDER_DEFINITION);
            assertThat(call(client, "wamp.reflection.topic.describe", ORDER).get(0)).isNull();
            assertThat(call(client, "wamp.reflect.describe", "com.example.other").get(0)).isNull();
        }
    }

    @Test
    void keepsDefinitionUntilLastAuthorLeaves() {
        TestClient first = kit.join();
        TestClient caller = kit.join();
        TestClient second = kit.join();
        define(first, ORDER, "procedure");
        define(second, ORDER, "procedure");

        first.disconnect();
        assertThat(list(caller, "procedure")).isEqualTo(List.of(ORDER));

        second.disconnect();
        assertThat(list(caller, "procedure")).isEqualTo(List.of());
    }

    @Test
    void publishesDefineAndUndefineEvents() {
        TestClient listener = kit.join();
        listener.subscribe("wamp.reflect.on_define");
        listener.subscribe("wamp.reflect.on_undefine");
        TestClient shop = kit.join();
        define(shop, ORDER, "procedure");
        define(shop, ORDER, "procedure");
        define(shop, "com.example.on_order", "topic");
        call(shop, "wamp.reflect.define", Arrays.asList(ORDER, null).toArray());
        shop.disconnect();

        var events = new ArrayList<List<Object>>();
        listener.received(Message.Event.class).forEach(event -> events.add(event.payload().args()));

        assertThat(events)
                .containsExactly(
                        List.of(ORDER, "procedure"),
                        List.of("com.example.on_order", "topic"),
                        List.of(ORDER, "procedure"),
                        List.of("com.example.on_order", "topic"));
    }

    @Test
    void enforcesPermissionsForDefiningAndViewing() {
        kit.realms(
                RouterKit.OPEN_REALM.replace(
                        "\"grants\": [",
                        """
                        "grants": [
                          {"roles": "anonymous", "effect": "deny", "uri": "com.example.", "match": "prefix",
                           "permissions": ["wamp.register", "wamp.publish", "wamp.call"]},
                        """));
        TestClient shop = kit.joinAs(0, "shop", "owner");
        define(shop, ORDER, "procedure");
        define(shop, "com.example.on_order", "topic");
        define(shop, "com.example.sold_out", "error");

        for (TestClient client : List.of(kit.join(), kit.join())) {
            assertThat(list(client, "procedure")).isEqualTo(List.of());
            assertThat(call(client, "wamp.reflect.describe", ORDER).get(0)).isNull();
            assertThat(list(client, "topic")).isEqualTo(List.of("com.example.on_order"));
            assertThat(list(client, "error")).isEqualTo(List.of("com.example.sold_out"));
            for (String type : List.of("procedure", "topic", "error")) {
                assertThat(
                                callExpectingError(
                                        client, "wamp.reflect.define", ORDER, Map.of("type", type)))
                        .extracting(Message.Error::error)
                        .isEqualTo(WampError.NOT_AUTHORIZED);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "com.example, interface, wamp.error.invalid_argument",
        "a b, procedure, wamp.error.invalid_uri",
        "wamp.session.list, procedure, wamp.error.invalid_uri"
    })
    void rejectsInvalidDefinition(String uri, String type, String error) {
        assertThat(
                        callExpectingError(
                                        kit.join(),
                                        "wamp.reflect.define",
                                        uri,
                                        Map.of("type", type))
                                .error())
                .hasToString(error);
    }

    @Test
    void enforcesSizeAndCountLimits() {
        TestClient client = kit.join();
        Map<String, Object> large = Map.of("type", "topic", "text", "x".repeat(9000));

        assertThat(callExpectingError(client, "wamp.reflect.define", "com.example", large).error())
                .isEqualTo(WampError.PAYLOAD_SIZE_EXCEEDED);

        for (int i = 0; i < 1000; i++) {
            define(client, "com.example.t" + i, "topic");
        }
        assertThat(
                        callExpectingError(
                                        client,
                                        "wamp.reflect.define",
                                        "com.example.more",
                                        Map.of("type", "topic"))
                                .error())
                .isEqualTo(WampError.UNAVAILABLE);
        define(client, "com.example.t7", "topic");
    }

    @Test
    void hidesProceduresIfFeatureIsDisabled() {
        kit.realms(
                RouterKit.OPEN_REALM.replace(
                        "\"grants\"", "\"disabled_features\": [\"reflection\"], \"grants\""));

        assertThat(callExpectingError(kit.join(), "wamp.reflection.topic.list").error())
                .isEqualTo(WampError.NO_SUCH_PROCEDURE);
    }
}
