package io.patchbay.core.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.auth.AuthOutcome;
import io.patchbay.api.session.Identity;
import io.patchbay.core.RouterKit;
import io.patchbay.core.ScriptedAuth;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

class EventHistoryTest {
    private static final String GET = "wamp.subscription.get_events";
    private static final String TOPIC = "com.example.log.auth";
    private static final String OTHER = "com.example.log.basket";
    private static final Dict ACKNOWLEDGED = Dict.of("acknowledge", true);
    private static final Dict PREFIX = Dict.of("match", "prefix");

    private final RouterKit kit = new RouterKit(2);
    private final TestClient publisher = kit.joinAs(0, "publisher", "staff");
    private final TestClient alice = kit.joinAs(1, "alice", "staff");
    private final TestClient bob = kit.joinAs(0, "bob", "guest");

    private EventLogFixture logs;

    @BeforeEach
    void startEventLogs(@TempDir Path directory) {
        logs = new EventLogFixture(kit, directory);
        enableHistory();
    }

    void enableHistory() {
        setHistoryRules("{\"uri\": \"com.example.log.\", \"match\": \"prefix\"}");
    }

    @AfterEach
    void closeAndCheckForLeaks() {
        logs.close();
        kit.close();
    }

    private void setHistoryRules(String rules) {
        kit.realms(
                RouterKit.OPEN_REALM.replace(
                        "\"authmethods\"", "\"history\": [" + rules + "], \"authmethods\""));
    }

    private long publish(TestClient client, String topic, Dict options, Object... args) {
        client.publish(topic, options.with("acknowledge", true), Payload.of(args));
        return client.next(Message.Published.class).publication();
    }

    private long publish(String topic, Object... args) {
        return publish(publisher, topic, Dict.EMPTY, args);
    }

    /** Publishes numbered events, alternating between two publishers. */
    private List<Long> publishAll(int count) {
        var ids = new ArrayList<Long>();
        for (long i = 1; i <= count; i++) {
            ids.add(publish(i % 2 == 0 ? alice : publisher, TOPIC, Dict.EMPTY, i));
        }
        return ids;
    }

    private static List<Dict> events(TestClient client, long subscription, Object... filters) {
        client.call(GET, query(subscription, filters));
        return result(client).payload().args().stream()
                .map(event -> Dict.copyOf((Map<?, ?>) event))
                .toList();
    }

    /** Returns the first RESULT, skipping any live events. */
    private static Message.Result result(TestClient client) {
        return client.received().stream()
                .filter(Message.Result.class::isInstance)
                .map(Message.Result.class::cast)
                .findFirst()
                .orElseThrow();
    }

    private static Payload query(long subscription, Object... filters) {
        Dict keywords = Dict.EMPTY;
        for (int i = 0; i < filters.length; i += 2) {
            keywords = keywords.with((String) filters[i], filters[i + 1]);
        }
        return Payload.of(List.of(subscription), keywords.asMap());
    }

    private static List<Object> firstArgs(List<Dict> events) {
        return events.stream()
                .<Object>map(event -> ((List<?>) event.get("args")).getFirst())
                .toList();
    }

    @Test
    void returnsEventsMatchingSubscription() {
        long first = bob.subscribe(TOPIC);
        long second = bob.subscribe(OTHER);
        long third = bob.subscribe("com.example.log.", PREFIX);

        publish(TOPIC, 1L);
        publish(OTHER, 2L);
        publish("com.example.log.checkout", 3L);
        publish("com.example.else", 4L);

        assertThat(firstArgs(events(alice, first))).containsExactly(1L);
        assertThat(firstArgs(events(alice, second))).containsExactly(2L);
        assertThat(firstArgs(events(alice, third))).containsExactly(1L, 2L, 3L);
        assertThat(firstArgs(events(alice, third, "topic", OTHER))).containsExactly(2L);
        assertThat(firstArgs(events(alice, first, "topic", OTHER))).isEmpty();
    }

    @Test
    void returnsOriginalDetailsAndPayload() {
        Payload payload = Payload.of(List.of("a"), Map.of("b", 2L));
        publisher.publish(TOPIC, ACKNOWLEDGED.with("x_more", 1L), payload);
        long publication = publisher.next(Message.Published.class).publication();
        long subscription = alice.subscribe("com.example.log.", PREFIX);

        Dict event = events(alice, subscription).getFirst();

        assertThat(event.string("timestamp"))
                .matches("\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{3}Z");
        assertThat(event.without("timestamp"))
                .isEqualTo(
                        Dict.of(
                                Map.of(
                                        "subscription",
                                        subscription,
                                        "publication",
                                        publication,
                                        "details",
                                        Map.of("x_more", 1L, "topic", TOPIC),
                                        "args",
                                        List.of("a"),
                                        "kwargs",
                                        Map.of("b", 2L))));
    }

