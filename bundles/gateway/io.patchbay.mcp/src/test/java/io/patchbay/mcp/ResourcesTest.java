package io.patchbay.mcp;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import io.patchbay.api.contract.Contract.Kind;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.List;

class ResourcesTest extends McpFixture {
    private static final String NEWS = "{'uri':'wamp:shop:news'}";

    private Client ann;

    @BeforeEach
    void connect() {
        catalog.add(Kind.TOPIC, "news", "secret.news");
        catalog.add(Kind.TOPIC, "user..cart", MatchPolicy.WILDCARD, "{}");
        catalog.add(Kind.TOPIC, "secret.", MatchPolicy.PREFIX, "{}");
        catalog.add(
                Kind.TOPIC,
                "log.",
                MatchPolicy.PREFIX,
                "{'x-mcp':{'uri':'log://{name}','mime_type':'text/plain'}}");
        catalog.add(Kind.TOPIC, "log.hidden", MatchPolicy.EXACT, "{'x-mcp':false}");
        ann = connect("ann");
    }

    private String read(String params) {
        return ann.result("resources/read", params).at("/contents/0/text").asText();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void listsOnlyWhatClientMayRead(boolean hasDynamicAuthorizer) {
        realm.hasDynamicAuthorizer = hasDynamicAuthorizer;

        assertThat(ann.result("resources/list", "{}").findValuesAsText("uri"))
                .containsExactly("wamp:shop:news");
        assertThat(ann.result("resources/templates/list", "{}").findValuesAsText("uriTemplate"))
                .containsExactly("wamp:shop:user.{p1}.cart", "log://{name}");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "wamp:shop:unknown",
                "wamp:other:news",
                "wamp:shop:secret.news",
                "wamp:shop:user.bob.cart",
                "wamp:shop:user.ann.x.cart",
                "wamp:shop:user..cart",
                "log://hidden",
                "log://%68idden",
                "log://a..b",
                "log://%"
            })
    void hidesForbiddenAndUnofferedTopics(String uri) {
        for (String method : List.of("resources/read", "resources/subscribe")) {
            JsonNode response = ann.request(method, "{'uri':'" + uri + "'}").message();

            assertThat(response.at("/error/code").asInt()).isEqualTo(-32002);
        }
        assertThat(realm.sessions.getFirst().reservedBytes).isZero();
    }

    @Test
    void listsOwnTemplateOfUserWhoseNameIsEncoded() {
        JsonNode templates = connect("bob#1").result("resources/templates/list", "{}");

        assertThat(templates.findValuesAsText("uriTemplate")).contains("wamp:shop:user.{p1}.cart");
    }

    @Test
    void readsRetainedEventWithoutKeepingSubscription() {
        realm.retained.put(Uri.of("user.ann.cart"), Payload.of("milk"));
        realm.retained.put(Uri.of("log.a.b"), Payload.of("line"));

        assertThat(parse(read("{'uri':'wamp:shop:user.ann.cart'}")))
                .isEqualTo(json("{'@args':['milk']}"));
        assertThat(read("{'uri':'log://a.b'}")).isEqualTo("line");
        assertThat(ann.result("resources/read", NEWS).get("contents")).isEmpty();
        assertThat(realm.sessions.getFirst().listeners).isEmpty();
    }

    @Test
    void mergesUpdatesUntilClientListens() {
        ann.result("resources/subscribe", NEWS);

        realm.publish("news", Payload.of("first"));
        realm.publish("news", Payload.of("second"));

        assertThat(ann.listen().events())
                .map(event -> event.get("params"))
                .containsExactly(json(NEWS));
        assertThat(read(NEWS)).contains("second");
    }

    @Test
    void mergesUpdatesForSlowClient() {
        ann.result("resources/subscribe", NEWS);
        Exchange stream = ann.listen();

        for (int i = 0; i < 10_000; i++) {
            realm.publish("news", Payload.EMPTY);
        }

        assertThat(stream.events()).hasSizeBetween(1, 200);
    }

