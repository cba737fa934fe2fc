package io.patchbay.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.auth.AuthOutcome;
import io.patchbay.api.permission.Action;
import io.patchbay.api.permission.SessionPermissions;
import io.patchbay.api.session.Identity;
import io.patchbay.core.broker.EventLogFixture;
import io.patchbay.core.meta.MetaApi;
import io.patchbay.core.session.SessionMemory;
import io.patchbay.security.record.RecordLimits;
import io.patchbay.testkit.ManualLoop;
import io.patchbay.testkit.TestClient;
import io.patchbay.testsupport.ExpensiveValue;
import io.patchbay.testsupport.LiveHeap;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.codec.CodecCache;
import io.patchbay.wamp.codec.MessageCodec;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.lang.reflect.RecordComponent;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Fills each field of each message type and meta procedure with expensive values, keeps the work
 * waiting, and compares the growth of the live heap with the bytes that were charged.
 */
@Tag("load")
class HeapAccountingIT {
    private static final int SENDERS = 16;

    /** Fewer suffice, because each copy of the largest identity exceeds the slack. */
    private static final int SENDERS_WITH_IDENTITY = 3;

    /** Covers the allowances of the senders, loaded classes, and buffers that have grown. */
    private static final long SLACK_BYTES = 256 << 10;

    /** The three channels between the nodes use the loops before this one. */
    private static final int RECEIVER_LOOP = 3;

    private final List<ManualLoop> loops = ManualLoop.group(8);
    private final RouterKit near = new RouterKit(loops.subList(0, 4), "n1");
    private final RouterKit far = new RouterKit(loops.subList(4, 8), "n2");
    private final List<TestClient> clients = new ArrayList<>();
    private final List<String> violations = new ArrayList<>();
    private List<ManualLoop> stalled = List.of();
    private Dict senderHello = TestClient.ALL_ROLES;

    /** What a message waits for. */
    enum Wait {
        /** Nothing answers calls, and events are retained. */
        RESPONSE,
        BUSY_CALLEE,
        AUTHORIZER,
        EVENT_LOOP,
        CHANNEL,
        EVENT_LOOP_OF_OTHER_NODE,
        /** The other node stays connected, but reads nothing. */
        SLOW_PEER
    }

    @BeforeEach
    void startPresence() {
        near.setPresenceRunning(true);
        far.setPresenceRunning(true);
    }

    @AfterEach
    void close() {
        assertThat(violations).isEmpty();
        near.close();
        far.close();
    }

    static Stream<Arguments> messageTypes() {
        return recordsOf(Message.ToRouter.class)
                .flatMap(
                        type ->
                                Stream.of(Wait.values())
                                        .filter(wait -> canWait(type, wait))
                                        .map(wait -> Arguments.of(type, wait)));
    }

    static Stream<Class<?>> recordsOf(Class<?> type) {
        return type.isRecord()
                ? Stream.of(type)
                : Stream.of(type.getPermittedSubclasses()).flatMap(HeapAccountingIT::recordsOf);
    }

    /** Only messages with a payload have a receiver. */
    private static boolean canWait(Class<?> type, Wait wait) {
        return switch (wait) {
            case RESPONSE, AUTHORIZER -> true;
            case BUSY_CALLEE -> type == Message.Call.class;
            default -> Message.WithPayload.class.isAssignableFrom(type);
        };
    }

    @ParameterizedTest
    @MethodSource("messageTypes")
    void chargesWhatAMessageRetains(Class<?> type, Wait wait) {
        RouterKit receiving = arrange(wait);
        for (RecordComponent field : type.getRecordComponents()) {
            valuesOf(field.getType())
                    .forEach(
                            (name, value) -> {
                                TestClient receiver = openReceiver(receiving, wait);
                                measure(
                                        field.getName() + " with " + name,
                                        () ->
                                                prepare(
                                                        type,
                                                        Map.of(field.getName(), value),
                                                        receiver,
                                                        wait));
                            });
        }
    }

