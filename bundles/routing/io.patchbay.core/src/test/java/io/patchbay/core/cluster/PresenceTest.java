package io.patchbay.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.access.Decision;
import io.patchbay.api.permission.Action;
import io.patchbay.core.RouterKit;
import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.MemoryBudget;
import io.patchbay.testkit.TestClient;
import io.patchbay.testsupport.InMemoryChannel;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Tests {@code wamp.presence.*} with the real service, on three nodes. */
@Tag("slow")
class PresenceTest {
    private static final String ENTER = "wamp.presence.enter";
    private static final String LEAVE = "wamp.presence.leave";
    private static final String READ = "wamp.presence.read";
    private static final String ROOM = "com.example.room";

    private final InMemoryCluster nodes = new InMemoryCluster(3);
    private final List<Reader> readers = new ArrayList<>();

    /** Follows the room as the reference tells clients to. */
    private final class Reader {
        final TestClient client;
        final Map<Object, Object> members = new HashMap<>();
        final List<Dict> pages = new ArrayList<>();
        long request;

        Reader(int node) {
            client = nodes.client(node);
            request = client.call(READ, ROOM);
            readers.add(this);
            receive();
        }

        void receive() {
            for (List<Message> next = client.received();
                    !next.isEmpty();
                    next = client.received()) {
                assertThat(next).singleElement().isInstanceOf(Message.Result.class);
                Object result = ((Message.Result) next.getFirst()).payload().args().getFirst();
                Dict page = Dict.copyOf((Map<?, ?>) result);
                pages.add(page);
                if (page.bool("reset", false)) {
                    members.clear();
                }
                page.strings("left").forEach(members::remove);
                for (Object member : (List<?>) page.get("members")) {
                    Dict fields = Dict.copyOf((Map<?, ?>) member);
                    members.put(fields.get("authid"), fields.dict("data").get("name"));
                }
                request =
                        client.call(
                                READ,
                                Payload.of(List.of(ROOM), Map.of("after", page.get("position"))));
            }
        }
    }

    @BeforeEach
    void startPresence() {
        onAllNodes(node -> node.setPresenceRunning(true));
    }

    @AfterEach
    void closeAndCheckForLeaks() {
        nodes.close();
    }

    private void onAllNodes(Consumer<RouterKit> action) {
        IntStream.range(0, 3).mapToObj(nodes::get).forEach(action);
    }

    private void pass(long millis) {
        for (long i = 0; i < millis; i += 100) {
            nodes.get(0).advance(Duration.ofMillis(100));
            readers.forEach(Reader::receive);
        }
    }

    @Test
    void answersWaitForRoomOnTheChannel() {
        int rooms = 60;
        for (int i = 0; i < 40; i++) {
            TestClient member = nodes.get(1).joinAs(0, "user" + i, "staff");
            for (int room = 0; room < rooms; room++) {
                member.call(ENTER, ROOM + room, Map.of("name", "x".repeat(900)));
                member.next(Message.Result.class);
            }
        }
        List<InMemoryChannel> channels = nodes.get(0).channels();
        channels.forEach(InMemoryChannel::freeze);
        List<TestClient> clients =
                IntStream.range(0, rooms).mapToObj(i -> nodes.client(0)).toList();
        for (int room = 0; room < rooms; room++) {
            clients.get(room).call(READ, ROOM + room);
        }
        nodes.get(0).advance(Duration.ofMillis(200));

        assertThat(
                        channels.stream()
                                .mapToLong(channel -> channel.other().pendingBytes())
                                .max()
                                .orElseThrow())
                .isBetween(256L << 10, 320L << 10);

        channels.forEach(InMemoryChannel::unfreeze);
        nodes.get(0).advance(Duration.ofMillis(200));
        for (TestClient client : clients) {
            Object page = client.next(Message.Result.class).payload().args().getFirst();
            assertThat((List<?>) ((Map<?, ?>) page).get("members")).hasSize(40);
        }
    }

    private TestClient enter(int node, String authid, String name) {
        return enter(nodes.get(node).joinAs(0, authid, "staff"), name);
    }

