package io.patchbay.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.metrics.MetricSource;
import io.patchbay.core.CapturedLog;
import io.patchbay.core.RouterKit;
import io.patchbay.core.ScriptedAuth;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Tests what the router logs and counts about logins, denials and calls. */
class SessionObservabilityTest {
    private static final String REALMS =
            """
            [{"uri": "realm1", "authmethods": ["anonymous", "password"],
              "users": [{"username": "ann"}, {"username": "off", "enabled": false}, {"username": "far"}],
              "sources": [
                {"usernames": "anonymous", "authmethod": "anonymous", "cidr": "0.0.0.0/0"},
                {"usernames": ["ann", "off"], "authmethod": "password", "cidr": "127.0.0.0/8"},
                {"usernames": ["far"], "authmethod": "password", "cidr": "192.0.2.0/24"}],
              "grants": [{"roles": ["anonymous"], "uri": "app.", "match": "prefix",
                          "permissions": ["wamp.call", "wamp.register"]}]}]
            """;

    private final RouterKit kit = new RouterKit();

    @RegisterExtension
    private final CapturedLog log = new CapturedLog("io.patchbay.security.events");

    @BeforeEach
    void configure() {
        kit.realms(REALMS);
        kit.addAuthMethod("password", ScriptedAuth.challenging("user"));
    }

    @AfterEach
    void close() {
        kit.close();
    }

    @ParameterizedTest
    @CsvSource({
        "mallory, unknown user",
        "ann, invalid credentials",
        "off, the user is disabled",
        "far, no source allows this user and method from this address"
    })
    void logsCauseOfFailedLoginWithoutDisclosingIt(String authid, String reason) {
        TestClient client = kit.connect();
        Dict details = TestClient.ALL_ROLES.with("authmethods", List.of("password"));
        client.send(new Message.Hello(Uri.of("realm1"), details.with("authid", authid)));
        client.next(Message.Challenge.class);
        client.send(new Message.Authenticate("wrong", Dict.EMPTY));

        assertThat(client.next(Message.Abort.class).details().string("message"))
                .isEqualTo("authentication failed");
        assertThat(log.lines())
                .singleElement()
                .asString()
                .contains(
                        "Login failed",
                        "realm=\"realm1\" authid=\"" + authid + '"',
                        "address=\"127.0.0.1\"")
                .endsWith("reason=\"" + reason + '"');
    }

    @Test
    void countsEveryDenialButLimitsLogLines() {
        TestClient client = kit.join();
        for (int i = 0; i < 100; i++) {
            client.publish("secret.topic");
        }
        client.call("secret.procedure");
        client.next(Message.Error.class);

        assertThat(kit.realm().policy().counters().denials.sum()).isEqualTo(101);
        assertThat(log.lines())
                .hasSize(6)
                .last()
                .asString()
                .contains(
                        "session=\"" + client.session(),
                        "permission=\"wamp.call\" uri=\"secret.procedure\"",
                        "no grant allows",
                        "suppressed=\"95\"");
    }

    @Test
    void recordsCallDurationsByRealmAndOutcome() {
        TestClient callee = kit.join();
        callee.register("app.work");
        TestClient caller = kit.join();

        caller.call("app.work");
        kit.advance(Duration.ofSeconds(2));
        callee.yield(callee.next(Message.Invocation.class).request());
        caller.next(Message.Result.class);
        caller.call("app.work");
        kit.advance(Duration.ofSeconds(3));
        callee.fail(callee.next(Message.Invocation.class).request(), "app.error");
        caller.next(Message.Error.class);

        var sums = new HashMap<String, Double>();
        kit.counters()
                .callDurations
                .collect(
                        new MetricSource.Sink() {
                            @Override
                            public void counter(
                                    String name, String help, double value, String... labels) {
                                if (name.endsWith("_sum")) {
                                    sums.put(String.join(" ", labels), value);
                                }
                            }

                            @Override
                            public void gauge(
                                    String name, String help, double value, String... labels) {}
                        },
                        realm -> true);
        assertThat(sums)
                .isEqualTo(
                        Map.of(
                                "realm realm1 outcome result",
                                2.0,
                                "realm realm1 outcome error",
                                3.0));
    }
}
