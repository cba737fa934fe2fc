package io.patchbay.core.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.patchbay.api.serializer.Serializer;
import io.patchbay.core.RouterKit;
import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.Store;
import io.patchbay.testkit.TestClient;
import io.patchbay.testsupport.MemoryStore;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.Test;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;

/** Tests durable event history. */
class EventHistoryStoreTest {
    private static final String TOPIC = "com.example.log";
    private static final String RULE = "{\"uri\": \"com.example.log\", \"is_durable\": true%s}";

    private final MemoryStore store = new MemoryStore();

    private static void setHistoryRules(RouterKit kit, String rules) {
        kit.realms(
                RouterKit.OPEN_REALM.replace(
                        "\"authmethods\"", "\"history\": [" + rules + "], \"authmethods\""));
    }

    private RouterKit start(String extraFields) {
        var kit = new RouterKit();
        setHistoryRules(kit, RULE.formatted(extraFields));
        kit.store(store);
        return kit;
    }

    /** Simulates a shutdown that leaves the store intact. */
    private static void stop(RouterKit kit) {
        kit.store(new MemoryStore());
        setHistoryRules(kit, "");
        kit.close();
    }

    private static void publish(RouterKit kit, Serializer serializer, Dict options, Object text) {
        TestClient client = kit.join(0, serializer);
        client.publish(TOPIC, options.with("acknowledge", true), Payload.of(text));
        client.next(Message.Published.class);
    }

    private static List<Dict> events(TestClient client) {
        client.call("wamp.subscription.get_events", client.subscribe(TOPIC));
        return client.next(Message.Result.class).payload().args().stream()
                .map(event -> Dict.copyOf((Map<?, ?>) event))
                .toList();
    }

    private int recordCount() {
        return store.map("local.history").size();
    }

    @Test
    void restoresEventsAfterRestart() {
        RouterKit before = start("");
        publish(before, RouterKit.JSON, Dict.of("x_more", 1L), "json");
        publish(before, RouterKit.MSGPACK, Dict.EMPTY, "msgpack");
        publish(
                before,
                RouterKit.JSON,
                Dict.of("exclude_authrole", List.of("guest")),
                "not guests");
        List<Dict> original = events(before.join());
        stop(before);

        RouterKit after = start("");

        assertThat(original).hasSize(3);
        assertThat(events(after.join()).toString()).isEqualTo(original.toString());
        assertThat(events(after.joinAs(0, "bob", "guest"))).hasSize(2);
        publish(after, RouterKit.JSON, Dict.EMPTY, "new");
        assertThat(events(after.join())).hasSize(4);
        stop(after);
    }

    @Test
    void discardsEventsOfRealmThatWasReplacedWhileNodeWasStopped() {
        RouterKit before = start("");
        publish(before, RouterKit.JSON, Dict.EMPTY, "old tenant");
        stop(before);

        var after = new RouterKit();
        setHistoryRules(after, "");
        after.realms("[]");
        setHistoryRules(after, RULE.formatted(""));
        after.store(store);

        assertThat(events(after.join())).isEmpty();
        assertThat(recordCount()).isZero();
        publish(after, RouterKit.JSON, Dict.EMPTY, "new tenant");
        after.store(store);
        assertThat(recordCount()).isOne();
        stop(after);
    }

    @Test
    void deletesEvictedEventsFromStore() {
        RouterKit before = start(", \"events_max\": 3");
        for (long i = 1; i <= 5; i++) {
            publish(before, RouterKit.MSGPACK, Dict.EMPTY, i);
        }
        assertThat(recordCount()).isEqualTo(3);
        stop(before);

        RouterKit after = start(", \"events_max\": 2");

        assertThat(recordCount()).isEqualTo(2);
        assertThat(events(after.join()))
                .extracting(event -> event.get("args").toString())
                .containsExactly("[4]", "[5]");
        setHistoryRules(after, "");
        assertThat(recordCount()).isZero();
        after.close();
    }