    /** Returns the node of the receivers. */
    private RouterKit arrange(Wait wait) {
        switch (wait) {
            case RESPONSE, BUSY_CALLEE -> {}
            case AUTHORIZER ->
                    near.realms(
                            RouterKit.OPEN_REALM.replace(
                                    "\"authmethods\"",
                                    "\"dynamic_authorizer\": \"authorize\", \"authmethods\""));
            case EVENT_LOOP -> stall(near, RECEIVER_LOOP);
            case CHANNEL -> stall(near, 1, 2);
            case EVENT_LOOP_OF_OTHER_NODE -> stall(far, RECEIVER_LOOP);
            case SLOW_PEER -> stall(far, 0, 1, 2);
        }
        if (!Set.of(Wait.CHANNEL, Wait.EVENT_LOOP_OF_OTHER_NODE, Wait.SLOW_PEER).contains(wait)) {
            return near;
        }
        near.link(far);
        return far;
    }

    private void stall(RouterKit node, Integer... indexes) {
        stalled = Stream.of(indexes).map(node::loop).toList();
        Stream.of(indexes).forEach(index -> node.state(index).limitBacklog(0));
    }

    private TestClient openReceiver(RouterKit node, Wait wait) {
        return openReceiver(node, wait, Dict.EMPTY);
    }

    private TestClient openReceiver(RouterKit node, Wait wait, Dict options) {
        TestClient receiver = track(node.join(RECEIVER_LOOP));
        if (wait == Wait.AUTHORIZER) {
            receiver.register("authorize");
        } else {
            Dict prefix = options.with("match", "prefix");
            receiver.subscribe("app.", prefix);
            receiver.register(
                    "app.", wait == Wait.BUSY_CALLEE ? prefix.with("concurrency", 1L) : prefix);
        }
        return receiver;
    }

    /** Returns the expensive values for a field, by name. */
    private static Map<String, Object> valuesOf(Class<?> type) {
        var values = new LinkedHashMap<String, Object>();
        String text = "app.€" + "x".repeat(30_000);
        if (type == Dict.class) {
            for (ExpensiveValue value : ExpensiveValue.values()) {
                values.put("custom " + value, Dict.of("_custom", value.create()));
            }
            values.put("an unknown key", Dict.of("unknown", ExpensiveValue.NESTED_LISTS.create()));
            values.put("many keys", Dict.copyOf((Map<?, ?>) ExpensiveValue.MANY_KEYS.create()));
            values.put("authextra", Dict.of("authextra", ExpensiveValue.MANY_KEYS.create()));
            values.put("exclude", Dict.of("exclude", ExpensiveValue.MANY_NUMBERS.create()));
            values.put(
                    "exclude_authid",
                    Dict.of("exclude_authid", ExpensiveValue.MANY_NAMES.create()));
            values.put("rkey", Dict.of("rkey", text));
        } else if (type == Payload.class) {
            values.put(
                    "all values",
                    Payload.of(
                            Stream.of(ExpensiveValue.values())
                                    .map(ExpensiveValue::create)
                                    .toArray()));
        } else if (type == Uri.class || type == String.class) {
            values.put("a long text", type == Uri.class ? Uri.of(text) : text);
        } else {
            assertThat(type).as("a field without expensive values").isIn(long.class, int.class);
        }
        return values;
    }

    /** Brings a new client into the state for a message, and returns the task that sends it. */
    private Runnable prepare(
            Class<?> type, Map<String, Object> values, TestClient receiver, Wait wait) {
        TestClient sender = track(type == Message.Hello.class ? near.connect() : joinSender(0));
        String uri = type == Message.Hello.class ? RouterKit.REALM : "app." + sender.session();
        if (wait == Wait.AUTHORIZER && type != Message.Hello.class) {
            if (!Message.Request.class.isAssignableFrom(type)) {
                sender.call(uri); // other messages wait behind a request
            }
        } else if (type == Message.Yield.class || type == Message.Error.class) {
            sender.register(uri);
            receiver.call(uri, Dict.of("receive_progress", true), Payload.EMPTY);
            sender.next(Message.Invocation.class);
        } else if (type == Message.Cancel.class) {
            sender.call(uri);
        }
        Dict required = Dict.EMPTY;
        if (type == Message.Hello.class) {
            required = senderHello;
        } else if (type == Message.Yield.class) {
            required = Dict.of("progress", wait == Wait.EVENT_LOOP);
        } else if (wait == Wait.RESPONSE) {
            required = Dict.of("retain", true);
        }
        return sending(sender, create(type, values, uri, required));
    }