    private static TestClient enter(TestClient client, String name) {
        client.call(ENTER, ROOM, Map.of("name", name));
        client.next(Message.Result.class);
        return client;
    }

    private static Uri error(TestClient client, String procedure, Object... args) {
        client.call(procedure, args);
        return client.next(Message.Error.class).error();
    }

    private void revoke(String permission) {
        onAllNodes(node -> node.realms(RouterKit.OPEN_REALM.replace('"' + permission + "\",", "")));
    }

    private long usedMemory(int node) {
        return nodes.get(node).realm().policy().memory().used();
    }

    @Test
    void returnsTheMembersOfAllNodesAndThenOnlyTheChanges() {
        TestClient ann = enter(0, "ann", "Ann");
        TestClient bob = enter(1, "bob", "Bob");
        enter(2, "cat", "Cat");
        nodes.client(1).call(ENTER, "com.example.other");

        var reader = new Reader(0);
        assertThat(reader.pages).hasSize(1);
        assertThat(reader.members).isEqualTo(Map.of("ann", "Ann", "bob", "Bob", "cat", "Cat"));

        enter(ann, "Annie");
        pass(500);
        assertThat(reader.pages.getLast().get("members"))
                .isEqualTo(List.of(Map.of("authid", "ann", "data", Map.of("name", "Annie"))));

        bob.call(LEAVE, ROOM);
        pass(500);
        assertThat(reader.pages.getLast().strings("left")).containsExactly("bob");
        assertThat(reader.pages).hasSize(3);
    }

    @Test
    void keepsAUserUntilItsLastSessionLeaves() {
        var reader = new Reader(2);
        TestClient first = enter(0, "ann", "desktop");
        nodes.get(1).skewClock(Duration.ofSeconds(1));
        TestClient second = enter(1, "ann", "phone");
        pass(500);
        assertThat(reader.members).isEqualTo(Map.of("ann", "phone"));

        second.disconnect();
        pass(500);
        assertThat(reader.members).isEqualTo(Map.of("ann", "desktop"));

        first.disconnect();
        pass(500);
        assertThat(reader.members).isEmpty();
    }

    @Test
    void dropsTheMembersOfALostNodeUntilItReturns() {
        enter(0, "ann", "Ann");
        TestClient bob = enter(1, "bob", "Bob");
        var reader = new Reader(0);

        nodes.disconnectAll();
        pass(500);
        assertThat(reader.members).containsOnlyKeys("ann");

        enter(bob, "Bobby");
        nodes.connectAll();
        pass(1500);
        assertThat(reader.members).isEqualTo(Map.of("ann", "Ann", "bob", "Bobby"));
    }

    @Test
    void dropsTheMembersOfASuspendedNodeUntilItResumes() {
        enter(1, "bob", "Bob");
        var reader = new Reader(0);

        setSuspended(true);
        pass(500);
        assertThat(reader.members).isEmpty();

        setSuspended(false);
        pass(1500);
        assertThat(reader.members).containsOnlyKeys("bob");
    }

    private void setSuspended(boolean isSuspended) {
        for (InMemoryChannel channel : nodes.get(0).channels()) {
            channel.setSuspended(isSuspended);
            channel.other().setSuspended(isSuspended);
        }
    }

    @Test
    void convergesAfterRandomChangesAndFaults() {
        var random = new Random(65);
        var sessions = new HashMap<TestClient, String>();
        var order = new ArrayList<TestClient>();
        IntStream.range(0, 3).forEach(Reader::new);
        for (int round = 0; round < 30; round++) {
            boolean isPartitioned = random.nextInt(3) == 0;
            for (int step = 0; step < 20; step++) {
                if (isPartitioned && step == 5) {
                    nodes.disconnectAll();
                }
                if (order.isEmpty() || random.nextBoolean()) {
                    String user = "user" + random.nextInt(12);
                    order.add(enter(random.nextInt(3), user, "name" + step));
                    sessions.put(order.getLast(), user);
                } else {
                    TestClient leaving = order.remove(random.nextInt(order.size()));
                    sessions.remove(leaving);
                    leaving.disconnect();
                }
                pass(random.nextInt(2));
            }
            if (isPartitioned) {
                nodes.connectAll();
            }
            pass(1500);
            for (Reader reader : readers) {
                assertThat(reader.members.keySet())
                        .hasSameElementsAs(sessions.values().stream().toList());
                assertThat(reader.members).isEqualTo(readers.getFirst().members);
            }
        }
    }

