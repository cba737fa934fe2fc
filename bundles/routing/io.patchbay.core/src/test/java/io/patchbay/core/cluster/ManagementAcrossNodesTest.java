package io.patchbay.core.cluster;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.NodeResults;
import io.patchbay.api.session.LocalSession;
import io.patchbay.api.session.WampException;
import io.patchbay.core.RouterKit;
import io.patchbay.core.meta.RoomProcedures;
import io.patchbay.core.meta.RoutingProcedures;
import io.patchbay.core.realm.Realm;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Tests management procedures on three nodes, each with one callee and subscriber. */
class ManagementAcrossNodesTest {
    private static final String PROCEDURE = "com.example.procedure";
    private static final String TOPIC = "com.example.topic";

    private final InMemoryCluster nodes = new InMemoryCluster(3);
    private final List<TestClient> clients = IntStream.range(0, 3).mapToObj(nodes::client).toList();
    private final Object registration =
            clients.stream()
                    .map(client -> client.register(PROCEDURE, Dict.of("invoke", "roundrobin")))
                    .toList()
                    .get(0);
    private final Object subscription =
            clients.stream().map(client -> client.subscribe(TOPIC)).toList().get(0);
    private final LocalSession operator = nodes.get(0).local("operator");

    @AfterEach
    void closeAndCheckForLeaks() {
        nodes.close();
    }

    private CompletableFuture<Payload> callAsync(String name, Map<String, Object> arguments) {
        return callAsync(name, arguments, Map.of());
    }

    private CompletableFuture<Payload> callAsync(
            String name, Map<String, Object> arguments, Map<String, Object> keywords) {
        nodes.settle();
        ManagementProcedure procedure = procedure(0, name);
        var call = new ManagementCall(operator, Uri.of(RouterKit.REALM), arguments, keywords);
        var results = new NodeResults("n1", new TreeMap<>(), new TreeMap<>());
        for (int i = 0; i < clients.size(); i++) {
            try {
                List<Object> args =
                        procedure(i, name)
                                .handler()
                                .handle(call)
                                .toCompletableFuture()
                                .join()
                                .args();
                results.values().put("n" + (i + 1), args.isEmpty() ? Map.of() : args.getFirst());
            } catch (WampException e) {
                results.failures().put("n" + (i + 1), e);
            }
        }
        return results.values().isEmpty()
                ? CompletableFuture.failedFuture(results.failures().get("n1"))
                : CompletableFuture.completedFuture(
                        Payload.of(procedure.aggregator().merge(call, results)));
    }

