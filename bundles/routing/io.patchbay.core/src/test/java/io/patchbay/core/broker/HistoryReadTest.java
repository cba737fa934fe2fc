package io.patchbay.core.broker;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.auth.AuthOutcome;
import io.patchbay.api.serializer.Serializer;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.WampException;
import io.patchbay.core.RouterKit;
import io.patchbay.core.ScriptedAuth;
import io.patchbay.spi.history.EventLogs;
import io.patchbay.spi.history.HistoryCall;
import io.patchbay.spi.history.LogId;
import io.patchbay.testkit.DiagnosticNotation;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.format.ValueReader;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.lang.ref.WeakReference;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Tests {@code wamp.history.*} with the real event logs. */
class HistoryReadTest {
    private static final Uri GAP = Uri.of("wamp.error.history_gap");
    private static final String READ = "wamp.history.read";
    private static final String TOPIC = "com.example.orders";
    private static final String ON_JOIN = "wamp.session.on_join";
    private static final String RULE = "'history': [{'uri': 'com.example.', 'match': 'prefix'}]";

    private final RouterKit kit = new RouterKit(2);
    private final TestClient publisher = kit.joinAs(0, "publisher", "staff");
    private final TestClient alice = kit.joinAs(1, "alice", "staff");
    private EventLogFixture logs;

    private record Page(List<Object> values, String position, boolean hasMore, String earlier) {}

    @BeforeEach
    void startEventLogs(@TempDir Path directory) {
        logs = new EventLogFixture(kit, directory);
        logs.configure(RULE);
    }

    @AfterEach
    void closeAndCheckForLeaks() {
        logs.close();
        kit.close();
    }

    private void publish(Object... values) {
        for (Object value : values) {
            publish(TOPIC, Dict.EMPTY, value);
        }
    }

    private void publish(String topic, Dict options, Object value) {
        publisher.publish(topic, options.with("acknowledge", true), Payload.of(value));
        publisher.next(Message.Published.class);
    }

    private static long call(TestClient client, String topic, Object... keywords) {
        var kwargs = new HashMap<String, Object>();
        for (int i = 0; i < keywords.length; i += 2) {
            kwargs.put((String) keywords[i], keywords[i + 1]);
        }
        return client.call(READ, Payload.of(List.of(topic), kwargs));
    }

    private static Page page(TestClient client) {
        Dict page =
                Dict.copyOf(
                        (Map<?, ?>) client.next(Message.Result.class).payload().args().getFirst());
        List<Object> values =
                ((List<?>) page.get("events"))
                        .stream()
                                .<Object>map(
                                        event ->
                                                ((List<?>) ((Map<?, ?>) event).get("args"))
                                                        .getFirst())
                                .toList();
        return new Page(
                values, page.string("position"), page.bool("more", true), page.string("earlier"));
    }

    private static Page read(TestClient client, Object... keywords) {
        call(client, TOPIC, keywords);
        return page(client);
    }

    private static Message.Error error(TestClient client, Object... keywords) {
        call(client, TOPIC, keywords);
        return client.next(Message.Error.class);
    }

    private CompletableFuture<Payload> readInProcess() {
        var arguments = Payload.of(List.of(TOPIC), Map.of("start", "earliest"));
        try (LocalSession session = kit.local("staff")) {
            var result = session.call(Uri.of(READ), Dict.EMPTY, arguments).toCompletableFuture();
            await().until(
                            () -> {
                                kit.settle();
                                return result.isDone();
                            });
            return result;
        }
    }

    private void setMemoryLimit(long bytes) {
        kit.nodes().forEach(node -> node.memory().setLimit(bytes));
    }

    @Test
    void needsMemoryForDecodedEventOnlyIfCallerIsInProcess() {
        publish(Collections.nCopies(5000, Map.of()));

        setMemoryLimit(1 << 20);
        assertThat(read(alice, "start", "earliest").values).hasSize(1);
        assertThat(((WampException) readInProcess().exceptionNow()).error())
                .isEqualTo(WampError.UNAVAILABLE);

        setMemoryLimit(2 << 20);
        assertThat(readInProcess()).isCompleted();
        assertThat(readInProcess()).isCompleted();
    }

