package io.patchbay.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.Parameter;
import io.patchbay.api.serializer.Serializer;
import io.patchbay.api.session.Session;
import io.patchbay.api.transport.Connection;
import io.patchbay.api.transport.ConnectionAcceptor;
import io.patchbay.api.transport.ConnectionHandler;
import io.patchbay.core.broker.EventLogFixture;
import io.patchbay.core.meta.RoutingProcedures;
import io.patchbay.support.concurrent.IncrementalTaskQueue;
import io.patchbay.testkit.InMemoryConnection;
import io.patchbay.testkit.TestClient;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Runs each message type, meta procedure and management procedure of the core in a small and in a
 * large realm, and fails if its longest step grows with the size. A step is one task of an event
 * loop or one call on the management thread, during which all other realms wait.
 *
 * <p>Steps are measured in the CPU time of the thread. Other processes can only add to that, so the
 * minimum of several runs counts.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("load")
class SharedThreadTimeIT {
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    /** Exceeds the largest batch, so that a batch is equally long in both realms. */
    private static final int SMALL_SIZE = 2_100;

    private static final int SIZE_RATIO = 16;

    /** The same work takes longer in the large realm, which does not fit into the CPU caches. */
    private static final int TOLERATED_RATIO = 5;

    /** Covers the cache misses of a step that takes only microseconds in the small realm. */
    private static final long TOLERATED_NANOS = 1_000_000;

    private static final int WARM_UP_RUNS = 2;
    private static final int MAX_RUNS = 10;
    private static final int CONCURRENT_CALLS = 8;

    /**
     * The procedures that visit a whole collection, or a whole segment of an event log, in one
     * step. Their time may grow with one size, but not with the product of two.
     */
    private static final Set<String> SCANS =
            Set.of(
                    "wamp.subscription.get_events",
                    "session.list",
                    "registration.list",
                    "registration.get",
                    "registration.summary",
                    "registration.callee.get",
                    "subscription.list",
                    "subscription.summary");

    private static final String TOPIC = "app.topic";
    private static final String PROCEDURE = "app.procedure";
    private static final String LOGGED_TOPIC = "app.log";
    private static final Dict RETAIN = Dict.of("retain", true);
    private static final Dict SHARED = Dict.of("invoke", "roundrobin");

    private static FilledRealm small;
    private static FilledRealm large;

    @BeforeAll
    static void fill(@TempDir Path directory) {
        small = new FilledRealm(SMALL_SIZE, directory.resolve("small"));
        large = new FilledRealm(SMALL_SIZE * SIZE_RATIO, directory.resolve("large"));
    }

    @AfterAll
    static void close() {
        small.close();
        large.close();
    }

    static Stream<Class<?>> messageTypes() {
        return HeapAccountingIT.recordsOf(Message.ToRouter.class).distinct();
    }

    @ParameterizedTest
    @MethodSource("messageTypes")
    void handlesMessageInShortSteps(Class<?> type) {
        assertShortSteps(type.getSimpleName(), realm -> realm.prepareMessage(type));
    }

    /** Killing all sessions comes last, because refilling the large realm takes seconds. */
    static Stream<String> metaProcedures() {
        return HeapAccountingIT.metaProcedures()
                .sorted(Comparator.comparing(procedure -> procedure.endsWith(".kill_all")));
    }

    @Order(Integer.MAX_VALUE)
    @ParameterizedTest
    @MethodSource("metaProcedures")
    void runsMetaProcedureInShortSteps(String procedure) {
        assertShortSteps(procedure, realm -> realm.prepareMetaCall(procedure));
    }

    /**
     * Many small steps can add up, so a result that arrives later must wait for its realm's turn
     * too.
     */
    @Order(Integer.MAX_VALUE)
    @ParameterizedTest
    @MethodSource("metaProcedures")
    void sendsLateResultsInTheTurnOfTheirRealm(String procedure) {
        small.refill();
        Runnable call = small.prepareMetaCall(procedure);
        small.kit.settle();
        small.owner.received();
        small.wasSentInTurn.clear();

        for (int i = 0; i < CONCURRENT_CALLS; i++) {
            call.run();
        }
        small.kit.advance(Duration.ofSeconds(1));
        small.owner.received();

        assertThat(small.wasSentInTurn).doesNotContain(false);
        if (procedure.endsWith(".read")) {
            assertThat(small.wasSentInTurn).as("the late results").isNotEmpty();
        }
    }

    static Stream<String> managementProcedures() {
        try (var kit = new RouterKit()) {
            return new RoutingProcedures(kit.realms())
                    .procedures().stream().map(procedure -> procedure.operation().name());
        }
    }