    @Test
    void allowsQueryWithoutSubscribing() {
        publish(TOPIC, 1L);

        alice.call(
                "wamp.subscription.lookup",
                Payload.of("com.example.log.", Map.of("match", "prefix")));
        long id = (Long) alice.next(Message.Result.class).payload().args().getFirst();

        assertThat(firstArgs(events(alice, id))).containsExactly(1L);
    }

    @ParameterizedTest
    @CsvSource({
        "from_publication, 3 4 5",
        "after_publication, 4 5",
        "before_publication, 1 2",
        "until_publication, 1 2 3"
    })
    void filtersByPublicationBounds(String filter, String expected) {
        List<Long> ids = publishAll(5);
        long subscription = bob.subscribe(TOPIC);

        List<Object> found = firstArgs(events(bob, subscription, filter, ids.get(2)));

        assertThat(found.stream().map(String::valueOf)).containsExactly(expected.split(" "));
    }

    @Test
    void filtersByTimeAtReportedPrecision() {
        long subscription = bob.subscribe(TOPIC);
        publish(TOPIC, 1L);
        String first = events(bob, subscription).getFirst().string("timestamp");
        kit.advance(Duration.ofMillis(1));
        publish(TOPIC, 2L);

        assertThat(firstArgs(events(bob, subscription, "from_time", first)))
                .containsExactly(1L, 2L);
        assertThat(firstArgs(events(bob, subscription, "after_time", first))).containsExactly(2L);
        assertThat(firstArgs(events(bob, subscription, "before_time", first))).isEmpty();
        assertThat(firstArgs(events(bob, subscription, "until_time", first))).containsExactly(1L);
    }

    @Test
    void paginatesInBothDirections() {
        List<Long> ids = publishAll(7);
        long subscription = bob.subscribe(TOPIC);

        assertThat(firstArgs(events(bob, subscription, "limit", 3L))).containsExactly(1L, 2L, 3L);
        assertThat(
                        firstArgs(
                                events(
                                        bob,
                                        subscription,
                                        "limit",
                                        3L,
                                        "after_publication",
                                        ids.get(2))))
                .containsExactly(4L, 5L, 6L);
        assertThat(firstArgs(events(bob, subscription, "limit", 2L, "reverse", true)))
                .containsExactly(7L, 6L);
        assertThat(
                        firstArgs(
                                events(
                                        bob,
                                        subscription,
                                        "limit",
                                        2L,
                                        "reverse",
                                        true,
                                        "before_publication",
                                        ids.get(5),
                                        "from_publication",
                                        ids.get(4))))
                .containsExactly(5L);
    }

    @Test
    void scansLargeHistoryFromMultiplePublishers() {
        setHistoryRules("{\"uri\": \"\", \"match\": \"prefix\"}");
        long subscription = bob.subscribe(".example.log.basket", Dict.of("match", "wildcard"));
        publish(OTHER, "first");
        for (long i = 0; i < 3000; i++) {
            publisher.publish(TOPIC, i);
            alice.publish(TOPIC, i);
        }
        publish(alice, OTHER, Dict.EMPTY, "last");

        assertThat(firstArgs(events(bob, subscription))).containsExactly("first", "last");
        assertThat(firstArgs(events(bob, subscription, "reverse", true, "limit", 1L)))
                .containsExactly("last");
    }

    @Test
    void appliesSubscriberFilterToCaller() {
        long subscription = bob.subscribe(TOPIC);
        publish(publisher, TOPIC, Dict.of("eligible_authrole", List.of("staff")), "staff");
        publish(publisher, TOPIC, Dict.of("exclude_authid", List.of("alice")), "not alice");
        publish(publisher, TOPIC, Dict.of("exclude", List.of(4711L)), "some sessions");

        assertThat(firstArgs(events(bob, subscription))).containsExactly("not alice");
        assertThat(firstArgs(events(alice, subscription))).containsExactly("staff");
    }

    @Test
    void requiresSubscribePermission() {
        long subscription = bob.subscribe(TOPIC);
        publish(TOPIC, 1L);
        kit.realms(
                RouterKit.OPEN_REALM
                        .replace("\"wamp.subscribe\", ", "")
                        .replace(
                                "\"authmethods\"",
                                "\"history\": [{\"uri\": \"" + TOPIC + "\"}], \"authmethods\""));

        alice.call(GET, subscription);

        assertThat(alice.next(Message.Error.class).error()).isEqualTo(WampError.NOT_AUTHORIZED);
    }

    @Test
    void enforcesCountAndSizeLimits() {
        setHistoryRules(
                """
                {"uri": "com.example.log.auth", "events_max": 2},
                {"uri": "com.example.log.basket", "bytes_max": 3000}
                """);
        long first = bob.subscribe(TOPIC);
        long second = bob.subscribe(OTHER);
        for (long i = 1; i <= 4; i++) {
            publish(TOPIC, i);
            publish(OTHER, i, "x".repeat(1000));
        }

        assertThat(firstArgs(events(bob, first))).containsExactly(3L, 4L);
        assertThat(firstArgs(events(bob, second))).containsExactly(3L, 4L);
    }