    @Test
    void refusesAReadWithoutAGapIfTheEncodedEventFindsNoMemory() {
        TestClient sender = kit.join(0, RouterKit.MSGPACK);
        // In JSON, each of these characters takes six bytes.
        Payload payload = Payload.of("\1".repeat(200_000));
        sender.publish(TOPIC, Dict.of("acknowledge", true), payload);
        sender.next(Message.Published.class);
        TestClient reader = kit.join(1, RouterKit.JSON);

        setMemoryLimit(1 << 20);
        assertThat(error(reader, "start", "earliest").error()).isEqualTo(WampError.UNAVAILABLE);

        setMemoryLimit(8 << 20);
        for (int i = 0; i < 8; i++) {
            assertThat(read(reader, "start", "earliest").values).isEqualTo(payload.args());
        }
    }

    @Test
    void replaysSameValuesAsLiveEventsForEveryPairOfSerializers() {
        List<Object> values =
                Arrays.asList(
                        new byte[] {0, -1, 2},
                        Long.MIN_VALUE,
                        BigInteger.TWO.pow(64).subtract(BigInteger.ONE),
                        BigInteger.TEN.pow(30),
                        0.1,
                        1.0,
                        -1e300,
                        Double.NaN,
                        "ä\"€",
                        null,
                        Map.of("list", List.of(true)));
        List<Payload> payloads =
                List.of(
                        Payload.EMPTY,
                        Payload.of(values, Map.of()),
                        Payload.of(List.of(), Map.of("k", values)));
        List<TestClient> readers = kit.serializers().stream().map(it -> kit.join(1, it)).toList();
        readers.forEach(reader -> reader.subscribe(TOPIC));
        for (Serializer serializer : kit.serializers()) {
            TestClient sender = kit.join(0, serializer);
            for (Payload payload : payloads) {
                sender.publish(TOPIC, Dict.of("acknowledge", true), payload);
                sender.next(Message.Published.class);
            }
        }
        Payload decoded = readInProcess().join();

        for (TestClient reader : readers) {
            List<String> live =
                    reader.received(Message.Event.class).stream()
                            .map(Message.Event::payload)
                            .map(it -> DiagnosticNotation.of(List.of(it.args(), it.kwargs())))
                            .toList();
            call(reader, TOPIC, "start", "earliest");
            Payload page = reader.next(Message.Result.class).payload();

            assertThat(eventsOf(page))
                    .hasSize(readers.size() * payloads.size())
                    .map(it -> DiagnosticNotation.of(List.of(it.get("args"), it.get("kwargs"))))
                    .isEqualTo(live);
            assertThat(withoutPayloads(page)).isEqualTo(withoutPayloads(decoded));
        }
    }

    private static List<Dict> eventsOf(Payload page) {
        var events = (List<?>) ((Map<?, ?>) page.args().getFirst()).get("events");
        return events.stream().map(event -> Dict.copyOf((Map<?, ?>) event)).toList();
    }

    private static Dict withoutPayloads(Payload page) {
        return Dict.copyOf((Map<?, ?>) page.args().getFirst())
                .with(
                        "events",
                        eventsOf(page).stream()
                                .map(it -> it.without("args").without("kwargs").asMap())
                                .toList());
    }

    @Test
    void replaysMissedEventsAndThenWaitsForLiveOnes() {
        publish(0L);
        Page first = read(alice, "after", null);
        publish(1L, 2L, 3L);
        publish("com.example.other", Dict.EMPTY, 4L);

        Page second = read(kit.join(), "after", first.position, "limit", 2L);
        Page third = read(alice, "after", second.position);
        call(alice, TOPIC, "after", third.position);
        assertThat(alice.received()).isEmpty();
        publish(5L);

        assertThat(first.values).isEmpty();
        assertThat(second.values).containsExactly(1L, 2L);
        assertThat(second.hasMore).isTrue();
        assertThat(third.values).containsExactly(3L);
        assertThat(third.hasMore).isFalse();
        assertThat(page(alice).values).containsExactly(5L);
    }