    private ManagementProcedure procedure(int node, String name) {
        var realms = nodes.get(node).realms();
        return Stream.of(new RoutingProcedures(realms), new RoomProcedures(realms, null))
                .flatMap(declared -> declared.procedures().stream())
                .filter(item -> item.operation().name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private Payload call(String name, Map<String, Object> arguments) {
        return call(name, arguments, Map.of());
    }

    private Payload call(String name, Map<String, Object> arguments, Map<String, Object> keywords) {
        CompletableFuture<Payload> result = callAsync(name, arguments, keywords);
        await().until(
                        () -> {
                            nodes.settle();
                            return result.isDone();
                        });
        return result.join();
    }

    private static Dict dict(Object value) {
        return Dict.of("it", value).dict("it");
    }

    @Test
    void countsEachMemberOfARoomOnceAndPagesAcrossNodes() {
        for (int node = 0; node < 3; node++) {
            nodes.get(node).setPresenceRunning(true);
            for (String user : List.of("ann", "user" + node)) {
                TestClient member = nodes.get(node).joinAs(0, user, "staff");
                for (String room : List.of("room.all", "room.of" + node)) {
                    member.call("wamp.presence.enter", room, Map.of());
                    member.next(Message.Result.class);
                }
            }
        }

        assertThat(call("room.list", Map.of(), Map.of("limit", 2L)).args().getFirst())
                .isEqualTo(
                        List.of(
                                Map.of("topic", "room.all", "members", 4L),
                                Map.of("topic", "room.of0", "members", 2L)));
        assertThat(call("room.list", Map.of(), Map.of("after", "room.of1")).args().getFirst())
                .isEqualTo(List.of(Map.of("topic", "room.of2", "members", 2L)));
        assertThat(
                        (List<?>)
                                call(
                                                "room.member.list",
                                                Map.of("topic", "room.all"),
                                                Map.of("limit", 3L))
                                        .args()
                                        .getFirst())
                .extracting(member -> dict(member).get("authid"))
                .containsExactly("ann", "user0", "user1");
    }

    @Test
    void listsCalleesOfAllNodes() {
        List<Map<String, Long>> expected =
                clients.stream().map(item -> Map.of("session_id", item.session())).toList();

        for (Map<String, Object> arguments :
                List.of(
                        Map.<String, Object>of(),
                        Map.<String, Object>of("procedure", PROCEDURE),
                        Map.of("procedure", registration))) {
            Payload result = call("registration.callee.list", arguments);
            List<?> listed = (List<?>) result.args().get(0);
            assertThat(listed).hasSize(3);
            assertThat(Set.copyOf(listed)).isEqualTo(Set.copyOf(expected));
            assertThat(result.kwargs()).isEmpty();
        }
    }

    private List<Long> sessionIds(Map<String, Object> keywords) {
        List<?> page = (List<?>) call("session.list", Map.of(), keywords).args().get(0);
        return page.stream().map(entry -> dict(entry).integer("session", 0)).toList();
    }

    @Test
    void paginatesAndSearchesSessionsOfAllNodes() {
        List<Long> all = sessionIds(Map.of());
        long remote = clients.get(2).session();

        assertThat(all).isSorted().containsAll(clients.stream().map(TestClient::session).toList());
        assertThat(sessionIds(Map.of("limit", 2L))).isEqualTo(all.subList(0, 2));
        assertThat(sessionIds(Map.of("after", all.get(1)))).isEqualTo(all.subList(2, all.size()));
        assertThat(sessionIds(Map.of("search", "N3", "limit", 1L))).containsExactly(remote);
        assertThat(call("session.summary", Map.of()).args())
                .containsExactly(Map.of("sessions", (long) all.size()));
    }

    @Test
    void killsSessionOnAnotherNode() {
        Map<String, Object> target = Map.of("session", clients.get(2).session());
        assertThat(dict(call("session.get", target).args().get(0)).get("node")).isEqualTo("n3");

        call("session.kill", target, Map.of("message", "maintenance"));
        nodes.settle();

        assertThat(clients.get(2).next(Message.Goodbye.class).details().get("message"))
                .isEqualTo("maintenance");
        assertThatThrownBy(() -> call("session.kill", Map.of("session", 1L)))
                .hasMessageContaining("not_found");
    }

    @Test
    void findsCalleeOnAnyNode() {
        for (TestClient client : clients) {
            Payload result = call("registration.callee.get", Map.of("session", client.session()));
            assertThat((List<?>) dict(result.args().get(0)).get("registrations"))
                    .singleElement()
                    .satisfies(item -> assertThat(dict(item).get("uri")).isEqualTo(PROCEDURE));
        }
        assertThatThrownBy(() -> call("registration.callee.get", Map.of("session", 1L)))
                .hasMessageContaining("not_found");
    }

    @Test
    void countsSubscribersOfAllNodes() {
        Payload list = call("subscription.list", Map.of());
        Payload item = call("subscription.get", Map.of("subscription", subscription));
        Payload summary = call("subscription.summary", Map.of());

        assertThat((List<?>) list.args().get(0)).isEqualTo(item.args());
        for (Payload result : List.of(item, summary)) {
            assertThat(dict(result.args().get(0)).get("subscribers")).isEqualTo(3L);
            assertThat(result.kwargs()).isEmpty();
        }
    }

    @Test
    void reportsEntriesThatOnlyOtherNodesHave() {
        Dict options = Dict.of("match", "prefix").with("invoke", "last");
        for (String type : List.of("registration", "subscription")) {
            long id = 0;
            for (TestClient client : clients.subList(1, 3)) {
                id =
                        type.equals("registration")
                                ? client.register("org.", options)
                                : client.subscribe("org.", options);
            }
            String sessions = type.equals("registration") ? "callees" : "subscribers";

            Payload item = call(type + ".get", Map.of(type, id));
            Payload found = call(type + ".list", Map.of(), Map.of("search", "ORG"));
            Dict summary = dict(call(type + ".summary", Map.of()).args().get(0));

            assertThat(dict(item.args().get(0)).asMap())
                    .containsEntry("uri", "org.")
                    .containsEntry(sessions, 2L)
                    .containsEntry("other_nodes", List.of("n2", "n3"));
            if (type.equals("registration")) {
                assertThat((List<?>) dict(item.args().get(0)).get("first_callees"))
                        .map(callee -> dict(callee).get("session"))
                        .containsExactlyInAnyOrder(
                                clients.get(1).session(), clients.get(2).session());
            }
            assertThat(found.args().get(0)).isEqualTo(item.args());
            assertThat((List<?>) call(type + ".list", Map.of(), Map.of("limit", 1L)).args().get(0))
                    .hasSize(1);
            assertThat(summary.asMap())
                    .containsEntry(type + "s", 2L)
                    .containsEntry(sessions, 5L)
                    .containsEntry("match_policy", Map.of("exact", 1L, "prefix", 1L));
            assertThatThrownBy(() -> call(type + ".get", Map.of(type, 1L)))
                    .hasMessageContaining("not_found");
        }
    }

    @Test
    void summaryOfOneNodeCountsEntriesThatOthersShare() {
        nodes.settle();
        var call =
                new ManagementCall(
                        operator, Uri.of(RouterKit.REALM), Map.of(), Map.of("node", "n3"));
        ManagementProcedure summary = procedure(2, "subscription.summary");
        var results = new NodeResults("n1", new TreeMap<>(), new TreeMap<>());
        results.values()
                .put(
                        "n3",
                        summary.handler()
                                .handle(call)
                                .toCompletableFuture()
                                .join()
                                .args()
                                .getFirst());

        assertThat(dict(summary.aggregator().merge(call, results)).asMap())
                .containsEntry("subscriptions", 1L)
                .containsEntry("subscribers", 1L);
    }

    @Test
    void countsNodesThatDoNotAnswerMetaCall() {
        nodes.settle();
        nodes.get(0).channels().forEach(channel -> channel.other().freeze());
        clients.getFirst().call("wamp.session.count");
        nodes.settle();

        nodes.get(0).advance(Duration.ofSeconds(3));

        assertThat(clients.getFirst().next(Message.Result.class).details().strings("x_unanswered"))
                .containsExactlyInAnyOrder("n2", "n3");
        assertThat(nodes.get(0).counters().queryTimeouts.sum()).isEqualTo(2);
    }

    @Test
    void discardsQueryThatThePeerNeverAnswers() {
        nodes.settle();
        nodes.get(0).channels().forEach(channel -> channel.other().freeze());
        Realm realm = nodes.get(0).realm();
        var query = new Message.Call(1, Dict.EMPTY, Uri.of("wamp.session.count"), Payload.EMPTY);
        var response = new CompletableFuture<Message>();
        realm.remoteRealms()[0].query(realm.session(operator.id()), query, response::complete);
        nodes.settle();

        nodes.get(0).advance(Duration.ofSeconds(29));
        assertThat(response).isNotDone();
        nodes.get(0).advance(Duration.ofSeconds(1));

        assertThat(response).isCompletedWithValue(null);
    }
}
