package io.patchbay.core.realm;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.session.LocalSession;
import io.patchbay.core.RouterKit;
import io.patchbay.spi.realm.Feature;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Tests realms with disabled features. */
class FeatureTest {
    private static final Uri TOPIC = Uri.of("com.example.topic");

    private final RouterKit kit = new RouterKit();

    @AfterEach
    void closeAndCheckForLeaks() {
        kit.close();
    }

    private void disable(String feature) {
        kit.realms(
                RouterKit.OPEN_REALM.replace(
                        "\"authmethods\"",
                        "\"disabled_features\": [\"" + feature + "\"], \"authmethods\""));
    }

    @Test
    void omitsDisabledFeatureFromWelcome() {
        disable("call_canceling");

        Dict roles = kit.connect().join(RouterKit.REALM).details().dict("roles");

        assertThat(roles.dict("dealer").dict("features").has("call_canceling")).isFalse();
        assertThat(roles.dict("broker").dict("features").has("publisher_exclusion")).isTrue();
    }

    @Test
    void disablingCancelingDisablesProgressiveFeatures() {
        disable("call_canceling");
        kit.join().register("com.example.procedure");
        TestClient caller = kit.connect();

        Dict dealer = caller.join(RouterKit.REALM).details().dict("roles").dict("dealer");
        caller.call("com.example.procedure", Dict.of("receive_progress", true), Payload.EMPTY);

        assertThat(dealer.dict("features").asMap())
                .doesNotContainKeys("progressive_call_results", "progressive_call_invocations");
        assertThat(caller.next(Message.Error.class).payload().args())
                .containsExactly("feature progressive_call_results is disabled in this realm");
    }

    @Test
    void rejectsOptionOfDisabledFeature() {
        disable("publisher_exclusion");
        TestClient client = kit.join();
        Dict acknowledged = Dict.of("acknowledge", true);

        long rejected =
                client.publish(
                        TOPIC.toString(), acknowledged.with("exclude_me", false), Payload.EMPTY);
        client.publish(TOPIC.toString(), acknowledged.with("exclude_me", true), Payload.EMPTY);
        client.publish(TOPIC.toString(), Dict.of("exclude_me", false), Payload.EMPTY);
        client.publish(TOPIC.toString(), acknowledged, Payload.EMPTY);

        Message.Error error = client.next(Message.Error.class);
        assertThat(error.request()).isEqualTo(rejected);
        assertThat(error.error()).isEqualTo(WampError.OPTION_NOT_ALLOWED);
        assertThat(error.payload().args())
                .containsExactly("feature publisher_exclusion is disabled in this realm");
        assertThat(client.received(Message.Published.class)).hasSize(2);
    }

    @Test
    void ignoresCancelIfCancelingIsDisabled() {
        disable("call_canceling");
        TestClient callee = kit.join();
        callee.register("com.example.procedure");
        TestClient caller = kit.join();
        long call = caller.call("com.example.procedure");

        caller.cancel(call, "kill");

        assertThat(caller.received()).isEmpty();
        callee.yield(callee.next(Message.Invocation.class).request(), "answer");
        assertThat(caller.next(Message.Result.class).request()).isEqualTo(call);
    }

    /** The management API and the HTTP gateway depend on these features. */
    @ParameterizedTest
    @ValueSource(strings = {"pattern_based_registration", "caller_identification", "call_timeout"})
    void exemptsInProcessSessions(String feature) {
        disable(feature);
        LocalSession callee = kit.local("callee");
        LocalSession caller = kit.local("caller");
        var callers = new ArrayList<@Nullable Object>();

        callee.register(
                Uri.of("com.example."),
                Dict.of("match", "prefix").with("disclose_caller", true),
                (details, payload) -> {
                    callers.add(details.get("caller"));
                    return CompletableFuture.completedFuture(payload);
                });
        CompletionStage<Payload> result =
                caller.call(
                        Uri.of("com.example.one"), Dict.of("timeout", 60_000L), Payload.of("one"));
        kit.settle();

        assertThat(result.toCompletableFuture().join().args()).containsExactly("one");
        assertThat(callers).containsExactly(caller.id());
    }

    @Test
    void keepsRealmUnchangedOnUnknownFeature() {
        disable("time_travel");

        assertThat(kit.realm().policy().isEnabled(Feature.CALL_CANCELING)).isTrue();
        assertThat(kit.realm().policy().isEnabled(Feature.PUBLISHER_EXCLUSION)).isTrue();
    }

    @Test
    void disabledIdentificationOverridesDisclosureRules() {
        kit.realms(
                RouterKit.OPEN_REALM.replace(
                        "\"authmethods\"",
                        """
                        "disabled_features": ["publisher_identification", "caller_identification"],
                        "publisher_disclosure": "always", "caller_disclosure": "always",
                        "authmethods\""""));
        TestClient client = kit.join();
        client.subscribe(TOPIC.toString());
        client.register("com.example.procedure");
        TestClient other = kit.join();

        other.publish(TOPIC.toString());
        other.call("com.example.procedure");

        assertThat(client.next(Message.Event.class).details()).isEqualTo(Dict.EMPTY);
        assertThat(client.next(Message.Invocation.class).details()).isEqualTo(Dict.EMPTY);
    }

    @Test
    void clearsRetainedEventsWhenRetentionIsDisabled() {
        Dict retained = Dict.of("retain", true);
        TestClient client = kit.join();
        client.publish(TOPIC.toString(), retained, Payload.of("old"));
        kit.settle();
        disable("event_retention");
        client.publish(TOPIC.toString(), retained, Payload.of("new"));
        kit.settle();
        kit.realms(RouterKit.OPEN_REALM);

        TestClient other = kit.join();
        other.subscribe(TOPIC.toString(), Dict.of("get_retained", true));

        assertThat(other.received()).isEmpty();
    }

    @Test
    void revokesPatternsWhenFeatureIsDisabled() {
        TestClient client = kit.join();
        client.subscribe("com.", Dict.of("match", "prefix"));
        client.subscribe("com.example");
        client.register("com..procedure", Dict.of("match", "wildcard"));

        disable("pattern_based_subscription");
        assertThat(kit.realm().broker().subscriptionCount()).isOne();
        assertThat(kit.realm().dealer().registrationCount()).isOne();
        disable("pattern_based_registration");
        assertThat(kit.realm().dealer().registrationCount()).isZero();
    }
}