    @Test
    void unsubscribingReleasesEverything() {
        ann.result("resources/subscribe", NEWS);
        realm.publish("news", Payload.of("first"));
        assertThat(realm.sessions.getFirst().reservedBytes).isPositive();

        ann.result("resources/unsubscribe", NEWS);

        assertThat(realm.sessions.getFirst().listeners).isEmpty();
        assertThat(realm.sessions.getFirst().reservedBytes).isZero();
        assertThat(ann.listen().events()).isEmpty();
    }

    @Test
    void subscriptionMovesToNewTokenAndAnnouncesPossibleUpdate() {
        ann.result("resources/subscribe", NEWS);
        realm.revoke(token("ann", 1));

        ann.useToken(token("ann", 2));
        Exchange stream = ann.listen();

        assertThat(stream.events()).hasSize(1);
        realm.publish("news", Payload.EMPTY);
        assertThat(stream.events()).hasSize(2);
    }

    @Test
    void retriesRenewalThatRateQuotaRefuses() {
        ann.result("resources/subscribe", NEWS);
        realm.remainingRequests = 0;
        ann.useToken(token("ann", 2));
        Exchange stream = ann.listen();
        loop.advance(Duration.ofSeconds(2));

        realm.remainingRequests = 1;
        loop.advance(Duration.ofSeconds(1));

        assertThat(stream.events()).hasSize(1);
        realm.publish("news", Payload.EMPTY);
        assertThat(stream.events()).hasSize(2);
    }

    @Test
    void announcesSubscriptionThatNewTokenForbids() {
        ann.result("resources/subscribe", NEWS);
        realm.subscribeError = WampError.NOT_AUTHORIZED;
        ann.useToken(token("ann", 2));

        ann.ping();

        assertThat(ann.listen().events()).hasSize(1);
        assertThat(realm.sessions.getLast().reservedBytes).isZero();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ping",
                "unknown",
                "tools/list",
                "tools/call",
                "resources/list",
                "resources/templates/list",
                "resources/read",
                "resources/subscribe",
                "resources/unsubscribe"
            })
    void chargesEachRequestOnceToRateQuotas(String method) {
        ann.result("resources/subscribe", NEWS);
        for (String topic : List.of("news", "secret.news", "unknown")) {
            String params = "{'name':'unknown','uri':'wamp:shop:" + topic + "'}";
            realm.remainingRequests = 1;

            assertThat(ann.request(method, params).message().toString()).doesNotContain("quota");
            assertThat(ann.request(method, params).message().toString()).contains("quota");
        }
    }

    @Test
    void revokedSubscriptionEndsAndCanBeRenewed() {
        ann.result("resources/subscribe", NEWS);
        realm.publish("news", Payload.of("first"));
        Exchange stream = ann.listen();

        realm.revokeSubscriptions();

        assertThat(stream.events()).hasSize(2);
        assertThat(realm.sessions.getFirst().reservedBytes).isZero();
        ann.result("resources/subscribe", NEWS);
        realm.publish("news", Payload.of("second"));
        assertThat(read(NEWS)).contains("second");
    }

    @Test
    void failsReadRatherThanReturningOlderEventWithoutMemory() {
        ann.result("resources/subscribe", NEWS);
        realm.publish("news", Payload.of("first"));

        realm.hasMemory = false;
        realm.publish("news", Payload.of("x".repeat(1000)));
        realm.hasMemory = true;

        assertThat(ann.request("resources/read", NEWS).message().has("error")).isTrue();
        assertThat(metrics.dropped.sum()).isOne();
    }

    @Test
    void refusesEventThatEscapingInflates() {
        realm.retained.put(Uri.of("news"), Payload.of("\1".repeat(3_000_000)));

        assertThat(ann.request("resources/read", NEWS).message().at("/error/message").asText())
                .contains("too large");
    }

    @Test
    void limitsSubscriptions() {
        for (int i = 0; i < 100; i++) {
            ann.result("resources/subscribe", "{'uri':'log://" + i + "'}");
        }

        assertThat(ann.request("resources/subscribe", NEWS).message().at("/error/message").asText())
                .contains("too many subscriptions");
    }
}