    private TestClient joinSender(int loop) {
        TestClient sender = near.connect(loop, RouterKit.MSGPACK);
        sender.join(RouterKit.REALM, senderHello);
        return sender;
    }

    private static Message create(
            Class<?> type, Map<String, Object> values, String uri, Dict required) {
        Map<Class<?>, Object> defaults =
                Map.of(
                        long.class,
                        1L,
                        int.class,
                        Message.INVOCATION,
                        String.class,
                        "",
                        Uri.class,
                        Uri.of(uri),
                        Dict.class,
                        Dict.EMPTY,
                        Payload.class,
                        Payload.of(1L));
        Object[] fields =
                Stream.of(type.getRecordComponents())
                        .map(
                                field ->
                                        values.getOrDefault(
                                                field.getName(), defaults.get(field.getType())))
                        .map(value -> value instanceof Dict dict ? merge(dict, required) : value)
                        .toArray();
        try {
            return (Message) type.getConstructors()[0].newInstance(fields);
        } catch (ReflectiveOperationException e) {
            throw new AssertionError(e);
        }
    }

    private static Dict merge(Dict first, Dict second) {
        var entries = new LinkedHashMap<>(first.asMap());
        entries.putAll(second.asMap());
        return Dict.of(entries);
    }

    static Stream<String> metaProcedures() {
        try (var kit = new RouterKit()) {
            return ((MetaApi) kit.realm().meta()).procedures().stream().map(Uri::toString).sorted();
        }
    }

    /** The calls wait for another node, or for the next event of the history. */
    @ParameterizedTest
    @MethodSource("metaProcedures")
    void chargesWhatAMetaCallRetains(String procedure, @TempDir Path directory) {
        near.link(far);
        stall(near, 0);
        try (var logs = new EventLogFixture(near, directory)) {
            logs.configure("'history': [{'uri': 'app.log'}]");
            Object lists = ExpensiveValue.NESTED_LISTS.create();
            measure(
                    "options",
                    () -> prepareCall(procedure, Dict.of("_custom", lists), List.of(), 0L));
            measure(
                    "an unknown keyword",
                    () -> prepareCall(procedure, Dict.EMPTY, List.of(), lists));
            for (ExpensiveValue value : ExpensiveValue.values()) {
                measure(
                        "an argument with " + value,
                        () -> prepareCall(procedure, Dict.EMPTY, value.create(), 0L));
            }
        }
    }

    private Runnable prepareCall(String procedure, Dict options, Object argument, Object keyword) {
        TestClient caller = track(joinSender(RECEIVER_LOOP));
        List<Object> args =
                switch (procedure) {
                    case "wamp.history.read", "wamp.session.add_testament" ->
                            List.of("app.log", List.of(argument));
                    case "wamp.presence.enter" -> List.of("app.log", Map.of("a", argument));
                    case "wamp.presence.leave", "wamp.presence.read" -> List.of("app.log");
                    case "wamp.session.modify_details" ->
                            List.of(caller.session(), Map.of("a", argument));
                    case "wamp.session.count", "wamp.session.list" -> List.of(argument);
                    default -> List.of(1L, argument);
                };
        // Presence rejects unknown keywords, so it gets only the expensive one.
        boolean omitsKeyword = procedure.startsWith("wamp.presence.") && keyword instanceof Long;
        var payload = Payload.of(args, omitsKeyword ? Map.of() : Map.of("unknown", keyword));
        return sending(caller, new Message.Call(1, options, Uri.of(procedure), payload));
    }