    @Test
    void evictsEventsAfterMaxAge() {
        setHistoryRules("{\"uri\": \"com.example.log.auth\", \"age_max_s\": 1}");
        long subscription = bob.subscribe(TOPIC);
        publish(TOPIC, 1L);
        assertThat(firstArgs(events(bob, subscription))).containsExactly(1L);

        kit.advance(Duration.ofSeconds(2));

        assertThat(events(bob, subscription)).isEmpty();
    }

    @Test
    void truncatesResultAtSizeLimit() {
        long subscription = bob.subscribe(TOPIC);
        for (long i = 0; i < 6; i++) {
            publish(i % 2 == 0 ? alice : publisher, TOPIC, Dict.EMPTY, i, "x".repeat(400_000));
        }

        List<Dict> page = events(bob, subscription);

        assertThat(firstArgs(page)).containsExactly(0L, 1L, 2L);
        long last = page.getLast().integer("publication", 0);
        assertThat(firstArgs(events(bob, subscription, "after_publication", last)))
                .containsExactly(3L, 4L, 5L);
    }

    @ParameterizedTest
    @CsvSource({
        "limit, 0",
        "limit, -1",
        "limit, many",
        "topic, a..b",
        "reverse, maybe",
        "from_time, yesterday",
        "until_time, 2026-01-01",
        "after_publication, 0",
        "after_publication, 4711",
        "until_publication, x"
    })
    void rejectsInvalidFilter(String filter, String value) {
        long subscription = bob.subscribe(TOPIC);
        Object sent = value.matches("-?\\d+") ? (Object) Long.valueOf(value) : value;

        bob.call(GET, query(subscription, filter, sent));

        Message.Error error = bob.next(Message.Error.class);
        assertThat(error.error()).isEqualTo(WampError.INVALID_ARGUMENT);
        assertThat((String) error.payload().args().get(0)).startsWith("argument '" + filter + "'");
    }

    /** Runs the example in {@code docs/reference/event-history.md}. */
    @Test
    void recordsEventsWithDocumentedExample() throws IOException {
        String page =
                Files.readString(Path.of("../../../distribution/docs/reference/event-history.md"));
        String realm = page.substring(page.indexOf("```json") + 7, page.indexOf("```\n\n|"));
        kit.realms(realm);
        TestClient client = kit.connect();
        client.join("com.example.shop");
        publish(client, "com.example.orders", Dict.EMPTY, "a book");
        publish(client, "com.example.prices", Dict.EMPTY, 12L);

        assertThat(firstArgs(events(client, client.subscribe("com.example.orders"))))
                .containsExactly("a book");
        assertThat(firstArgs(events(client, client.subscribe("com.example.prices"))))
                .containsExactly(12L);
        client.disconnect();
    }

    @Test
    void rejectsSubscriptionThatNoRuleCovers() {
        bob.call(GET, bob.subscribe("com.example.", PREFIX));

        assertThat(bob.next(Message.Error.class).error())
                .hasToString("wamp.error.history_unavailable");
    }

    @Test
    void returnsOneListNewestFirstUnderCrossbarConventions() {
        logs.configure("'conventions': 'crossbar', 'history': [{'uri': '" + TOPIC + "'}]");
        publishAll(12);
        long subscription = bob.subscribe(TOPIC);

        bob.call(GET, subscription, 3L);
        List<?> events = (List<?>) result(bob).payload().args().getFirst();
        bob.call(GET, subscription);

        assertThat(firstArgs(events.stream().map(event -> Dict.copyOf((Map<?, ?>) event)).toList()))
                .containsExactly(12L, 11L, 10L);
        assertThat((List<?>) result(bob).payload().args().getFirst()).hasSize(10);
    }

    @Test
    void rejectsUnknownSubscription() {
        bob.call(GET, 4711L);

        assertThat(bob.next(Message.Error.class).error()).isEqualTo(WampError.NO_SUCH_SUBSCRIPTION);
    }

    @Test
    void audienceIsCheckedAgainstAllRolesOfTheReader() {
        var identity =
                new Identity("ann", "guest", "test", "test", Dict.EMPTY, List.of("guest", "staff"));
        var accepted =
                CompletableFuture.<AuthOutcome>completedStage(new AuthOutcome.Accepted(identity));
        kit.addAuthMethod("ticket", new ScriptedAuth(() -> accepted, signature -> accepted));
        TestClient ann = kit.connect(1, RouterKit.MSGPACK);
        ann.join(RouterKit.REALM, TestClient.ALL_ROLES.with("authmethods", List.of("ticket")));
        enableHistory();

        publish(publisher, TOPIC, Dict.of("exclude_authrole", List.of("staff")), 1L);
        publish(publisher, TOPIC, Dict.of("eligible_authrole", List.of("staff")), 2L);

        assertThat(firstArgs(events(ann, ann.subscribe(TOPIC)))).containsExactly(2L);
    }
}
