package io.patchbay.traffic;

import static io.patchbay.api.management.ManagementProcedure.inRealm;
import static io.patchbay.api.management.Parameter.keyword;
import static io.patchbay.api.management.Parameter.required;
import static io.patchbay.api.management.Schema.BOOLEAN;
import static io.patchbay.api.management.Schema.INTEGER;
import static io.patchbay.api.management.Schema.STRING;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.NodeResults;
import io.patchbay.api.management.Parameter;
import io.patchbay.api.management.Schema;
import io.patchbay.api.permission.Action;
import io.patchbay.api.session.WampException;
import io.patchbay.spi.realm.RealmDirectory;
import io.patchbay.spi.traffic.TraceStep;
import io.patchbay.support.crypto.RandomSecrets;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The {@code bondy.trace.*} procedures, and this node's answers to them. Each node buffers its own
 * steps, and a cursor holds the reader's position on each, so any node can serve any call.
 */
record TraceProcedures(NodeTraffic node, QueryWorker queries) {
    private static final String START = "trace.start";
    private static final String READ = "trace.read";
    private static final String STOP = "trace.stop";
    private static final String ID = "id";
    private static final String DURATION = "duration";
    private static final String PAYLOADS = "payloads";
    private static final String AFTER = "after";
    private static final String STEPS = "steps";
    private static final String RUNNING = "running";
    private static final String SKIPPED = "skipped";
    private static final String POSITION = "position";
    private static final String OPERATOR = "operator";
    private static final int DEFAULT_SECONDS = 60;
    private static final int MAX_SECONDS = 600;
    private static final int ID_BYTES = 12;

    private static final Schema REQUEST =
            Schema.object("TraceRequest")
                    .optional(STRING, "authid", "uri")
                    .optional(INTEGER, "session")
                    .optional(Schema.enumOf("exact", "prefix", "wildcard"), "match")
                    .optional(INTEGER.describedAs("Seconds, at most 600; 60 by default"), DURATION)
                    .optional(BOOLEAN.describedAs("Requires `patchbay.read_payloads`"), PAYLOADS)
                    .closed();
    private static final Schema STEP =
            Schema.object("TraceStep")
                    .required(INTEGER, "time", "time_us", "session")
                    .required(Rows.enumOf(Rows.namesOf(TraceStep.Kind.values())), "step")
                    .required(STRING, Rows.NODE, "authid")
                    .optional(
                            STRING,
                            "action",
                            "uri",
                            "peer_authid",
                            "peer_node",
                            "detail",
                            Trace.PAYLOAD)
                    .optional(INTEGER, "request", "publication", "peer_session", "payload_bytes");

    List<ManagementProcedure> procedures() {
        Parameter id = required(ID, STRING);
        return List.of(
                inRealm(
                                START,
                                "Start to trace the messages of a user, session or URI",
                                required("data", REQUEST))
                        .onEveryNode(
                                new QueryAggregator(
                                        TraceProcedures::parseStart,
                                        (call, answers) -> union(answers)))
                        .returns(
                                Rows.resultType("Trace")
                                        .required(STRING, ID)
                                        .required(INTEGER, "expires"))
                        .route("POST /realms/{realm}/traces", 201)
                        .runs(call -> queries.answer(call, this::startLocally)),
                inRealm(READ, "Read the steps of a trace", id, keyword(AFTER, STRING))
                        .onEveryNode(
                                new QueryAggregator(
                                        TraceProcedures::parseRead, TraceProcedures::merge))
                        .returns(
                                Rows.resultType("TracePage")
                                        .required(STEP.list(), STEPS)
                                        .required(STRING, "cursor")
                                        .required(BOOLEAN, RUNNING)
                                        .required(INTEGER, SKIPPED))
                        .route("GET /realms/{realm}/traces/{id}")
                        .runs(call -> queries.answer(call, this::readLocally)),
                inRealm(STOP, "Stop a trace, and return what it has traced", id)
                        .onEveryNode(
                                new QueryAggregator(
                                        call -> Map.of(ID, call.stringArg(ID)),
                                        (call, answers) -> mergeStop(answers)))
                        .returns(
                                Rows.resultType("StoppedTrace")
                                        .required(STRING, "uri")
                                        .optional(STRING, "authid")
                                        .optional(INTEGER, "session"))
                        .route("DELETE /realms/{realm}/traces/{id}")
                        .runs(call -> queries.answer(call, this::stopLocally)));
    }

    private Map<String, Object> stopLocally(Uri realm, Dict arguments) {
        Optional<Trace> trace = find(realm, arguments);
        trace.ifPresent(found -> node.traces.stop(found, System.nanoTime()));
        return trace.map(found -> found.filter.describe()).orElse(Map.of());
    }

    private static Map<String, Object> parseStart(ManagementCall call) {
        Map<String, Object> arguments = parse(call);
        if (arguments.get(PAYLOADS) instanceof Boolean wanted && wanted && !mayReadPayloads(call)) {
            throw ManagementError.exception(
                    WampError.NOT_AUTHORIZED,
                    Action.READ_PAYLOADS.permission() + " on 'bondy." + START + "' is not granted");
        }
        String id = RandomSecrets.base64Url(ID_BYTES);
        arguments.put(ID, id);
        arguments.put(OPERATOR, call.caller().realm().equals(RealmDirectory.MASTER));
        return arguments;
    }