    @ParameterizedTest
    @MethodSource("managementProcedures")
    void runsManagementProcedureInShortSteps(String name) {
        assertShortSteps(name, realm -> realm.prepareManagementCall(name));
    }

    @ParameterizedTest
    @ValueSource(strings = {"prefix", "wildcard"})
    void authorizesPatternInShortSteps(String match) {
        assertShortSteps(
                match, realm -> () -> realm.subscribe("app.pattern.", Dict.of("match", match)));
    }

    @Test
    void dropsExpiredRetainedEventsInShortSteps() {
        assertShortSteps(
                "expiry",
                realm -> {
                    realm.retainAll("app.expiring.", RETAIN.with("_retained_ttl", 1L));
                    realm.kit.advance(Duration.ofSeconds(2));
                    return () -> realm.owner.publish("app.fresh", RETAIN, Payload.of(1L));
                });
    }

    /**
     * @param request brings a realm into the state for the request, and returns the task that sends
     *     it
     */
    private static void assertShortSteps(String name, Function<FilledRealm, Runnable> request) {
        int expectedRatio = SCANS.contains(name) ? SIZE_RATIO : 1;
        long smallNanos = Long.MAX_VALUE;
        long largeNanos = Long.MAX_VALUE;
        long limit = 0;
        for (int run = 0; run < WARM_UP_RUNS; run++) {
            smallNanos = Math.min(smallNanos, small.longestStepNanos(request));
        }
        for (int run = 0; run < MAX_RUNS && largeNanos > limit; run++) {
            smallNanos = Math.min(smallNanos, small.longestStepNanos(request));
            largeNanos = Math.min(largeNanos, large.longestStepNanos(request));
            limit = expectedRatio * (TOLERATED_RATIO * smallNanos + TOLERATED_NANOS);
        }
        assertThat(largeNanos)
                .as(
                        "the longest step of %s, which takes %d ns in the small realm",
                        name, smallNanos)
                .isLessThanOrEqualTo(limit);
    }

    /** Unlike a {@link TestClient}, has no codec, so that many fit into the heap. */
    private record Member(long session, InMemoryConnection connection) {}

    /** A realm in which the size of each collection is proportional to one number. */
    private static final class FilledRealm implements ConnectionAcceptor {
        final RouterKit kit = new RouterKit();
        final int size;
        final EventLogFixture logs;

        /** The sessions that share one subscription and one registration. */
        final List<Member> members = new ArrayList<>();

        /** The session with many subscriptions, registrations, calls and invocations. */
        TestClient owner;

        /**
         * For each message to the owner that is no immediate reply, whether it was sent in a turn.
         */
        final List<Boolean> wasSentInTurn = new ArrayList<>();

        boolean isReceiving;
        long subscription;
        long registration;
        long nextName;

        FilledRealm(int size, Path directory) {
            this.size = size;
            logs = new EventLogFixture(kit, directory);
            kit.addAuthMethod("ticket", ScriptedAuth.challenging("staff"));
            kit.realms(realmFile());
            kit.setPresenceRunning(true);
            refill();
            retainAll("app.retained.", RETAIN);
            for (int i = 0; i < size / 2; i++) {
                owner.publish(LOGGED_TOPIC, 1L);
            }
            kit.advance(Duration.ofSeconds(1));
        }

        /** No grant covers all URIs, because that would spare the lookup in the others. */
        private String realmFile() {
            String grant =
                    "{'roles': ['anonymous'], 'uri': '%s', 'match': '%s', 'permissions': %s},";
            var grants = new StringBuilder(grant.formatted("wamp.", "prefix", "['wamp.call']"));
            grants.append(
                    IntStream.range(0, size / 2)
                            .mapToObj(
                                    i ->
                                            grant.formatted(
                                                    "other." + i + ".",
                                                    i % 2 == 0 ? "prefix" : "wildcard",
                                                    "['wamp.subscribe', 'wamp.register']"))
                            .collect(Collectors.joining()));
            return RouterKit.OPEN_REALM
                    .replace("\"uri\": \"\"", "'uri': 'app.'")
                    .replace(
                            "\"grants\": [",
                            "'history': [{'uri': '" + LOGGED_TOPIC + "'}], 'grants': [" + grants)
                    .replace('\'', '"');
        }

