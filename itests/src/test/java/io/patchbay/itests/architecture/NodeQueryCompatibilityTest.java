package io.patchbay.itests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.ManagementProcedures;
import io.patchbay.api.management.NodeAggregator;
import io.patchbay.api.management.NodeResults;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.LocalSessions;
import io.patchbay.api.session.Session;
import io.patchbay.json.InvalidJsonException;
import io.patchbay.json.Json;
import io.patchbay.management.wamp.AuditLogProcedures;
import io.patchbay.metrics.HealthProcedures;
import io.patchbay.metrics.MetricsRoute;
import io.patchbay.spi.realm.AccountPermissions;
import io.patchbay.spi.traffic.SessionCounters;
import io.patchbay.spi.traffic.TraceStep;
import io.patchbay.spi.traffic.TrafficMonitor;
import io.patchbay.spi.traffic.TrafficSource;
import io.patchbay.support.health.ProblemKind;
import io.patchbay.support.health.ProblemReporter;
import io.patchbay.support.log.ClientFailure;
import io.patchbay.testkit.TestClient;
import io.patchbay.testsupport.FrozenSamples;
import io.patchbay.traffic.TrafficComponent;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Checks the traffic, trace, audit and health queries against the arguments and the answer of each
 * supported version. Their values vary, so a sample fixes the keys and the types.
 */
@Isolated // raises a problem, which is global state
class NodeQueryCompatibilityTest {
    private static final FrozenSamples FROZEN = new FrozenSamples("node-queries");
    private static final Uri REALM = Uri.of("shop");
    private static final Uri TOPIC = Uri.of("com.example.topic");
    private static final long SESSION = 7;
    private static final String ARGUMENTS = "arguments";
    private static final String ANSWER = "answer";
    private static final String RESULT = "result";

    /** The objects whose keys are random. */
    private static final Set<String> CURSORS = Set.of("after", "position");

    private final ProblemReporter problems = new ProblemReporter();
    private final List<ManagementProcedures> components = new ArrayList<>();
    private TrafficMonitor monitor;
    private String traceId = "";

    /** In the order of declaration, in which a trace is started, read and stopped. */
    private final Map<String, ManagementProcedure> procedures = new LinkedHashMap<>();

    @BeforeEach
    void start() throws IOException {
        Path log = Path.of(System.getProperty("patchbay.base"), "log", "audit.log");
        Files.createDirectories(log.getParent());
        Files.writeString(log, "{\"time\":\"2026-01-31T12:00:00Z\",\"authid\":\"admin\"}\n");
        problems.raise(ProblemKind.NODE_UNREACHABLE, "n3", "it does not respond");
        LocalSessions sessions =
                stub(
                        LocalSessions.class,
                        (method, arguments) -> {
                            ((LocalSessions.RealmListener) arguments[0]).opened(REALM);
                            return (ListenerRegistration) () -> {};
                        });
        components.add(new TrafficComponent(uri -> Optional.of(realm()), sessions));
        components.add(new AuditLogProcedures());
        components.add(new HealthProcedures(new MetricsRoute()));
        components.stream()
                .flatMap(component -> component.procedures().stream())
                .forEach(each -> procedures.put(each.operation().uri(), each));
        monitor.onCallEnded(Uri.of("com.example.procedure"), 1, 1, WampError.UNAVAILABLE);
        ClientFailure.ofEnd(ClientFailure.Kind.DISCONNECT, session(SESSION), "reset").report();
    }

    @AfterEach
    void stop() throws ReflectiveOperationException {
        problems.close();
        Method deactivate = TrafficComponent.class.getDeclaredMethod("deactivate");
        deactivate.setAccessible(true);
        deactivate.invoke(components.getFirst());
    }

    private static <T> T stub(Class<T> type, BiFunction<String, Object[], Object> results) {
        return type.cast(
                Proxy.newProxyInstance(
                        type.getClassLoader(),
                        new Class<?>[] {type},
                        (self, method, arguments) -> results.apply(method.getName(), arguments)));
    }

    private static Session session(long id) {
        return stub(
                Session.class,
                (method, arguments) ->
                        switch (method) {
                            case "id" -> id;
                            case "realm" -> REALM;
                            case "identity" -> Identity.ofUser("alice", "password");
                            case "connection" -> TestClient.local();
                            default -> stub(AccountPermissions.class, (name, ignored) -> true);
                        });
    }

    private static TrafficSource.SessionView sessionView() {
        var entries =
                new TrafficSource.Entries(
                        List.of(new TrafficSource.Entry(1, TOPIC, MatchPolicy.EXACT)), 1);
        return stub(
                TrafficSource.SessionView.class,
                (method, arguments) ->
                        switch (method) {
                            case "session" -> session(SESSION);
                            case "agent" -> "agent";
                            case "isInternal", "isPaused" -> false;
                            case "counters" -> new SessionCounters();
                            case "queuedBytes" -> 0L;
                            case "pendingCalls", "pendingInvocations" -> 0;
                            default -> CompletableFuture.completedStage(entries);
                        });
    }