    @ParameterizedTest
    @MethodSource("messageTypes")
    void chargesTheIdentityThatAMessageRetains(Class<?> type, Wait wait) {
        useLargestIdentity();
        TestClient receiver =
                openReceiver(arrange(wait), wait, Dict.of("_disclose_session_info", true));
        Map<String, Object> values = Map.of("options", Dict.of("disclose_me", true));
        measureIdentity("the identity", () -> prepare(type, values, receiver, wait));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void chargesTheIdentityThatAMetaCallRetains(boolean isPeerSlow, @TempDir Path directory) {
        useLargestIdentity();
        near.link(far);
        if (isPeerSlow) {
            stall(far, 0, 1, 2);
        }
        try (var logs = new EventLogFixture(near, directory)) {
            logs.configure("'history': [{'uri': 'app.log'}]");
            for (String procedure : metaProcedures().toList()) {
                long grown =
                        measureIdentity(
                                procedure, () -> prepareCall(procedure, Dict.EMPTY, List.of(), 0L));
                if (procedure.equals("wamp.session.add_testament") && !isPeerSlow) {
                    // Calls that are dropped or refused would pass every other check.
                    assertThat(grown).as("the replicas").isGreaterThan(SLACK_BYTES);
                }
            }
        }
    }

    /**
     * Measures the copies of the senders' identities, and then what remains of the identities after
     * the senders have left. Returns the growth of the heap while they are connected.
     */
    private long measureIdentity(String name, Supplier<Runnable> sender) {
        int receivers = clients.size();
        long heapBeforeLogin = liveHeap();
        long chargedBeforeLogin = charged();
        var sends = new ArrayList<>(Stream.generate(sender).limit(SENDERS_WITH_IDENTITY).toList());
        near.settle();
        // The charge of the logins must not count, because it could hide an uncharged copy.
        long heapBefore = liveHeap();
        long chargedBefore = charged();

        sends.forEach(Runnable::run);
        runUntilStalled();
        if (stalled.isEmpty()) {
            // Returns the charge of the drained channels, for the same reason.
            near.advance(Duration.ofMillis(300));
        }
        long grown = check(name, heapBefore, chargedBefore);

        sends.clear();
        while (clients.size() > receivers) {
            clients.getLast().connection().disconnect();
            near.untrack(clients.removeLast());
        }
        runUntilStalled();
        check(name + ", after the senders have left", heapBeforeLogin, chargedBeforeLogin);
        disconnectAll();
        return grown;
    }

    private void useLargestIdentity() {
        near.addAuthMethod(
                "ticket",
                new ScriptedAuth(
                        HeapAccountingIT::acceptLargestIdentity,
                        signature -> acceptLargestIdentity()));
        senderHello = TestClient.ALL_ROLES.with("authmethods", List.of("ticket"));
        // The first such login grows the buffers of its event loop.
        joinSender(0).disconnect();
        joinSender(RECEIVER_LOOP).disconnect();
    }

    /** Creates a new identity each time, because a shared one would never leave the heap. */
    private static CompletionStage<AuthOutcome> acceptLargestIdentity() {
        var meta = new LinkedHashMap<String, Object>();
        for (int i = 0; i < 1000; i++) {
            meta.put("k" + i, "€" + "x".repeat(125));
        }
        assertThat(RecordLimits.SESSION_META.allows(meta)).isTrue();
        var identity = new Identity("ann", "user", "test", "test", Dict.of("meta", meta));
        return CompletableFuture.completedStage(new AuthOutcome.Accepted(identity));
    }

    @Test
    void chargesTheSessionDetailsThatPendingCallsRetain() {
        track(near.join()).register("app.p", Dict.of("_disclose_session_info", true));
        measure(
                "replaced details",
                () -> {
                    TestClient caller = track(near.join());
                    return () -> {
                        caller.call(
                                "wamp.session.modify_details",
                                caller.session(),
                                Map.of("a", ExpensiveValue.NESTED_MAPS.create()));
                        caller.call("app.p");
                        caller.call(
                                "wamp.session.modify_details", caller.session(), Map.of("a", 0L));
                    };
                });
    }

    @Test
    void chargesReplaysThatOutliveTheirSubscriptions() {
        near.limits(near.limits().withOutboundBytes(100_000));
        track(near.join())
                .publish("app.t", Dict.of("retain", true), Payload.of("x".repeat(26_000)));
        Dict options = Dict.of(Map.of("match", "prefix", "get_retained", true));
        measure(
                "paused replays",
                () -> {
                    TestClient client = track(near.join());
                    client.connection().stall();
                    client.subscribe("app.t", Dict.of("get_retained", true));
                    return () -> {
                        for (int i = 0; i < 100; i++) {
                            client.received();
                            long id = client.subscribe("x".repeat(1000) + i, options);
                            client.send(new Message.Unsubscribe(client.nextRequest(), id));
                        }
                    };
                });
    }

    @Test
    void chargesQueriesThatOutliveTheirCalls() {
        near.link(far);
        stall(near, 0);
        measure(
                "answered calls",
                () -> {
                    TestClient caller = track(near.join(RECEIVER_LOOP));
                    var arguments = Payload.of(caller.session(), "x".repeat(60_000));
                    return sending(
                            caller,
                            new Message.Call(1, Dict.EMPTY, Uri.of("wamp.session.get"), arguments));
                });
    }

    @Test
    void permissionsThatWaitingWorkHoldsDoNotRetainAReplacedPolicy() {
        var realm = near.directory().find(Uri.of(RouterKit.REALM)).orElseThrow();
        List<SessionPermissions> held =
                List.of(
                        near.local("joe").permissions(),
                        near.local(Identity.TRUSTED).permissions());
        var policy = new WeakReference<>(realm.policy());

        near.realms(RouterKit.OPEN_REALM.replace("\"wamp.register\",", ""));
        System.gc();

        assertThat(policy.get()).isNull();
        assertThat(held)
                .allMatch(
                        it ->
                                !it.isCurrent()
                                        && it.isAllowed(
                                                Action.CALL, Uri.of("a"), MatchPolicy.EXACT));
    }

    /** Encodes the message in advance, so that the client's memory is not measured. */
    private static Runnable sending(TestClient client, Message message) {
        MessageCodec codec = new CodecCache().of(RouterKit.MSGPACK);
        codec.encode(message);
        byte[] bytes = codec.toBytes();
        return () -> client.sendBytes(bytes);
    }

    private void measure(String name, Supplier<Runnable> sender) {
        List<Runnable> sends = Stream.generate(sender).limit(SENDERS).toList();
        near.settle();
        long heapBefore = liveHeap();
        long chargedBefore = charged();

        sends.forEach(Runnable::run);
        runUntilStalled();

        if (check(name, heapBefore, chargedBefore) > SLACK_BYTES) {
            // Work that outlives its session must stay charged.
            clients.reversed().stream()
                    .limit(SENDERS)
                    .forEach(client -> client.connection().disconnect());
            runUntilStalled();
            check(
                    name + ", after the senders have left",
                    heapBefore,
                    chargedBefore - SENDERS * SessionMemory.SESSION_BYTES);
        }
        Reference.reachabilityFence(sends);
        disconnectAll();
    }

    /** Returns the growth of the heap. */
    private long check(String name, long heapBefore, long chargedBefore) {
        long grown = liveHeap() - heapBefore;
        long charged = Math.max(0, charged() - chargedBefore);
        if (grown > 2 * charged + SLACK_BYTES) {
            violations.add(
                    "%s: the heap grew by %d bytes, but %d were charged"
                            .formatted(name, grown, charged));
        }
        return grown;
    }

    private void runUntilStalled() {
        boolean hasRun = true;
        while (hasRun) {
            hasRun = loops.stream().anyMatch(loop -> !stalled.contains(loop) && loop.step());
        }
    }

    private long charged() {
        return near.memory().root().used() + far.memory().root().used();
    }

    private long liveHeap() {
        for (TestClient client : clients) {
            while (client.connection().pollSent() != null) {
                // What a client has received is not the router's memory.
            }
        }
        return LiveHeap.bytes();
    }

    private TestClient track(TestClient client) {
        clients.add(client);
        return client;
    }

    private void disconnectAll() {
        near.settle();
        for (TestClient client : clients) {
            client.disconnect();
            near.untrack(client);
            far.untrack(client);
        }
        clients.clear();
        near.realm().broker().clearRetained();
        near.advance(Duration.ofSeconds(1));
    }
}