        /** Replaces the sessions that an earlier request has ended. */
        private void refill() {
            members.removeIf(member -> disconnectIfEnded(member.session, member.connection));
            while (members.size() < size) {
                TestClient member = kit.join();
                subscription = member.subscribe(TOPIC);
                registration = member.register(PROCEDURE, SHARED);
                member.call("wamp.presence.enter", TOPIC);
                member.next(Message.Result.class);
                members.add(new Member(member.session(), member.connection()));
                kit.untrack(member);
            }
            if (owner == null || disconnectIfEnded(owner.session(), owner.connection())) {
                owner = TestClient.connect(this, kit.loop(0), RouterKit.JSON);
                owner.join(RouterKit.REALM);
                for (int i = 0; i < size; i++) {
                    owner.subscribe("app.own." + i);
                    owner.register("app.own." + i);
                }
                for (int i = 0; i < size; i++) {
                    owner.call("app.own." + i);
                }
                owner.received();
            }
        }

        @Override
        public Collection<Serializer> serializers() {
            return kit.serializers();
        }

        @Override
        public Optional<ConnectionHandler> open(Connection connection, Serializer serializer) {
            return kit.open(observeTurns(connection), serializer).map(this::observeInput);
        }

        private Connection observeTurns(Connection connection) {
            IncrementalTaskQueue turns = kit.state(0).incrementalTasks();
            return proxy(
                    Connection.class,
                    (proxy, method, arguments) -> {
                        if (method.getName().equals("send") && !isReceiving) {
                            wasSentInTurn.add(turns.mustYield(IncrementalTaskQueue.NO_REALM));
                        }
                        return method.invoke(connection, arguments);
                    });
        }

        /** Unlike a socket, an in-memory connection does not take turns for its input. */
        private ConnectionHandler observeInput(ConnectionHandler handler) {
            return proxy(
                    ConnectionHandler.class,
                    (proxy, method, arguments) -> {
                        isReceiving = true;
                        try {
                            return method.invoke(handler, arguments);
                        } finally {
                            isReceiving = false;
                        }
                    });
        }