    @Test
    void coalescesTheChangesOfManyMembers() {
        var reader = new Reader(0);
        var members = new ArrayList<TestClient>();
        for (int i = 0; i < 1000; i++) {
            members.add(enter(i % 2, "user" + i, "name"));
            reader.receive();
        }
        pass(500);
        assertThat(reader.members).hasSize(1000);
        assertThat(new Reader(2).members).hasSize(1000);

        for (TestClient member : members) {
            member.disconnect();
            reader.receive();
        }
        pass(500);
        assertThat(reader.members).isEmpty();
        assertThat(reader.pages).hasSizeLessThan(20);
    }

    @Test
    void keepsAQuietListBeyondTheTimeoutOfQueries() {
        enter(1, "bob", "Bob");
        var reader = new Reader(0);

        pass(45_000);

        assertThat(reader.pages).hasSize(3);
        assertThat(reader.pages.subList(1, 3))
                .allMatch(page -> List.of().equals(page.get("members")));
        assertThat(reader.members).containsOnlyKeys("bob");
    }

    @Test
    void needsNoGrantToCall() {
        revoke("wamp.call");

        TestClient ann = enter(0, "ann", "Ann");

        assertThat(new Reader(1).members).containsOnlyKeys("ann");
        assertThat(error(ann, "wamp.session.count")).isEqualTo(WampError.NOT_AUTHORIZED);
    }

    @Test
    void removesAMemberThatMayNoLongerPublish() {
        TestClient ann = enter(0, "ann", "Ann");
        var reader = new Reader(1);

        revoke("wamp.publish");
        pass(500);

        assertThat(reader.members).isEmpty();
        assertThat(error(ann, ENTER, ROOM)).isEqualTo(WampError.NOT_AUTHORIZED);
    }

    @Test
    void letsAViewerEnterUntilItLosesThatPermission() {
        String viewers = RouterKit.OPEN_REALM.replace("wamp.publish\"", "patchbay.presence\"");
        onAllNodes(node -> node.realms(viewers));
        TestClient ann = enter(0, "ann", "Ann");
        var reader = new Reader(1);
        assertThat(reader.members).containsOnlyKeys("ann");
        assertThat(
                        nodes.get(0)
                                .realm()
                                .session(ann.session())
                                .permissions()
                                .isAllowed(Action.PUBLISH, Uri.of(ROOM), MatchPolicy.EXACT))
                .isFalse();

        revoke("wamp.publish");
        pass(500);

        assertThat(reader.members).isEmpty();
        ann.call(ENTER, ROOM);
        assertThat(ann.next(Message.Error.class).payload().args().toString())
                .contains("patchbay.presence");
    }

    @Test
    void removesAMemberThatANewAuthorizerDenies() {
        enter(0, "ann", "Ann");
        var reader = new Reader(1);

        nodes.get(0)
                .realm()
                .reauthorize(
                        (session, action, uri, match) ->
                                action == Action.PUBLISH ? Decision.DENY : Decision.ALLOW);
        pass(500);

        assertThat(reader.members).isEmpty();
    }

    @Test
    void revealsNoMemberInARealmThatNeverDisclosesPublishers() {
        TestClient ann = enter(0, "ann", "Ann");
        var reader = new Reader(1);

        nodes.get(0)
                .realms(
                        RouterKit.OPEN_REALM.replace(
                                "\"authmethods\"",
                                "\"publisher_disclosure\": \"never\", \"authmethods\""));
        pass(500);

        assertThat(reader.members).isEmpty();
        assertThat(error(ann, ENTER, ROOM)).isEqualTo(WampError.DISCLOSE_ME_DISALLOWED);
    }