    @Test
    void startsWithLastEventsAndContinuesInBothDirections() {
        for (long value = 1; value <= 5; value++) {
            publish(value);
            publish("com.example.other", Dict.EMPTY, -value);
        }
        publish(TOPIC, Dict.of("eligible_authid", List.of("bob")), "private");

        Page last = read(alice, "last", 2L, "after", null);
        publish(6L);
        Page middle = read(alice, "last", 2L, "before", last.earlier);
        Page first = read(alice, "last", 2L, "before", middle.earlier);

        assertThat(last.values).containsExactly(4L, 5L);
        assertThat(middle.values).containsExactly(2L, 3L);
        assertThat(first.values).containsExactly(1L);
        assertThat(read(alice, "before", first.earlier).earlier).isNull();
        assertThat(read(alice, "after", middle.earlier, "limit", 1L).values).containsExactly(2L);
        assertThat(read(alice, "last", 2L, "after", last.position).values).containsExactly(6L);
        call(alice, "com.example.", "match", "prefix", "last", 3L);
        assertThat(page(alice).values).containsExactly(5L, -5L, 6L);
    }

    @Test
    void pagesBackwardsThroughSeveralSegments() {
        logs.configure(
                "'history': [{'uri': 'com.example.', 'match': 'prefix', 'bytes_max': 1000000}]");
        var expected = new ArrayList<Object>();
        for (long value = 0; value < 40; value++) {
            publish(value);
            expected.add(value);
            publish("com.example.other", Dict.EMPTY, "x".repeat(10_000));
        }

        Page page = read(alice, "last", 7L);
        var values = new ArrayList<>(page.values);
        while (page.earlier != null) {
            page = read(alice, "last", 7L, "before", page.earlier);
            values.addAll(0, page.values);
        }

        assertThat(values).isEqualTo(expected);
    }

    @Test
    void rejectsUnknownAndConflictingKeywords() {
        String position = read(alice).position;
        for (Object[] keywords :
                new Object[][] {
                    {"reverse", true},
                    {"last", 0L},
                    {"last", 1L, "start", "earliest"},
                    {"last", 1L, "name", "billing"},
                    {"before", position, "after", position}
                }) {
            Message.Error error = error(alice, keywords);

            assertThat(error.error()).isEqualTo(WampError.INVALID_ARGUMENT);
            assertThat(error.payload().args().toString()).contains((String) keywords[0]);
        }
    }

    @Test
    void endsWaitAtTimeoutOrCancellationOrDisconnect() {
        String position = read(alice).position;
        call(alice, TOPIC, "after", position, "wait", 1000L);
        kit.advance(Duration.ofSeconds(1));
        assertThat(page(alice).values).isEmpty();

        alice.cancel(call(alice, TOPIC, "after", position), "kill");
        assertThat(alice.next(Message.Error.class).error()).isEqualTo(WampError.CANCELED);
        publish(1L);
        assertThat(alice.received()).isEmpty();

        call(alice, TOPIC, "after", read(alice).position);
        alice.disconnect(); // closing the fixture finds any memory or timer that remains
    }

    @Test
    void reportsGapWithPositionsToContinueFrom() {
        logs.configure("'history': [{'uri': 'com.example.orders', 'events_max': 2}]");
        String position = read(alice).position;
        publish(1L, 2L, 3L);

        Message.Error gap = error(alice, "after", position);
        publish(4L);

        assertThat(gap.error()).isEqualTo(GAP);
        assertThat(read(alice, "after", gap.payload().kwargs().get("position")).values)
                .containsExactly(4L);
        Object oldest = error(alice, "after", position).payload().kwargs().get("oldest");
        assertThat(read(alice, "after", oldest).values).containsExactly(3L, 4L);
        assertThat(read(alice, "start", "earliest").values).containsExactly(3L, 4L);
    }