    @Test
    void deletesEvictedEventsAfterStoreRecovers() {
        RouterKit kit = start(", \"events_max\": 3");
        TestClient client = kit.join();
        for (long i = 1; i <= 3; i++) {
            publish(kit, RouterKit.JSON, Dict.EMPTY, i);
        }

        store.setDiskFull(true);
        for (long i = 4; i <= 9; i++) {
            client.publish(TOPIC, Dict.of("acknowledge", true), Payload.of(i));
            assertThat(client.next(Message.Error.class).error()).isEqualTo(WampError.UNAVAILABLE);
        }
        assertThat(recordCount()).isEqualTo(3);
        store.setDiskFull(false);

        await().until(() -> recordCount() == 0);
        stop(kit);
    }

    @Test
    void deletesRecordsWhenRuleIsNoLongerDurable() {
        RouterKit kit = start("");
        publish(kit, RouterKit.JSON, Dict.EMPTY, "event");

        setHistoryRules(kit, "{\"uri\": \"com.example.log\"}");

        assertThat(recordCount()).isZero();
        assertThat(events(kit.join())).hasSize(1);
        stop(kit);
    }

    @Test
    void failsAcknowledgementWithoutStore() {
        var kit = new RouterKit();
        setHistoryRules(kit, RULE.formatted(""));
        TestClient client = kit.join();

        client.publish(TOPIC, Dict.of("acknowledge", true), Payload.EMPTY);

        assertThat(client.next(Message.Error.class).error()).isEqualTo(WampError.UNAVAILABLE);
        setHistoryRules(kit, "");
        kit.close();
    }

    @Test
    void rejectsEventThatExceedsMemoryBudgetWithoutEvictingOthers() {
        RouterKit kit = start("");
        kit.memory().setLimit(6 << 20); // leaves 1 MiB for the rule
        publish(kit, RouterKit.JSON, Dict.EMPTY, "small");
        TestClient client = kit.join();

        client.publish(TOPIC, Dict.of("acknowledge", true), Payload.of("x".repeat(600_000)));

        assertThat(recordCount()).isOne();
        assertThat(client.next(Message.Error.class).error()).isEqualTo(WampError.UNAVAILABLE);
        assertThat(events(client)).hasSize(1);
        stop(kit);
    }

    @Test
    void keepsPublisherConnectedWhenStoreRejectsRecord() {
        RouterKit kit = start("");
        InvocationHandler rejectingCommits =
                (proxy, method, args) -> {
                    if (method.getName().equals("commit")) {
                        throw new IllegalArgumentException("the value is too large");
                    }
                    return method.invoke(store, args);
                };
        kit.store(
                (Store)
                        Proxy.newProxyInstance(
                                Store.class.getClassLoader(),
                                new Class<?>[] {Store.class},
                                rejectingCommits));
        TestClient client = kit.join();

        client.publish(TOPIC, Dict.of("acknowledge", true), Payload.of("large"));

        assertThat(client.next(Message.Error.class).error()).isEqualTo(WampError.UNAVAILABLE);
        assertThat(client.subscribe(TOPIC)).isPositive();
        stop(kit);
    }

    @Test
    void skipsCorruptRecord() {
        RouterKit before = start("");
        publish(before, RouterKit.MSGPACK, Dict.EMPTY, "whole");
        stop(before);
        store.commit(
                List.of(
                        Change.put(
                                "local.history",
                                "realm1 00000000000000010000000000000001",
                                new byte[] {4, 'j', 's', 'o', 'n', '['})));

        RouterKit after = start("");

        assertThat(events(after.join())).hasSize(1);
        stop(after);
    }

    /** The replaced callee's event loop may be using its codecs concurrently. */
    @Test
    void encodesForcedUnregisterEventWithInitiatorsCodecs() {
        var kit = new RouterKit(2);
        setHistoryRules(
                kit, "{\"uri\": \"wamp.registration.on_unregister\", \"is_durable\": true}");
        kit.store(store);
        kit.join(1).register("com.example.procedure");

        kit.join(0).register("com.example.procedure", Dict.of("force_reregister", true));

        assertThat(recordCount()).isOne();
        assertThat(kit.state(0).codecs().of(RouterKit.JSON).headLength()).isPositive();
        assertThat(kit.state(1).codecs().of(RouterKit.JSON).headLength()).isZero();
        stop(kit);
    }
}
