package io.patchbay.core.realm;

import static io.patchbay.support.concurrent.IncrementalTaskQueue.BATCH_SIZE;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.access.Decision;
import io.patchbay.core.RouterKit;
import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.MemoryBudget;
import io.patchbay.support.memory.MemoryBudget.Use;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Tests that operations on all sessions of a realm leave the event loops time for I/O. */
@Tag("slow")
class LargeRealmTest {
    private static final int SESSIONS = BATCH_SIZE + 10;

    private final RouterKit kit = new RouterKit(2);

    @AfterEach
    void closeAndCheckForLeaks() {
        kit.close();
    }

    static Stream<Named<Consumer<RouterKit>>> operations() {
        Uri realm = Uri.of(RouterKit.REALM);
        String withoutGrant = RouterKit.OPEN_REALM.replace("\"wamp.subscribe\", ", "");
        return Stream.of(
                Named.of("revoked grant", kit -> kit.realms(withoutGrant)),
                Named.of(
                        "new authorizer",
                        kit ->
                                kit.realm()
                                        .reauthorize(
                                                (session, action, uri, match) -> Decision.DENY)),
                Named.of("deleted realm", kit -> kit.realms().removed(kit.realm().security())),
                Named.of(
                        "isolation",
                        kit -> kit.realm().killAllSessions(WampError.UNAVAILABLE, Dict.EMPTY)),
                Named.of(
                        "revoked accounts",
                        kit ->
                                kit.realms()
                                        .terminate(realm, session -> true, WampError.KILLED, "")));
    }

    @ParameterizedTest
    @MethodSource("operations")
    void reachesAllSessionsInBatches(Consumer<RouterKit> operation) {
        Realm realm = kit.realm();
        join().forEach(client -> client.subscribe("news." + client.session()));

        operation.accept(kit);

        kit.settle();
        assertThat(realm.broker().subscriptionCount())
                .isBetween(SESSIONS - BATCH_SIZE, SESSIONS - 1);

        kit.advance(Duration.ZERO);
        assertThat(realm.broker().subscriptionCount()).isZero();
    }

    @Test
    void listsAllSubscribersAndCallees() {
        List<TestClient> clients = join();
        long subscription = 0;
        long registration = 0;
        for (TestClient client : clients) {
            subscription = client.subscribe("news");
            registration = client.register("work", Dict.of("invoke", "roundrobin"));
        }
        List<Long> ids = clients.stream().map(TestClient::session).toList();
        TestClient caller = kit.join();

        caller.call("wamp.subscription.list_subscribers", subscription);
        assertThat(listed(caller)).containsExactlyInAnyOrderElementsOf(ids);
        caller.call("wamp.registration.list_callees", registration);
        assertThat(listed(caller)).containsExactlyElementsOf(ids);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "wamp.session.list",
                "wamp.subscription.list",
                "wamp.subscription.list_subscribers"
            })
    void chargesListingsWhileTheyAreCollected(String procedure) {
        List<TestClient> clients = join();
        clients.forEach(client -> client.subscribe("news." + client.session()));
        long subscription =
                clients.stream().mapToLong(c -> c.subscribe("news")).max().orElseThrow();
        Object[] arguments =
                procedure.endsWith("subscribers") ? new Object[] {subscription} : new Object[0];
        MemoryBudget realm = kit.realm().policy().memory();
        kit.advance(Duration.ofSeconds(1));
        long idle = realm.used();
        MemoryAccount filler = realm.openUnsheddable("test");
        filler.reserve(realm.available(Use.TRAFFIC) - 200_000);

        clients.forEach(client -> client.call(procedure, arguments));
        List<Message> responses = clients.stream().map(c -> c.next(Message.class)).toList();

        assertThat(responses).hasAtLeastOneElementOfType(Message.Error.class);
        clients.getFirst().call(procedure, arguments);
        clients.getFirst().next(Message.Result.class);
        filler.close();
        kit.advance(Duration.ofSeconds(1));
        assertThat(realm.used()).isEqualTo(idle);
    }

    private List<TestClient> join() {
        return IntStream.range(0, SESSIONS).mapToObj(i -> kit.join(i % 2)).toList();
    }

    private static List<Object> listed(TestClient caller) {
        return List.copyOf((List<?>) caller.next(Message.Result.class).payload().args().getFirst());
    }
}
