package io.patchbay.core.realm;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.core.RouterKit;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Tests the trust levels of callers and publishers. */
class TrustLevelTest {
    private static final Path PAGE = Path.of("../../distribution/docs/reference/trust-levels.md");

    private final RouterKit kit = new RouterKit(2);

    @AfterEach
    void closeAndCheckForLeaks() {
        kit.close();
    }

    private void configureRealm(String extraFields) {
        kit.realms(RouterKit.OPEN_REALM.replace("\"grants\"", extraFields + "\"grants\""));
    }

    /** Returns the example rules from the documentation. */
    private static String documentedRules() throws IOException {
        return Files.readString(PAGE).split("```json|```")[1].strip();
    }

    private TestClient client(String role) {
        return role.equals("anonymous") ? kit.join() : kit.joinAs(0, "joe", role);
    }

    @ParameterizedTest
    @CsvSource({
        "anonymous, com.example.shop.order, 2",
        "guest, com.example.shop.order, 2",
        "staff, com.example.shop.order, 7",
        "staff, com.example.shop.secret, 0",
        "staff, com.example.else, 0"
    })
    void reportsLevelOfFirstMatchingRule(String role, String uri, long level) throws IOException {
        configureRealm("\"groups\": [{\"name\": \"staff\"}]," + documentedRules() + ",");
        TestClient other = kit.join(1);
        other.register(uri);
        other.subscribe(uri);
        TestClient client = client(role);

        client.call(uri);
        assertThat(other.next(Message.Invocation.class).details())
                .isEqualTo(Dict.of("trustlevel", level));

        client.publish(uri);
        assertThat(other.next(Message.Event.class).details())
                .isEqualTo(Dict.of("trustlevel", level));
    }

    @Test
    void omitsLevelWithoutRulesEvenIfClientSendsOne() {
        TestClient other = kit.join(1);
        other.register("com.example");
        other.subscribe("com.example");
        TestClient client = kit.join();
        Dict spoofed = Dict.of("trustlevel", 9L);

        client.call("com.example", spoofed, Payload.EMPTY);
        client.publish("com.example", spoofed, Payload.EMPTY);
        kit.settle();

        assertThat(other.next(Message.Invocation.class).details()).isEqualTo(Dict.EMPTY);
        assertThat(other.next(Message.Event.class).details()).isEqualTo(Dict.EMPTY);
    }

    @Test
    void appliesNewRulesToOpenSessions() {
        TestClient callee = kit.join(1);
        callee.register("com.example");
        TestClient caller = kit.join();
        configureRealm("\"trust_levels\": [{\"uri\": \"\", \"level\": 3}],");

        caller.call("com.example");

        assertThat(callee.next(Message.Invocation.class).details())
                .isEqualTo(Dict.of("trustlevel", 3L));
    }

    @Test
    void omitsLevelIfFeaturesAreDisabled() {
        configureRealm(
                "\"disabled_features\": [\"call_trustlevels\", \"publication_trustlevels\"],"
                        + "\"trust_levels\": [{\"uri\": \"\", \"level\": 3}],");
        TestClient other = kit.join(1);
        other.register("com.example");
        other.subscribe("com.example");
        TestClient client = kit.join();

        client.call("com.example");
        assertThat(other.next(Message.Invocation.class).details()).isEqualTo(Dict.EMPTY);

        client.publish("com.example");
        assertThat(other.next(Message.Event.class).details()).isEqualTo(Dict.EMPTY);
    }
}