    @Test
    void failsAWaitingReaderThatMayNoLongerSubscribe() {
        TestClient reader = new Reader(1).client;

        revoke("wamp.subscribe");
        enter(0, "ann", "Ann");

        assertThat(reader.next(Message.Error.class).error()).isEqualTo(WampError.NOT_AUTHORIZED);
        assertThat(error(reader, READ, ROOM)).isEqualTo(WampError.NOT_AUTHORIZED);
    }

    @Test
    void cancelsAWaitingRead() {
        var reader = new Reader(0);

        reader.client.cancel(reader.request, "skip");

        assertThat(reader.client.next(Message.Error.class).error()).isEqualTo(WampError.CANCELED);
    }

    @Test
    void rejectsInvalidArguments() {
        TestClient client = nodes.client(0);
        Object nested = List.of();
        for (int i = 0; i < 8; i++) {
            nested = Map.of("a", nested);
        }

        assertThat(error(client, ENTER, ROOM, nested)).isEqualTo(WampError.PAYLOAD_SIZE_EXCEEDED);
        assertThat(error(client, ENTER, ROOM, Map.of("a", "x".repeat(5000))))
                .isEqualTo(WampError.PAYLOAD_SIZE_EXCEEDED);
        assertThat(error(client, ENTER, ROOM, "Ann")).isEqualTo(WampError.INVALID_ARGUMENT);
        assertThat(error(client, ENTER, "wamp.session.on_join")).isEqualTo(WampError.INVALID_URI);
        assertThat(error(client, READ, ROOM, "position")).isEqualTo(WampError.INVALID_ARGUMENT);
        assertThat(error(client, "wamp.presence.read_local", ROOM))
                .isEqualTo(WampError.NO_SUCH_PROCEDURE);
        client.call(ENTER, Payload.of(List.of(ROOM), Map.of("authid", "ann")));
        assertThat(client.next(Message.Error.class).error()).isEqualTo(WampError.INVALID_ARGUMENT);
    }

    @Test
    void keepsTheMembersThroughAnUpdateOfTheBundle() {
        TestClient ann = enter(0, "ann", "Ann");
        TestClient bob = enter(0, "bob", "Bob");
        TestClient waiting = new Reader(0).client;
        readers.clear();
        var remote = new Reader(1);

        nodes.get(0).setPresenceRunning(false);
        assertThat(waiting.next(Message.Error.class).error()).isEqualTo(WampError.UNAVAILABLE);
        assertThat(error(ann, ENTER, ROOM)).isEqualTo(WampError.UNAVAILABLE);
        bob.disconnect();
        pass(500);
        nodes.get(0).setPresenceRunning(true);
        pass(1500);

        assertThat(remote.members).containsOnlyKeys("ann");
    }

    @Test
    void chargesMembersOnTheirNodeAndOnThatOfAReader() {
        long[] idle = {usedMemory(0), usedMemory(1)};
        TestClient member = nodes.client(0);
        TestClient reader = nodes.client(1);
        for (int i = 0; i < 100; i++) {
            member.call(ENTER, ROOM + i, Map.of("name", "x".repeat(1000)));
            member.next(Message.Result.class);
        }
        assertThat(usedMemory(0)).isGreaterThan(idle[0] + 300_000);
        for (int i = 0; i < 100; i++) {
            reader.call(READ, ROOM + i);
            reader.next(Message.Result.class);
        }
        long withMembers = usedMemory(1);

        member.disconnect();
        pass(500);
        assertThat(usedMemory(1)).isLessThan(withMembers - 200_000);

        reader.disconnect();
        pass(35_000);
        assertThat(new long[] {usedMemory(0), usedMemory(1)}).isEqualTo(idle);
    }