    private static Map<String, Object> parse(ManagementCall call) {
        try {
            ConfigReader data = ConfigReader.of("data", call.dictArg("data"));
            data.rejectUnknownKeys(REQUEST.members().keySet());
            var arguments = new HashMap<>(TraceFilter.read(data).toMap());
            arguments.put(DURATION, data.getLong(DURATION, DEFAULT_SECONDS, 1, MAX_SECONDS));
            arguments.put(PAYLOADS, data.getBoolean(PAYLOADS, false));
            return arguments;
        } catch (ConfigException e) {
            throw ManagementError.exception(ManagementError.INVALID_VALUE, e.getMessage(), "data");
        }
    }

    private static boolean mayReadPayloads(ManagementCall call) {
        return call.caller()
                .permissions()
                .isAllowed(Action.READ_PAYLOADS, Uri.of("bondy." + START), MatchPolicy.EXACT);
    }

    private Map<String, Object> startLocally(Uri realm, Dict arguments) {
        var trace =
                new Trace(
                        node.realm(realm),
                        TraceFilter.read(ConfigReader.of(arguments.asMap())),
                        arguments.bool(PAYLOADS, false),
                        arguments.bool(OPERATOR, false),
                        System.nanoTime()
                                + TimeUnit.SECONDS.toNanos(arguments.integer(DURATION, 0)));
        node.traces.start(arguments.string(ID, ""), trace);
        long expires = System.currentTimeMillis() + 1000 * arguments.integer(DURATION, 0);
        return Map.of(ID, arguments.string(ID, ""), "expires", expires);
    }

    private Optional<Trace> find(Uri realm, Dict arguments) {
        return node.traces.find(node.realm(realm), arguments.string(ID, ""));
    }

    private static Map<String, Object> parseRead(ManagementCall call) {
        return Map.of(ID, call.stringArg(ID), AFTER, parseCursor(call.stringKwarg(AFTER, "")));
    }

    private Map<String, Object> readLocally(Uri realm, Dict arguments) {
        Trace trace = find(realm, arguments).orElse(null);
        if (trace == null) {
            return Map.of();
        }
        Trace.Page page = trace.read(arguments.dict(AFTER).integer(trace.key, 0));
        return Map.of(
                STEPS,
                page.steps(),
                POSITION,
                Map.of(trace.key, page.position()),
                SKIPPED,
                page.skipped(),
                RUNNING,
                trace.isRunning());
    }

    private static Map<String, Object> merge(ManagementCall call, NodeResults answers) {
        List<String> missing = nodesWithoutTrace(answers);
        var positions = new TreeMap<>(parseCursor(call.stringKwarg(AFTER, "")));
        Collection<Dict> pages = answers.byNode().values();
        pages.forEach(page -> positions.putAll(page.dict(POSITION).asMap()));
        List<Map<String, Object>> steps =
                Rows.ofAllNodes(answers, STEPS)
                        .sorted(Comparator.comparingDouble(step -> Rows.number(step, "time_us")))
                        .toList();
        if (!mayReadPayloads(call)) {
            steps.forEach(step -> step.remove(Trace.PAYLOAD));
        }
        return Map.of(
                STEPS,
                steps,
                "cursor",
                positions.entrySet().stream()
                        .map(each -> each.getKey() + "." + each.getValue())
                        .collect(Collectors.joining(".")),
                RUNNING,
                pages.stream().anyMatch(page -> page.bool(RUNNING, false)),
                SKIPPED,
                pages.stream().mapToLong(page -> page.integer(SKIPPED, 0)).sum(),
                Rows.UNANSWERED,
                missing);
    }

    /** Parses alternating keys and positions, separated by dots. */
    private static Map<String, Object> parseCursor(String cursor) {
        var positions = new HashMap<String, Object>();
        String[] parts = cursor.isEmpty() ? new String[0] : cursor.split("\\.", -1);
        for (int i = 0; i < parts.length; i += 2) {
            if (i + 1 == parts.length || !parts[i + 1].matches("\\d{1,15}")) {
                throw ManagementError.exception(
                        ManagementError.INVALID_VALUE,
                        "keyword argument 'after' is not the cursor of an earlier result",
                        AFTER);
            }
            positions.put(parts[i], Long.parseLong(parts[i + 1]));
        }
        return positions;
    }

    /** Reports success only if all nodes have stopped, so that the caller can repeat the call. */
    private static Map<String, Object> mergeStop(NodeResults answers) {
        nodesWithoutTrace(answers);
        answers.requireAll("stopped the trace");
        return union(answers);
    }

    private static Map<String, Object> union(NodeResults answers) {
        var members = new HashMap<String, Object>();
        answers.byNode().values().forEach(answer -> members.putAll(answer.asMap()));
        return members;
    }

    /**
     * Returns the nodes that did not answer or have joined after the start.
     *
     * @throws WampException if no node has the trace
     */
    private static List<String> nodesWithoutTrace(NodeResults answers) {
        List<String> unaware =
                answers.byNode().entrySet().stream()
                        .filter(answer -> answer.getValue().isEmpty())
                        .map(Map.Entry::getKey)
                        .toList();
        if (unaware.size() == answers.byNode().size()) {
            throw ManagementError.exception(
                    ManagementError.NOT_FOUND,
                    "there is no such trace, or it ended more than a minute ago",
                    ID);
        }
        return Stream.concat(unaware.stream(), answers.unanswered().stream()).sorted().toList();
    }
}