    private TrafficSource.RealmView realm() {
        return stub(
                TrafficSource.RealmView.class,
                (method, arguments) ->
                        switch (method) {
                            case "setMonitor" -> monitor = (TrafficMonitor) arguments[0];
                            case "sessionCount" -> 1;
                            case "taskNanos" -> 0L;
                            case "sessions" -> List.of(sessionView()).iterator();
                            case "session" -> Optional.of(sessionView());
                            default -> Map.of("usage", Map.of("sessions", 1L));
                        });
    }

    private Map<String, Object> answer(String query, Map<String, Object> arguments) {
        var request = new TraceStep.Request(SESSION, "alice", "publish", TOPIC, 1, 2);
        var receiver = new TraceStep.SessionPeer(SESSION, "alice");
        monitor.onStep(
                new TraceStep(
                        TraceStep.Kind.ROUTED, request, receiver, () -> "sent", Payload.of(1L)));
        var call = new ManagementCall(session(1), REALM, arguments, arguments);
        Payload answer = procedures.get(query).handler().handle(call).toCompletableFuture().join();
        return Dict.copyOf((Map<?, ?>) answer.args().getFirst()).asMap();
    }

    /** Calls the procedure that has the name of a query, and returns a sample. */
    private Map<String, Object> call(
            String query, Function<Map<String, Object>, Map<String, Object>> otherNode) {
        var sample = new TreeMap<String, Object>();
        NodeAggregator aggregator = procedures.get(query).aggregator();
        Map<String, Object> trace = Map.of("authid", "alice", "payloads", true);
        var call =
                new ManagementCall(
                        session(1),
                        REALM,
                        Map.of("session", SESSION, "id", traceId, "data", trace),
                        Map.of("metrics", "jvm_info"));
        ManagementCall part = aggregator.split(call, new TreeSet<>(Set.of("n2"))).get("n2");
        Map<String, Object> arguments = part == call ? call.keywords() : part.arguments();
        Map<String, Object> answer = otherNode.apply(arguments);
        traceId = Dict.of(arguments).string("id", traceId);
        sample.put(ARGUMENTS, arguments);
        sample.put(ANSWER, answer);
        sample.put(
                RESULT,
                aggregator.merge(
                        call,
                        new NodeResults(
                                "n1", new TreeMap<>(Map.of("n2", answer)), new TreeMap<>())));
        return sample;
    }

    private Map<String, byte[]> record() {
        var samples = new LinkedHashMap<String, byte[]>();
        for (String query : procedures.keySet()) {
            samples.put(query, Json.write(call(query, arguments -> answer(query, arguments))));
        }
        return samples;
    }

    /** Returns the name and the content of the samples of all supported versions. */
    private static List<Map.Entry<String, Dict>> frozenSamples() throws InvalidJsonException {
        var samples = new ArrayList<Map.Entry<String, Dict>>();
        for (Map<String, byte[]> version : FROZEN.ofSupportedVersions()) {
            for (var sample : version.entrySet()) {
                Dict content = Dict.copyOf((Map<?, ?>) Json.read(sample.getValue()));
                samples.add(Map.entry(sample.getKey(), content));
            }
        }
        return samples;
    }

    private static Map<String, Object> withUnknownKey(Dict object) {
        var extended = new HashMap<>(object.asMap());
        extended.put("newer", List.of(1L));
        return extended;
    }

    /** Returns the path and the type of each value. */
    private static Set<String> shapeOf(String path, Object value) {
        var shape = new TreeSet<String>();
        switch (value) {
            case Map<?, ?> object ->
                    object.forEach(
                            (key, member) ->
                                    shape.addAll(
                                            shapeOf(
                                                    path + "/" + key,
                                                    CURSORS.contains(key) ? Map.of() : member)));
            case List<?> list -> list.forEach(item -> shape.addAll(shapeOf(path + "[]", item)));
            case Number number -> shape.add(path + ": number");
            default -> shape.add(path + ": " + value.getClass().getSimpleName());
        }
        shape.add(path);
        return shape;
    }

    private static void assertCovers(String query, String part, Object current, Dict frozen) {
        assertThat(shapeOf(part, current))
                .as("%s; see \"Changing what nodes exchange\" in CONTRIBUTING.md", query)
                .containsAll(shapeOf(part, frozen.get(part)));
    }

    @Test
    void hasSampleOfEveryQuery() throws Exception {
        FROZEN.updateOnRequest(this::record);

        assertThat(FROZEN.ofSupportedVersions().getLast()).containsOnlyKeys(procedures.keySet());
    }

    @Test
    void answersFrozenQueriesAndSkipsUnknownArguments() throws InvalidJsonException {
        for (var sample : frozenSamples()) {
            Dict frozen = sample.getValue();

            Object answer = answer(sample.getKey(), withUnknownKey(frozen.dict(ARGUMENTS)));

            assertCovers(sample.getKey(), ANSWER, answer, frozen);
        }
    }

    @Test
    void mergesFrozenAnswersAndSkipsUnknownKeys() throws InvalidJsonException {
        for (var sample : frozenSamples()) {
            Dict frozen = sample.getValue();

            Map<String, Object> current =
                    call(sample.getKey(), arguments -> withUnknownKey(frozen.dict(ANSWER)));

            assertCovers(sample.getKey(), ARGUMENTS, current.get(ARGUMENTS), frozen);
            assertCovers(sample.getKey(), RESULT, current.get(RESULT), frozen);
        }
    }
}
