package io.patchbay.core.realm;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.access.Authorizer;
import io.patchbay.api.access.Decision;
import io.patchbay.core.RouterKit;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;

/** Tests that the long tasks of one realm do not delay those of another on the same event loop. */
class RealmFairnessTest {
    private static final int REPLAYS = 1_000;
    private static final Dict RETAIN = Dict.of("retain", true);
    private static final Dict REPLAY = Dict.of("get_retained", true).with("match", "wildcard");

    private final RouterKit kit = new RouterKit(2);
    private final TestClient busy = kit.connect();
    private final TestClient quiet = kit.connect();

    @BeforeEach
    void join() {
        String realm = RouterKit.OPEN_REALM.strip().replaceAll("^\\[|]$", "");
        kit.realms(List.of(realm, realm.replace(RouterKit.REALM, "busy")).toString());
        busy.join("busy");
        quiet.join(RouterKit.REALM);
        for (int i = 0; i < 2_000; i++) {
            busy.publish("retained." + i, RETAIN, Payload.of(1L));
        }
    }

    @AfterEach
    void closeAndCheckForLeaks() {
        kit.close();
    }

    @Test
    void revocationDoesNotWaitForReplaysOfAnotherRealm() {
        for (int i = 0; i < 30; i++) {
            quiet.subscribe("news." + i, Dict.of("match", "prefix"));
        }
        queueReplays();

        kit.realm().reauthorize((session, action, uri, match) -> Decision.DENY);

        assertThat(stepsUntil(() -> kit.realm().broker().subscriptionCount() == 0))
                .isLessThan(REPLAYS / 10);
    }

    @Test
    void revocationDoesNotWaitForAllSessionsOfAnotherRealm() {
        for (int i = 0; i < 100; i++) {
            TestClient session = kit.connect();
            session.join("busy");
            session.subscribe("news");
        }
        quiet.subscribe("news");
        var checked = new ArrayList<Uri>();
        Authorizer authorizer =
                (session, action, uri, match) -> {
                    checked.add(session.realm());
                    return Decision.DENY;
                };

        kit.realms().find(Uri.of("busy")).orElseThrow().reauthorize(authorizer);
        kit.realm().reauthorize(authorizer);
        kit.settle();

        assertThat(checked.indexOf(kit.realm().uri())).isBetween(0, 10);
    }

    @Test
    void revocationDoesNotWaitForABatchOfSlowChecks() {
        for (int i = 0; i < 100; i++) {
            busy.subscribe("news." + i);
        }
        quiet.subscribe("news");
        var checked = new ArrayList<Uri>();
        Authorizer slow =
                (session, action, uri, match) -> {
                    checked.add(session.realm());
                    kit.loop(0).spend(Duration.ofMillis(4));
                    return Decision.DENY;
                };

        kit.realms().find(Uri.of("busy")).orElseThrow().reauthorize(slow);
        kit.realm().reauthorize(slow);
        kit.advance(Duration.ofSeconds(1));

        assertThat(checked).hasSize(101);
        assertThat(checked.indexOf(kit.realm().uri())).isBetween(0, 10);
    }

    @Test
    void testamentsWaitForTheTurnOfABusyRealm() {
        quiet.subscribe("farewell");
        TestClient leaving = kit.join();
        leaving.call("wamp.session.add_testament", "farewell", List.of(), Map.of());
        kit.settle();
        LongAdder publications = kit.realm().policy().counters().publications;
        long before = publications.sum();
        kit.state(0)
                .incrementalTasks()
                .runInTurn(kit.realm().uri(), () -> kit.loop(0).spend(Duration.ofSeconds(1)));

        kit.realm().session(leaving.session()).shutDown(WampError.KILLED, Dict.EMPTY);
        kit.loop(0).step();
        assertThat(publications.sum()).isEqualTo(before);
        kit.advance(Duration.ofMinutes(1));

        assertThat(quiet.received(Message.Event.class)).hasSize(1);
        assertThat(publications.sum()).isGreaterThan(before);
    }

    @Test
    void clientThatReconnectsDoesNotOvertakeItsTestament() {
        quiet.subscribe("status");
        TestClient leaving = kit.join();
        leaving.call("wamp.session.add_testament", "status", List.of("offline"), Map.of());
        kit.settle();
        kit.state(0)
                .incrementalTasks()
                .runInTurn(kit.realm().uri(), () -> kit.loop(0).spend(Duration.ofSeconds(1)));
        kit.realm().session(leaving.session()).shutDown(WampError.KILLED, Dict.EMPTY);
        kit.loop(0).step();

        TestClient returned = kit.connect(1, RouterKit.JSON);
        returned.send(new Message.Hello(kit.realm().uri(), TestClient.ALL_ROLES));
        returned.send(new Message.Publish(1, RETAIN, Uri.of("status"), Payload.of("online")));
        while (kit.loop(1).step()) {
            // The loop of the testament does not run yet.
        }
        kit.advance(Duration.ofMinutes(1));

        assertThat(quiet.received(Message.Event.class))
                .extracting(event -> event.payload().args().getFirst())
                .containsExactly("offline", "online");
    }

    @Test
    void queuesOneTaskForAnyNumberOfChanges() {
        quiet.subscribe("news");
        RealmSession member = kit.realm().realmSession(quiet.session());
        kit.loop(0)
                .execute(
                        () -> {
                            for (int i = 0; i < 1_000; i++) {
                                ReauthorizationTask.request(member, true);
                            }
                        });
        kit.loop(0).step();

        assertThat(
                        stepsUntil(
                                () ->
                                        !member.session()
                                                .loopState()
                                                .incrementalTasks()
                                                .hasTasks(kit.realm().uri())))
                .isBetween(1, 10);
    }

    @Test
    void replayDoesNotWaitForReplaysOfAnotherRealm() {
        quiet.publish("news.today", RETAIN.with("exclude_me", false), Payload.of(1L));
        queueReplays();

        quiet.send(new Message.Subscribe(quiet.nextRequest(), REPLAY, Uri.of("news.")));

        BooleanSupplier hasEvent =
                () -> {
                    byte[] sent = quiet.connection().pollSent();
                    return sent != null && quiet.decode(sent) instanceof Message.Event;
                };
        assertThat(stepsUntil(hasEvent)).isLessThan(REPLAYS / 10);
    }

    /** Each replay visits all retained topics, because its pattern starts with a wildcard. */
    private void queueReplays() {
        kit.settle();
        for (int i = 0; i < REPLAYS; i++) {
            busy.send(new Message.Subscribe(busy.nextRequest(), REPLAY, Uri.of(".none" + i)));
        }
        Realm realm = kit.realms().find(Uri.of("busy")).orElseThrow();
        stepsUntil(() -> realm.broker().subscriptionCount() == REPLAYS);
    }

    private int stepsUntil(BooleanSupplier condition) {
        int steps = 0;
        for (; !condition.getAsBoolean(); steps++) {
            assertThat(kit.loop(0).step()).isTrue();
        }
        return steps;
    }
}