        private static <T> T proxy(Class<T> type, InvocationHandler handler) {
            return type.cast(
                    Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
        }

        private boolean disconnectIfEnded(long session, InMemoryConnection connection) {
            boolean hasEnded = kit.realm().session(session) == null;
            if (hasEnded) {
                connection.disconnect();
            }
            return hasEnded;
        }

        void retainAll(String prefix, Dict options) {
            for (int i = 0; i < size; i++) {
                owner.publish(prefix + i, options.with("exclude_me", false), Payload.of(1L));
            }
            kit.settle();
        }

        /** Unlike {@link TestClient#subscribe}, leaves the event loop to the measurement. */
        void subscribe(String topic, Dict options) {
            owner.send(new Message.Subscribe(owner.nextRequest(), options, Uri.of(topic)));
        }

        Runnable prepareMessage(Class<?> type) {
            String name = "app.new." + nextName++;
            return switch (type.getSimpleName()) {
                case "Hello" -> sending(kit.connect(), hello(TestClient.ALL_ROLES));
                case "Authenticate" -> {
                    TestClient client = kit.connect();
                    client.send(hello(TestClient.ALL_ROLES.with("authmethods", List.of("ticket"))));
                    client.next(Message.Challenge.class);
                    yield sending(client, new Message.Authenticate("secret", Dict.EMPTY));
                }
                case "Abort" ->
                        sending(
                                owner,
                                new Message.Abort(Dict.EMPTY, WampError.KILLED, Payload.EMPTY));
                case "Goodbye" ->
                        sending(owner, new Message.Goodbye(Dict.EMPTY, WampError.CLOSE_REALM));
                case "Publish" -> () -> owner.publish(TOPIC, RETAIN, Payload.of(1L));
                case "EventReceived" -> sending(owner, new Message.EventReceived(1));
                case "Subscribe" -> {
                    Dict options = Dict.of("match", "prefix").with("get_retained", true);
                    yield () -> subscribe("app.retained.", options);
                }
                case "Unsubscribe" -> {
                    owner.subscribe(TOPIC);
                    yield sending(
                            owner, new Message.Unsubscribe(owner.nextRequest(), subscription));
                }
                case "Register" -> {
                    TestClient callee = kit.join();
                    yield sending(
                            callee,
                            new Message.Register(callee.nextRequest(), SHARED, Uri.of(PROCEDURE)));
                }
                case "Unregister" -> {
                    long id = owner.register(name);
                    yield sending(owner, new Message.Unregister(owner.nextRequest(), id));
                }
                case "Call" -> {
                    TestClient caller = kit.join();
                    yield () -> caller.call(PROCEDURE);
                }
                case "Cancel" -> {
                    long call = owner.call("app.own.0");
                    yield () -> owner.cancel(call, "kill"); // waits for the callee
                }
                case "Yield" -> {
                    long invocation = invokeOwner();
                    yield () -> owner.yield(invocation);
                }
                case "Error" -> {
                    long invocation = invokeOwner();
                    yield () -> owner.fail(invocation, "app.error");
                }
                default -> throw new AssertionError("add an example of " + type);
            };
        }

        private static Message hello(Dict details) {
            return new Message.Hello(Uri.of(RouterKit.REALM), details);
        }

        private static Runnable sending(TestClient client, Message message) {
            return () -> client.send(message);
        }

        private long invokeOwner() {
            kit.join().call("app.own.0");
            return owner.next(Message.Invocation.class).request();
        }

        /** Uses the topic that all members have entered. */
        private Runnable preparePresenceCall(String procedure) {
            if (procedure.endsWith(".leave")) {
                owner.call("wamp.presence.enter", TOPIC);
            }
            return () -> owner.call(procedure, TOPIC);
        }

        /** Asks for one page, because a response is encoded in one step. */
        Runnable prepareMetaCall(String procedure) {
            if (procedure.startsWith("wamp.presence.")) {
                return preparePresenceCall(procedure);
            }
            long member = members.getLast().session();
            Object entry = procedure.startsWith("wamp.registration") ? registration : subscription;
            List<Object> args =
                    switch (procedure.substring("wamp.".length())) {
                        case "session.count", "session.list" -> List.of(List.of("nobody"));
                        case "session.get", "session.kill" -> List.of(member);
                        case "session.kill_by_authid", "session.kill_by_authrole" ->
                                List.of("nobody");
                        case "session.modify_details" -> List.of(member, Map.of("a", 1L));
                        case "session.add_testament" -> List.of("app.last", List.of());
                        case "subscription.lookup", "subscription.match" -> List.of(TOPIC);
                        case "registration.lookup", "registration.match" -> List.of(PROCEDURE);
                        case "subscription.remove_subscriber" -> {
                            owner.subscribe(TOPIC);
                            yield List.of(entry, owner.session());
                        }
                        case "registration.remove_callee" -> {
                            owner.register(PROCEDURE, SHARED);
                            yield List.of(entry, owner.session());
                        }
                        case "subscription.get_events" ->
                                List.of(owner.subscribe(LOGGED_TOPIC), 100L);
                        case "history.read" -> List.of(LOGGED_TOPIC);
                        case "history.unsubscribe" -> List.of("name");
                        default -> List.of(entry);
                    };
            Map<String, Object> kwargs =
                    procedure.endsWith("history.read")
                            ? Map.of("limit", 100L, "start", "earliest")
                            : Map.of("limit", 100L);
            return () -> owner.call(procedure, Payload.of(args, kwargs));
        }

        /** A search for a text that no entry contains has to visit all of them. */
        Runnable prepareManagementCall(String name) {
            ManagementProcedure procedure =
                    new RoutingProcedures(kit.realms())
                            .procedures().stream()
                                    .filter(it -> it.operation().name().equals(name))
                                    .findFirst()
                                    .orElseThrow();
            Map<String, Object> arguments =
                    Map.of(
                            "session", members.getLast().session(),
                            "registration", registration,
                            "subscription", subscription,
                            "procedure", PROCEDURE);
            var keywords = new HashMap<String, Object>(Map.of("limit", 100L));
            if (procedure.operation().parameters().contains(Parameter.SEARCH)) {
                keywords.put("search", "nothing");
            }
            Session caller = kit.realm().session(owner.session());
            var call = new ManagementCall(caller, Uri.of(RouterKit.REALM), arguments, keywords);
            return () -> procedure.handler().handle(call).toCompletableFuture().join();
        }

        long longestStepNanos(Function<FilledRealm, Runnable> request) {
            refill();
            owner.received();
            Runnable send = request.apply(this);
            kit.settle();

            long start = THREADS.getCurrentThreadCpuTime();
            send.run();
            long longest = 0;
            do {
                long end = THREADS.getCurrentThreadCpuTime();
                longest = Math.max(longest, end - start);
                start = end;
            } while (kit.loop(0).step());

            assertThat(owner.received())
                    .filteredOn(Message.Error.class::isInstance)
                    .as("a refused request measures nothing")
                    .isEmpty();
            for (Member member : members) {
                while (member.connection.pollSent() != null) {
                    // A client that does not read would become congested.
                }
            }
            return longest;
        }

        void close() {
            members.forEach(member -> member.connection.disconnect());
            owner.connection().disconnect();
            logs.close();
            kit.close();
        }
    }
}