    @Test
    void keepsOneSessionFromTakingTheMemoryOfAllLists() {
        enter(1, "bob", "Bob");
        MemoryBudget realm = nodes.get(0).realm().policy().memory();
        MemoryAccount filler = realm.openUnsheddable("the test");
        filler.reserve(Math.max(0, realm.available(MemoryBudget.Use.STATE) - (24 << 20)));
        TestClient scanner = nodes.client(0);
        int topics = 0;
        do {
            scanner.call(READ, ROOM + ++topics);
        } while (scanner.next(Message.class) instanceof Message.Result);

        assertThat(new Reader(0).members).containsOnlyKeys("bob");
        assertThat(error(scanner, READ, ROOM + topics)).isEqualTo(WampError.UNAVAILABLE);

        pass(20_000);
        scanner.call(READ, ROOM + 1);
        scanner.next(Message.Result.class);
        pass(11_000);
        scanner.call(READ, ROOM + topics);
        scanner.next(Message.Result.class);
        filler.close();
    }

    @Test
    void resumesACallerOfTheMetaApiAtItsTimeoutWhileManyTopicsAreFollowed() {
        for (TestClient reader : List.of(nodes.client(0), nodes.client(0))) {
            for (int i = 0; i < 600; i++) {
                reader.call(READ, ROOM + reader.session() + "." + i);
                reader.next(Message.Result.class);
            }
        }
        TestClient caller = nodes.client(0);
        nodes.get(0).channels().forEach(InMemoryChannel::freeze);

        caller.call("wamp.session.count");
        pass(3500);

        assertThat(caller.received()).hasSize(1);
        boolean isReading = caller.connection().isReading();
        nodes.get(0).channels().forEach(InMemoryChannel::unfreeze);
        assertThat(isReading).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "null",
                "[null, {\"a\": null}]",
                "1e999",
                "-0.0",
                "123456789012345678901234567890",
                "\"\\ud800\"",
                "{\"\\udc00\": 1, \"\\udc01\": 2}",
                "\"\\u0000AAEC\"",
                "\"\\u0000 is no Base64\"",
                "{\"\\u0000AAEC\": 1}"
            })
    void keepsAListReadableWhateverDataAMemberHas(String json) {
        enter(1, "bob", "Bob");
        String call = "[48, 1, {}, \"%s\", [\"%s\", {\"odd\": %s}]]".formatted(ENTER, ROOM, json);
        TestClient odd = nodes.get(1).join(0, RouterKit.JSON);
        odd.sendBytes(call.getBytes(UTF_8));
        int members = odd.received(Message.Result.class).isEmpty() ? 1 : 2;

        for (int node = 0; node < 2; node++) {
            for (var serializer : List.of(RouterKit.JSON, RouterKit.MSGPACK)) {
                TestClient reader = nodes.get(node).join(0, serializer);
                reader.call(READ, ROOM);
                var page =
                        (Map<?, ?>) reader.next(Message.Result.class).payload().args().getFirst();
                assertThat((List<?>) page.get("members")).hasSize(members);
            }
        }
    }

    @Test
    void keepsADeletedRealmApartFromItsSuccessor() {
        enter(1, "bob", "Bob");
        var reader = new Reader(0);

        nodes.get(1).realms("[]");
        pass(500);
        assertThat(reader.members).isEmpty();

        nodes.get(1).realms(RouterKit.OPEN_REALM);
        enter(1, "cat", "Cat");
        pass(1500);
        assertThat(reader.members).isEmpty();

        nodes.get(0).realms("[]");
        nodes.get(0).realms(RouterKit.OPEN_REALM);
        assertThat(new Reader(0).members).containsOnlyKeys("cat");
    }

    @Test
    void failsAReadInsteadOfOmittingTheMembersOfAFullNode() {
        TestClient bob = enter(1, "bob", "Bob");
        MemoryAccount filler = nodes.fillRealm(1);

        assertThat(error(nodes.client(0), READ, ROOM)).isEqualTo(WampError.UNAVAILABLE);
        assertThat(error(bob, ENTER, "com.example.other")).isEqualTo(WampError.UNAVAILABLE);

        filler.close();
        assertThat(new Reader(0).members).containsOnlyKeys("bob");
    }
}