    @Test
    void keepsPositionValidWhenAnotherRuleTakesPrecedence() {
        String position = read(alice).position;
        publish(1L);
        logs.configure(RULE.replace("[", "[{'uri': 'com.example.orders'}, "));
        publish(2L);

        assertThat(read(alice, "after", position).values).containsExactly(1L, 2L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void reportsGapAfterRuleWasRemovedAndAddedAgain(boolean isStopped) {
        String position = read(alice).position;
        if (isStopped) {
            logs.stop();
        }
        logs.configure("'history': []");
        publish(1L);
        kit.advance(Duration.ofMillis(1));
        logs.configure(RULE);
        if (isStopped) {
            logs.start();
        }

        assertThat(error(alice, "after", position).error()).isEqualTo(GAP);
    }

    @Test
    void appliesNewRuleBeforeItsLogOpens() {
        EventLogs service = kit.eventLogs().service();
        Broker broker = kit.realm().broker();
        var isApplied = new ArrayList<Boolean>();
        InvocationHandler checksRule =
                (proxy, method, args) -> {
                    if (method.getName().equals("open") && args[0] instanceof LogId log) {
                        isApplied.add(
                                broker.history().logs().contains(log)
                                        && broker.registry().find(log.match(), log.uri()) != null);
                    }
                    return method.invoke(service, args);
                };
        kit.eventLogs()
                .bind(
                        (EventLogs)
                                Proxy.newProxyInstance(
                                        getClass().getClassLoader(),
                                        new Class<?>[] {EventLogs.class},
                                        checksRule));
        isApplied.clear();

        logs.configure("'history': [{'uri': 'wamp.session.on_join'}]");
        kit.eventLogs().bind(service);

        assertThat(isApplied).containsExactly(true);
    }

    @Test
    void holdsPublicationsWhileLogsRestart() {
        String position = read(alice).position;
        logs.stop();
        publisher.publish(TOPIC, 1L);
        assertThat(error(alice, "after", position).error()).isEqualTo(WampError.UNAVAILABLE);
        logs.start();

        assertThat(read(alice, "after", position).values).containsExactly(1L);
    }

    @Test
    void failsEveryCallRetryablyWhileLogsAreStopped() {
        long subscription = alice.subscribe(TOPIC);
        call(alice, TOPIC, "after", read(alice).position);
        assertThat(alice.received()).isEmpty();
        var stopped =
                kit.nodes().stream()
                        .map(node -> new WeakReference<>(node.eventLogs().service()))
                        .toList();
        logs.stop();

        assertThat(alice.next(Message.Error.class).error()).isEqualTo(WampError.UNAVAILABLE);
        assertEveryProcedureIsUnavailable(subscription);
        call(alice, "org.example.unrecorded");
        assertThat(alice.next(Message.Error.class).error())
                .hasToString("wamp.error.history_unavailable");

        kit.advance(Duration.ofSeconds(6)); // ends the timers of the logs
        await().untilAsserted(
                        () -> {
                            System.gc();
                            assertThat(stopped).allMatch(service -> service.refersTo(null));
                        });
    }

    @Test
    void failsEveryCallRetryablyIfReplacedBundleCannotLoadClass() {
        InvocationHandler stale =
                (proxy, method, args) -> {
                    if (args[0] instanceof HistoryCall call) {
                        call.await(
                                0,
                                CompletableFuture::allOf,
                                done -> {
                                    throw new NoClassDefFoundError("expected by the test");
                                });
                    }
                    return null;
                };
        var service =
                (EventLogs)
                        Proxy.newProxyInstance(
                                getClass().getClassLoader(),
                                new Class<?>[] {EventLogs.class},
                                stale);
        kit.nodes().forEach(node -> node.eventLogs().bind(service));

        assertEveryProcedureIsUnavailable(alice.subscribe(TOPIC));
        assertThat(
                        kit.nodes().stream()
                                .mapToLong(node -> node.counters().internalErrors.sumThenReset())
                                .sum())
                .isEqualTo(3);
    }

    private void assertEveryProcedureIsUnavailable(long subscription) {
        call(alice, TOPIC);
        alice.call("wamp.history.unsubscribe", "billing");
        alice.call("wamp.subscription.get_events", subscription);
        for (int i = 0; i < 3; i++) {
            assertThat(alice.next(Message.Error.class).error()).isEqualTo(WampError.UNAVAILABLE);
        }
    }

    @Test
    void recordsMetaEventsWhileLogsRestart() {
        logs.configure("'history': [{'uri': 'wamp.session.on_join'}]");
        call(alice, ON_JOIN);
        String position = page(alice).position;
        logs.stop();
        kit.join();
        logs.start();

        call(alice, ON_JOIN, "after", position);
        assertThat(page(alice).values).hasSize(1);
    }

    @Test
    void reportsGapForMetaEventThatLogRefuses() {
        logs.configure("'history': [{'uri': 'wamp.session.on_join'}]");
        call(alice, ON_JOIN);
        String position = page(alice).position;
        Map<EventLogBinding, EventLogs> services = new HashMap<>();
        kit.nodes().forEach(node -> services.put(node.eventLogs(), node.eventLogs().service()));
        services.forEach((binding, service) -> binding.bind(refusingEvents(service)));
        kit.join();
        services.forEach(EventLogBinding::bind);

        call(alice, ON_JOIN, "after", position);
        assertThat(alice.next(Message.Error.class).error()).isEqualTo(GAP);
    }

    private static EventLogs refusingEvents(EventLogs service) {
        InvocationHandler handler =
                (proxy, method, args) ->
                        method.getName().equals("append") ? null : method.invoke(service, args);
        return (EventLogs)
                Proxy.newProxyInstance(
                        EventLogs.class.getClassLoader(),
                        new Class<?>[] {EventLogs.class},
                        handler);
    }

    @Test
    void reportsGapForEventThatIsTooDeepForResult() {
        String position = read(alice).position;
        Object deepest = "x";
        for (int depth = 2; depth < ValueReader.MAX_DEPTH; depth++) {
            deepest = List.of(deepest);
        }
        publish(1L, deepest, 2L);

        for (TestClient reader : List.of(alice, kit.join(0, RouterKit.JSON))) {
            Page before = read(reader, "after", position);
            Message.Error gap = error(reader, "after", before.position);

            assertThat(before.values).containsExactly(1L);
            assertThat(gap.error()).isEqualTo(GAP);
            assertThat(read(reader, "after", gap.payload().kwargs().get("oldest")).values)
                    .containsExactly(2L);
            reader.call("wamp.subscription.get_events", reader.subscribe(TOPIC));
            assertThat(reader.next(Message.Error.class).error())
                    .isEqualTo(WampError.PAYLOAD_SIZE_EXCEEDED);
        }
    }

    @Test
    void appliesAudienceOfLiveEvents() {
        TestClient bob = kit.joinAs(0, "bob", "guest");
        String position = read(alice).position;
        publish(TOPIC, Dict.of("eligible_authrole", List.of("staff")), "staff");
        publish(TOPIC, Dict.of("exclude_authid", List.of("alice")), "not alice");
        publish(TOPIC, Dict.of("exclude", List.of(bob.session())), "not bob");
        publish(TOPIC, Dict.of("exclude_me", false), "all");

        assertThat(read(alice, "after", position).values)
                .containsExactly("staff", "not bob", "all");
        assertThat(read(bob, "after", position).values).containsExactly("not alice", "all");
        assertThat(read(publisher, "after", position).values).containsExactly("all");
    }

    @Test
    void appliesRevocationToWaitingRead() {
        String position = read(alice).position;
        call(alice, TOPIC, "after", position);
        kit.realms(
                RouterKit.OPEN_REALM
                        .replace("\"wamp.subscribe\", ", "")
                        .replace("\"authmethods\"", RULE.replace('\'', '"') + ", \"authmethods\""));
        publish(1L);

        assertThat(alice.next(Message.Error.class).error()).isEqualTo(WampError.NOT_AUTHORIZED);
        assertThat(error(alice, "after", position).error()).isEqualTo(WampError.NOT_AUTHORIZED);
    }

    @Test
    void fitsPagesIntoCallersMessageSize() {
        TestClient small = kit.joinWithMaxMessageSize(2048);
        String position = read(small).position;
        publish("a".repeat(1200), "b".repeat(1200), "c".repeat(3000), "d");

        Page first = read(small, "after", position);
        Page second = read(small, "after", first.position);
        Message.Error tooLarge = error(small, "after", second.position);

        assertThat(first.values).containsExactly("a".repeat(1200));
        assertThat(second.values).containsExactly("b".repeat(1200));
        assertThat(tooLarge.error()).isEqualTo(GAP);
        assertThat(read(small, "after", tooLarge.payload().kwargs().get("position")).values)
                .containsExactly("d");
    }

    @ParameterizedTest
    @CsvSource({
        "after, AAAA",
        "after, '%'",
        "before, AAAA",
        "last, all",
        "start, now",
        "wait, soon",
        "limit, all",
        "match, regex",
        "name, a b"
    })
    void rejectsInvalidKeyword(String keyword, String value) {
        Message.Error error = error(alice, keyword, value);

        assertThat(error.error()).isEqualTo(WampError.INVALID_ARGUMENT);
        assertThat((String) error.payload().args().getFirst()).startsWith("argument '" + keyword);
    }

    @Test
    void readsPatternOnlyIfOneRuleCoversIt() {
        publish(1L);
        call(alice, "com.example.", "match", "prefix", "start", "earliest");
        assertThat(page(alice).values).containsExactly(1L);

        call(alice, "com..orders", "match", "wildcard");
        assertThat(alice.next(Message.Error.class).error())
                .hasToString("wamp.error.history_unavailable");
    }

    @Test
    void advancesDurableSubscriptionOnlyByAcknowledgement() {
        read(alice, "name", "billing", "start", "latest");
        publish(1L, 2L);
        Page page = read(alice, "name", "billing", "limit", 1L);
        logs.stop();
        logs.start();

        assertThat(read(kit.joinAs(0, "alice", "staff"), "name", "billing").values)
                .containsExactly(1L, 2L);
        read(alice, "name", "billing", "after", page.position);
        assertThat(
                        read(kit.joinAs(0, "alice", "staff"), "name", "billing", "start", "latest")
                                .values)
                .containsExactly(2L);
    }

    @Test
    void keepsDurableSubscriptionToItsUserAndTopic() {
        read(alice, "name", "billing", "start", "latest");

        assertThat(error(publisher, "name", "billing").error()).isEqualTo(GAP);
        call(alice, "com.example.other", "name", "billing");
        assertThat(alice.next(Message.Error.class).error()).isEqualTo(WampError.INVALID_ARGUMENT);
        publisher.call("wamp.history.unsubscribe", "billing");
        assertThat(publisher.next(Message.Result.class).payload().args()).containsExactly(false);
        alice.call("wamp.history.unsubscribe", "billing");
        assertThat(alice.next(Message.Result.class).payload().args()).containsExactly(true);
        assertThat(error(alice, "name", "billing").error()).isEqualTo(GAP);
    }

    @ParameterizedTest
    @ValueSource(strings = {"user", "realm"})
    void hidesDurableSubscriptionAfterRecreation(String recreated) {
        String withUser = RULE + ", 'users': [{'username': 'joe'}]";
        logs.configure(withUser);
        read(joinAsUser("joe"), "name", "billing", "start", "latest");
        read(joinAsUser("joe"), "name", "billing", "wait", 0L);

        if (recreated.equals("user")) {
            logs.configure(RULE);
        } else {
            kit.realms(RouterKit.OPEN_REALM.replace(RouterKit.REALM, "other"));
        }
        logs.configure(withUser);

        Message.Error gap = error(joinAsUser("joe"), "name", "billing");
        assertThat(gap.payload().args().getFirst()).asString().contains("does not exist");
    }

    @Test
    void hidesStoredEventsForDeletedUserFromUserOfSameName() {
        String realm =
                """
                [{"uri": "realm1", "authmethods": ["ticket"], "users": [%s],
                  "history": [{"uri": "com.example.", "match": "prefix"}],
                  "sources": [{"usernames": "all", "authmethod": "ticket", "cidr": "127.0.0.0/8"}],
                  "grants": [
                    {"roles": "all", "permissions": ["wamp.publish", "wamp.call"], "uri": "*"},
                    {"roles": "all", "permissions": ["wamp.subscribe"], "uri": "com.example.shared."},
                    {"roles": "all", "permissions": ["wamp.subscribe"], "uri": "com.example.user.{authid}."}]}]
                """;
        String withJoe = realm.formatted("{\"username\": \"joe\"}");
        String own = "com.example.user.joe.items";
        String addressed = "com.example.shared.addressed";
        String shared = "com.example.shared.news";
        Dict retain = Dict.of("retain", true);
        kit.realms(withJoe);
        publish(own, retain, "old");
        publish(addressed, retain.with("eligible_authid", List.of("joe")), "old");
        publish(shared, retain, "old");
        List.of(own, addressed, shared).forEach(topic -> assertStoredEvents(topic, "old"));

        kit.realms(realm.formatted(""));
        long published = System.currentTimeMillis();
        await().until(() -> System.currentTimeMillis() > published);
        kit.realms(withJoe);

        assertStoredEvents(own);
        assertStoredEvents(addressed);
        assertStoredEvents(shared, "old");
        logs.useSystemClock();
        publish(own, retain, "new");
        assertStoredEvents(own, "new");
    }

    /** Checks each way in which joe can get the past events of a topic. */
    private void assertStoredEvents(String topic, Object... values) {
        TestClient joe = joinAsUser("joe");
        Dict retained = Dict.of("get_retained", true);
        long subscription = 0;
        for (String match : List.of("prefix", "exact")) {
            subscription = joe.subscribe(topic, retained.with("match", match));
            for (Object value : values) {
                assertThat(joe.next(Message.Event.class).payload().args()).containsExactly(value);
            }
            assertThat(joe.received()).isEmpty();
        }
        call(joe, topic, "start", "earliest");
        assertThat(page(joe).values).containsExactly(values);
        joe.call("wamp.subscription.get_events", subscription);
        assertThat(joe.next(Message.Result.class).payload().args()).hasSameSizeAs(values);
    }

    private TestClient joinAsUser(String username) {
        AuthOutcome outcome = new AuthOutcome.Accepted(Identity.ofUser(username, "ticket"));
        var accepted = CompletableFuture.completedStage(outcome);
        kit.addAuthMethod("ticket", new ScriptedAuth(() -> accepted, signature -> accepted));
        TestClient client = kit.connect();
        client.join(
                RouterKit.REALM,
                TestClient.ALL_ROLES
                        .with("authmethods", List.of("ticket"))
                        .with("authid", username));
        return client;
    }

    @Test
    void expiresOnlyUnusedDurableSubscriptions() {
        read(alice, "name", "unused", "start", "latest");
        read(alice, "name", "used", "start", "latest");
        for (int i = 0; i < 3; i++) {
            kit.advance(EventLogFixture.EXPIRY.dividedBy(2));
            read(alice, "name", "used", "wait", 0L);
        }

        assertThat(error(alice, "name", "unused").error()).isEqualTo(GAP);
    }

    @Test
    void countsDurableSubscriptionsAgainstQuotas() {
        logs.configure(
                RULE
                        + ", 'quotas': {'durable_subscriptions_max': 2, 'user_durable_subscriptions_max': 1}");
        String position = read(alice, "name", "a", "start", "latest").position;
        Message.Error ofUser = error(alice, "name", "b", "after", position);
        read(publisher, "name", "a", "start", "latest");
        Message.Error ofRealm =
                error(kit.joinAs(0, "bob", "guest"), "name", "a", "start", "latest");

        assertThat(ofUser.error()).isEqualTo(WampException.QUOTA_EXCEEDED);
        assertThat(ofUser.payload().args())
                .containsExactly("realm quota exceeded: user_durable_subscriptions_max is 1");
        assertThat(ofRealm.payload().args())
                .containsExactly("realm quota exceeded: durable_subscriptions_max is 2");
        assertThat(kit.nodes())
                .flatExtracting(HistoryReadTest::exceededQuotas)
                .containsExactlyInAnyOrder(
                        Map.entry("durable_subscriptions_max", Map.of("refused", 1L)),
                        Map.entry("user_durable_subscriptions_max", Map.of("refused", 1L)));
    }

    private static List<Object> exceededQuotas(RouterKit node) {
        return List.copyOf(((Map<?, ?>) node.realm().quotas().report().get("exceeded")).entrySet());
    }

    @Test
    void failsReadWhoseAcknowledgementIsNotStored() {
        read(alice, "name", "billing", "start", "latest");
        publish(1L);
        String position = read(alice, "name", "billing").position;
        logs.store().setDiskFull(true);

        assertThat(error(alice, "name", "billing", "after", position).error())
                .isEqualTo(WampError.UNAVAILABLE);
    }

    @Test
    void chargesAQueuedEventOncePerMatchingRule() {
        logs.configure(RULE.replace("]", ", {'uri': '" + TOPIC + "'}]"));
        kit.nodes().forEach(node -> node.memory().setLimit(6 << 20));
        String value = "x".repeat(600_000);
        publish("com.example.other", Dict.EMPTY, value);

        publisher.publish(TOPIC, Dict.of("acknowledge", true), Payload.of(value));

        assertThat(publisher.next(Message.Error.class).error()).isEqualTo(WampError.UNAVAILABLE);
    }
}
