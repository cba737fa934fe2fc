package io.patchbay.bridge;

import static io.patchbay.api.management.ManagementProcedure.onMaster;
import static io.patchbay.api.management.Parameter.keyword;
import static io.patchbay.api.management.Parameter.optional;
import static io.patchbay.api.management.Parameter.required;
import static io.patchbay.api.management.Schema.ANY;
import static io.patchbay.api.management.Schema.BOOLEAN;
import static io.patchbay.api.management.Schema.INTEGER;
import static io.patchbay.api.management.Schema.OBJECT;
import static io.patchbay.api.management.Schema.STRING;
import static io.patchbay.api.management.Schema.anyOf;
import static io.patchbay.api.management.Schema.enumOf;
import static io.patchbay.api.management.Schema.mapOf;
import static io.patchbay.api.management.Schema.object;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.Parameter;
import io.patchbay.api.management.Schema;
import io.patchbay.api.session.WampException;
import io.patchbay.bridge.config.BridgeSpecRepository;
import io.patchbay.bridge.convert.ConversionException;
import io.patchbay.bridge.inbound.InboundMapping;
import io.patchbay.bridge.mapping.RunningMapping;
import io.patchbay.bridge.queue.DeadLetter;
import io.patchbay.bridge.spec.LinkSpec;
import io.patchbay.bridge.spec.MappingSpec;
import io.patchbay.bridge.support.ConnectorException;
import io.patchbay.bridge.support.ConversionMemory;
import io.patchbay.bridge.support.ErrorMessages;
import io.patchbay.bridge.support.ReplayRejectedException;
import io.patchbay.expression.InvalidExpressionException;
import io.patchbay.json.JsonValues;
import io.patchbay.support.spec.SecretReferences;
import io.patchbay.support.spec.SpecRepository;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.format.DecodeBudget;
import io.patchbay.wamp.format.DecodeLimitException;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;

/** The {@code bondy.bridge.*} management procedures. */
final class BridgeProcedures {
    private static final String NAME = "name";
    private static final String LINK = "link";
    private static final String MAPPING = "mapping";
    private static final String POSITION = "position";
    private static final String ERROR = "error";

    private static final Schema LINK_SPEC =
            object("Link")
                    .optional(STRING, NAME)
                    .required(STRING, "connector")
                    .with("additionalProperties", true);
    private static final Schema LINK_DETAILS =
            LINK_SPEC.extend("LinkDetails").required(STRING, NAME).optional(STRING, ERROR);
    private static final Schema MATCH =
            object().required(STRING, "realm", "topic")
                    .optional(OBJECT, "options")
                    .optional(BOOLEAN, "include_private");
    private static final Schema MAPPING_SPEC =
            object("Mapping")
                    .optional(STRING, NAME)
                    .required(STRING, LINK)
                    .optional(MATCH, "match")
                    .optional(OBJECT, "from")
                    .optional(ANY, "filter")
                    .required(OBJECT, "action")
                    .optional(enumOf("at_least_once", "at_most_once"), "delivery")
                    .optional(OBJECT, "queue", "retry", "dead_letters", "meta")
                    .optional(INTEGER, "shards")
                    .optional(BOOLEAN, "paused", "ready");
    private static final Schema OFFSETS =
            object("Position")
                    .describedAs(
                            "The position at which an inbound mapping continues; the connector defines its members")
                    .with("additionalProperties", true);
    private static final Schema STATUS =
            object("MappingStatus")
                    .required(STRING, NAME, LINK, "state")
                    .optional(STRING, ERROR, "last_error")
                    .optional(INTEGER, "received", "recovered", "returned", "delivered", "retried")
                    .optional(INTEGER, "failed", "filtered", "looped", "lost_by_subscribers")
                    .optional(INTEGER, "dead_letters", "queued", "queued_bytes", "oldest_ms")
                    .optional(INTEGER, "failover_events", "last_error_time")
                    .optional(
                            OBJECT.list().describedAs("With `node=*`, the status on each node"),
                            "nodes")
                    .optional(mapOf(INTEGER), "dropped");
    private static final Schema DEAD_LETTER =
            object("DeadLetter")
                    .required(STRING.describedAs("`NODE:NUMBER`"), "id")
                    .required(STRING, "node")
                    .required(INTEGER, "time")
                    .required(STRING, "cause")
                    .optional(ANY, "content");

    private final BridgeController control;
    private final BridgeSpecRepository specs;
    private final LinkAndMappingManager bridges;
    private final SpecValidator validator;
    private final SpecRepository<LinkSpec> links;
    private final SpecRepository<MappingSpec> mappings;
    private final Executor worker;

    /**
     * Creates the procedures.
     *
     * @param worker the executor for blocking file operations
     */
    BridgeProcedures(
            BridgeController control,
            BridgeSpecRepository specs,
            LinkAndMappingManager bridges,
            SpecValidator validator,
            Executor worker) {
        this.specs = specs;
        this.validator = validator;
        this.bridges = bridges;
        this.control = control;
        this.links = specs.linkRepository();
        this.mappings = specs.mappingRepository();
        this.worker = worker;
    }

    Collection<ManagementProcedure> procedures() {
        Parameter name = required(NAME, STRING);
        Parameter link = required(LINK, LINK_SPEC);
        Parameter mapping = required(MAPPING, MAPPING_SPEC);
        Parameter ids = optional("ids", anyOf(STRING, STRING.list()));
        return List.of(
                onMaster(
                                "bridge.connector.list",
                                "List the connectors of a node with their settings")
                        .onNode()
                        .returns(ConnectorView.SCHEMA.list())
                        .route("GET /bridge_connectors")
                        .handledBy(onWorker(call -> result(describeConnectors()))),
                onMaster("bridge.link.add", "Add a broker link", link)
                        .replicated()
                        .returns(LINK_DETAILS)
                        .route("POST /bridge_links", 201)
                        .handledBy(onWorker(this::addLink)),
                onMaster("bridge.link.update", "Replace a broker link", name, link)
                        .replicated()
                        .returns(LINK_DETAILS)
                        .route("PUT /bridge_links/{link}")
                        .handledBy(onWorker(this::updateLink)),
                onMaster(
                                "bridge.link.test",
                                "Connect with a link without storing it; a name alone selects a stored link",
                                required(LINK, OBJECT))
                        .onNode()
                        .returns(object("LinkTest").required(STRING, NAME, "result"))
                        .route("POST /services/test_bridge_link")
                        .handledBy(onWorker(this::testLink)),
                onMaster("bridge.link.remove", "Remove a broker link", name)
                        .replicated()
                        .route("DELETE /bridge_links/{link}")
                        .handledBy(call -> remove(call, links)),
                onMaster("bridge.link.get", "Get a broker link", name)
                        .onNode()
                        .returns(LINK_DETAILS)
                        .route("GET /bridge_links/{link}")
                        .answers(call -> describeLink(requireLink(call))),
                onMaster("bridge.link.list", "List the broker links")
                        .onNode()
                        .returns(LINK_DETAILS.list())
                        .route("GET /bridge_links")
                        .answers(call -> specs.links().stream().map(this::describeLink).toList()),
                onMaster("bridge.add", "Add a mapping", mapping)
                        .replicated()
                        .returns(MAPPING_SPEC)
                        .route("POST /bridges", 201)
                        .handledBy(onWorker(this::add)),
                onMaster("bridge.update", "Replace a mapping", name, mapping)
                        .replicated()
                        .returns(MAPPING_SPEC)
                        .route("PUT /bridges/{mapping}")
                        .handledBy(onWorker(this::update)),
                onMaster("bridge.remove", "Remove a mapping", name)
                        .replicated()
                        .route("DELETE /bridges/{mapping}")
                        .handledBy(call -> remove(call, mappings)),
                onMaster("bridge.get", "Get a mapping", name)
                        .replicated()
                        .returns(MAPPING_SPEC)
                        .route("GET /bridges/{mapping}")
                        .answers(call -> describeMapping(requireMappingSpec(call))),
                onMaster("bridge.list", "List the mappings")
                        .replicated()
                        .returns(MAPPING_SPEC.list())
                        .route("GET /bridges")
                        .answers(
                                call ->
                                        specs.mappings().stream()
                                                .map(this::describeMapping)
                                                .toList()),
                onMaster("bridge.pause", "Pause a mapping", name)
                        .replicated()
                        .route("PUT /bridges/{mapping}/paused")
                        .handledBy(call -> pause(call, true)),
                onMaster("bridge.resume", "Resume a mapping", name)
                        .replicated()
                        .route("DELETE /bridges/{mapping}/paused")
                        .handledBy(call -> pause(call, false)),
                onMaster("bridge.restart", "Restart a mapping", name)
                        .onEveryNode(
                                (call, results) -> {
                                    results.requireAll("restarted the mapping");
                                    return true;
                                })
                        .route("POST /bridges/{mapping}/restart")
                        .handledBy(this::restart),
                onMaster(
                                "bridge.skip",
                                "Make and count dead letters of the records that are being retried",
                                name)
                        .onEveryNode((call, results) -> ClusterDeadLetters.count(results, "made"))
                        .returns(INTEGER)
                        .route("POST /bridges/{mapping}/skip")
                        .handledBy(this::skip),
                onMaster(
                                "bridge.offsets.reset",
                                "Reset the offsets of a paused inbound mapping",
                                name,
                                required(POSITION, OFFSETS))
                        .replicated()
                        .returns(OBJECT.list())
                        .route("PUT /bridges/{mapping}/offsets")
                        .handledBy(onWorker(this::resetOffsets)),
                onMaster("bridge.status", "Get the status of a mapping", optional(NAME, STRING))
                        .onNode(StatusTotals::merge)
                        .returns(STATUS)
                        .route("GET /bridges/{mapping}/status")
                        .answers(this::status),
                onMaster("bridge.check", "Dry-run a mapping", mapping, optional("sample", OBJECT))
                        .onNode()
                        .returns(OBJECT)
                        .readOnly()
                        .route("POST /services/check_bridge")
                        .handledBy(onWorker(this::check)),
                onMaster(
                                "bridge.dead_letter.list",
                                "List the dead letters of a mapping, by default 100",
                                name,
                                Parameter.limit(ClusterDeadLetters.MAX_PAGE_SIZE),
                                keyword("after", STRING))
                        .onEveryNode(new ClusterDeadLetters.Listing())
                        .returns(DEAD_LETTER.list())
                        .route("GET /bridges/{mapping}/dead_letters")
                        .handledBy(this::listDeadLetters),
                onMaster("bridge.dead_letter.replay", "Replay and count dead letters", name, ids)
                        .onEveryNode(new ClusterDeadLetters.Change("replayed"))
                        .returns(INTEGER)
                        .route("POST /bridges/{mapping}/dead_letters")
                        .handledBy(this::replay),
                onMaster("bridge.dead_letter.purge", "Purge and count dead letters", name, ids)
                        .onEveryNode(new ClusterDeadLetters.Change("purged"))
                        .returns(INTEGER)
                        .route("DELETE /bridges/{mapping}/dead_letters")
                        .handledBy(this::purge));
    }

    private static CompletionStage<Payload> result(Object result) {
        return CompletableFuture.completedStage(Payload.of(result));
    }

    /** Leaves the caller's thread, because validation calls plug-ins and reads files. */
    private ManagementProcedure.Handler onWorker(ManagementProcedure.Handler handler) {
        return call ->
                CompletableFuture.completedFuture(call).thenComposeAsync(handler::handle, worker);
    }

    private List<Map<String, Object>> describeConnectors() {
        return bridges.settingTypes().entrySet().stream()
                .map(connector -> ConnectorView.of(connector.getKey(), connector.getValue()))
                .toList();
    }

    private CompletionStage<Payload> addLink(ManagementCall call) {
        LinkSpec spec = readLink(SecretReferences.restoreRedacted(call.dictArg(LINK), Map.of()));
        var stored = links.add(control.store(), spec.name(), spec.toJson());
        return apply(stored, Payload.of(describeLink(spec)));
    }

    private CompletionStage<Payload> updateLink(ManagementCall call) {
        LinkSpec previous = requireLink(call);
        var json = SecretReferences.restoreRedacted(call.dictArg(LINK), previous.toJson());
        SpecRepository.keepName(json, previous.name(), LINK);
        LinkSpec spec = readLink(json);
        requireSupportForMappings(spec);
        var stored = links.put(control.store(), spec.name(), spec.toJson());
        return apply(stored, Payload.of(describeLink(spec)));
    }

    private CompletionStage<Payload> testLink(ManagementCall call) {
        LinkSpec link = linkToTest(call.dictArg(LINK));
        try {
            return result(Map.of(NAME, link.name(), "result", bridges.test(link)));
        } catch (Exception e) {
            String message =
                    "the test of link %s failed: %s".formatted(link.name(), e.getMessage());
            throw ManagementError.exception(ManagementError.INVALID_VALUE, message, LINK);
        }
    }

    private LinkSpec linkToTest(Map<String, Object> json) {
        String name = String.valueOf(json.get(NAME));
        if (json.keySet().equals(Set.of(NAME))) {
            return links.require(name);
        }
        LinkSpec previous = links.all().get(name);
        return readLink(
                SecretReferences.restoreRedacted(
                        json, previous == null ? Map.of() : previous.toJson()));
    }

    /** Rejects a change that would break a mapping, such as another connector or version. */
    private void requireSupportForMappings(LinkSpec link) {
        for (MappingSpec mapping : specs.mappings()) {
            if (mapping.link().equals(link.name())
                    && findError(mapping, links.all().get(link.name())).isEmpty()) {
                Optional<String> error = findError(mapping, link);
                if (error.isPresent()) {
                    throw ManagementError.exception(
                            ManagementError.INVALID_VALUE,
                            "the changed link does not support " + error.get(),
                            LINK);
                }
            }
        }
    }

    private Optional<String> findError(MappingSpec mapping, @Nullable LinkSpec link) {
        try {
            validator.validateOptions(mapping, link);
            return Optional.empty();
        } catch (ConfigException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private LinkSpec readLink(Map<String, Object> json) {
        json.remove(ERROR); // read-only field that clients may echo back
        return links.parse(
                json,
                LINK,
                link -> {
                    validator.validateLink(link);
                    var changed = new HashMap<>(links.all());
                    changed.put(link.name(), link);
                    validator.validateClientIds(
                            mappings.all().values(),
                            changed,
                            mapping -> mapping.link().equals(link.name()));
                });
    }

    private LinkSpec requireLink(ManagementCall call) {
        return links.require(call.stringArg(NAME));
    }

    private Map<String, Object> describeLink(LinkSpec spec) {
        Map<String, Object> view = new SpecRedactor(bridges).redact(spec);
        view.put(ERROR, Objects.toString(bridges.linkError(spec.name()), ""));
        return view;
    }

    private Map<String, Object> describeMapping(MappingSpec spec) {
        return new SpecRedactor(bridges).redact(spec, links.all().get(spec.link()));
    }

    private CompletionStage<Payload> add(ManagementCall call) {
        MappingSpec spec = readAndValidate(SpecRedactor.restore(call.dictArg(MAPPING), Map.of()));
        return apply(
                mappings.add(control.store(), spec.name(), spec.json()),
                Payload.of(describeMapping(spec)));
    }

    private CompletionStage<Payload> update(ManagementCall call) {
        MappingSpec previous = requireMappingSpec(call);
        var json = SpecRedactor.restore(call.dictArg(MAPPING), previous.json());
        SpecRepository.keepName(json, previous.name(), MAPPING);
        MappingSpec spec = readAndValidate(json);
        return apply(
                mappings.put(control.store(), spec.name(), json),
                Payload.of(describeMapping(spec)));
    }

    private MappingSpec readAndValidate(Map<String, Object> json) {
        return mappings.parse(
                json,
                MAPPING,
                spec -> {
                    validate(spec);
                    var changed = new HashMap<>(mappings.all());
                    changed.put(spec.name(), spec);
                    validator.validateClientIds(changed.values(), links.all(), spec::equals);
                });
    }

    private void validate(MappingSpec spec) {
        validator.validateMapping(spec, links.all().get(spec.link()));
    }

    private MappingSpec requireMappingSpec(ManagementCall call) {
        return specs.requireMapping(call.stringArg(NAME));
    }

    private CompletionStage<Payload> pause(ManagementCall call, boolean isPaused) {
        String name = call.stringArg(NAME);
        return apply(specs.pause(control.store(), name, isPaused), Payload.EMPTY);
    }

    private CompletionStage<Payload> restart(ManagementCall call) {
        String name = requireMappingSpec(call).name();
        return CompletableFuture.runAsync(() -> bridges.restart(name), worker)
                .thenApply(ignored -> Payload.EMPTY);
    }

    private CompletionStage<Payload> skip(ManagementCall call) {
        return runningMapping(call)
                .skip()
                .handle(
                        (count, failure) -> {
                            if (failure == null) {
                                return Payload.of((long) count);
                            }
                            throw ManagementError.exception(
                                    WampError.UNAVAILABLE,
                                    ErrorMessages.unwrap(failure) instanceof TimeoutException
                                            ? "the mapping is waiting for its connector, the disk or memory; try again"
                                            : ErrorMessages.describe(failure));
                        });
    }

    private CompletionStage<Payload> resetOffsets(ManagementCall call) {
        if (!(runningMapping(call) instanceof InboundMapping mapping)) {
            throw ManagementError.exception(
                    ManagementError.INVALID_VALUE, "only an inbound mapping has offsets", NAME);
        }
        if (!mapping.spec().isPaused()) {
            throw ManagementError.exception(
                    ManagementError.INVALID_VALUE,
                    "pause the mapping before resetting its offsets",
                    NAME);
        }
        ConfigReader position = ConfigReader.of(POSITION, call.dictArg(POSITION));
        try {
            return result(mapping.resetOffsets(position));
        } catch (ConfigException | UnsupportedOperationException e) {
            throw ManagementError.exception(
                    ManagementError.INVALID_VALUE, String.valueOf(e.getMessage()), POSITION);
        } catch (Exception e) {
            throw ManagementError.exception(WampError.UNAVAILABLE, ErrorMessages.describe(e));
        }
    }

    private CompletionStage<Payload> remove(ManagementCall call, SpecRepository<?> repository) {
        String name = call.stringArg(NAME);
        return apply(repository.remove(control.store(), name), Payload.EMPTY);
    }

    private CompletionStage<Payload> apply(CompletionStage<Void> commit, Payload result) {
        return commit.thenCompose(ignored -> control.reconcile()).thenApply(ignored -> result);
    }

    private Object status(ManagementCall call) {
        if (!call.has(NAME)) {
            return bridges.statuses();
        }
        Map<String, Object> unstarted = bridges.unstartedStatuses().get(call.stringArg(NAME));
        return unstarted != null ? unstarted : runningMapping(call).status();
    }

    private RunningMapping runningMapping(ManagementCall call) {
        String name = call.stringArg(NAME);
        Map<String, Object> unstarted = bridges.unstartedStatuses().get(name);
        if (unstarted != null) {
            throw ManagementError.exception(
                    WampError.UNAVAILABLE, "mapping " + name + ": " + unstarted.get(ERROR));
        }
        return bridges.mapping(name).orElseThrow(() -> mappings.notFound(name));
    }

    private CompletionStage<Payload> check(ManagementCall call) {
        var json = call.dictArg(MAPPING);
        json.putIfAbsent(NAME, "check");
        MappingSpec spec = mappings.parse(json, MAPPING, this::validate);
        // Unlike a stored document, a sample may contain binary values.
        Object given = call.arguments().get("sample");
        Map<String, Object> sample =
                given == null || given instanceof Map
                        ? JsonValues.toMap(given)
                        : call.dictArg("sample");
        try {
            return result(MappingDryRun.of(spec, bridges).preview(sample));
        } catch (ConfigException
                | ConnectorException
                | InvalidExpressionException
                | ConversionException e) {
            String argument = e instanceof ConversionException ? "sample" : MAPPING;
            throw ManagementError.exception(
                    ManagementError.INVALID_VALUE, String.valueOf(e.getMessage()), argument);
        }
    }

    private CompletionStage<Payload> listDeadLetters(ManagementCall call) {
        RunningMapping mapping = runningMapping(call);
        int limit = ClusterDeadLetters.limit(call);
        long after = call.longKwarg("after", Long.MAX_VALUE, 0) - 1;
        return runAsync(
                () -> {
                    List<DeadLetter> page = mapping.deadLetters.list(after, limit);
                    boolean hasMore =
                            !page.isEmpty()
                                    && !mapping.deadLetters.list(page.getLast().id(), 1).isEmpty();
                    return ClusterDeadLetters.page(describe(mapping, page), hasMore);
                });
    }

    private static List<Map<String, Object>> describe(
            RunningMapping mapping, List<DeadLetter> page) {
        try (var memory = ConversionMemory.outbound()) {
            DecodeBudget budget = memory.newBudget();
            return page.stream().map(deadLetter -> describe(mapping, deadLetter, budget)).toList();
        }
    }

    private static Map<String, Object> describe(
            RunningMapping mapping, DeadLetter deadLetter, DecodeBudget budget) {
        var entry = new LinkedHashMap<String, Object>();
        entry.put("id", deadLetter.id() + 1);
        entry.put("time", deadLetter.time());
        entry.put("cause", deadLetter.cause());
        try {
            entry.put("content", mapping.describe(deadLetter, budget));
        } catch (DecodeLimitException e) {
            if (e.isTemporary()) {
                throw WampException.of(e);
            }
            entry.put("content", Map.of("unreadable", String.valueOf(e.getMessage())));
        }
        return entry;
    }

    private CompletionStage<Payload> replay(ManagementCall call) {
        RunningMapping mapping = runningMapping(call);
        List<Long> ids = ids(call);
        return runAsync(() -> (long) mapping.replay(requireDeadLetters(mapping, ids)));
    }

    private CompletionStage<Payload> purge(ManagementCall call) {
        RunningMapping mapping = runningMapping(call);
        List<Long> ids = ids(call);
        return runAsync(
                () ->
                        (long)
                                mapping.deadLetters.remove(
                                        mapping.selectDeadLetterIds(
                                                requireDeadLetters(mapping, ids))));
    }

    /** Returns the IDs, or fails before anything is changed if one of them does not exist. */
    private static List<Long> requireDeadLetters(RunningMapping mapping, List<Long> ids) {
        var missing = new TreeSet<>(ids);
        if (!missing.isEmpty()) {
            mapping.deadLetters.ids().forEach(missing::remove);
        }
        if (!missing.isEmpty()) {
            throw ManagementError.exception(
                    ManagementError.NOT_FOUND,
                    "mapping %s has no dead letter with the number %d"
                            .formatted(mapping.spec().name(), missing.first() + 1),
                    "ids");
        }
        return ids;
    }

    /**
     * Converts the numbers of this node, which start at 1, to internal IDs. An empty list selects
     * all dead letters.
     */
    private static List<Long> ids(ManagementCall call) {
        return Dict.of(call.arguments()).ids("ids").stream().map(id -> id - 1).toList();
    }

    /** A task that performs blocking file I/O. */
    private interface IoTask {
        Object run() throws IOException;
    }

    private CompletionStage<Payload> runAsync(IoTask task) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return Payload.of(task.run());
                    } catch (ReplayRejectedException e) {
                        throw ManagementError.exception(
                                ManagementError.INVALID_VALUE,
                                String.valueOf(e.getMessage()),
                                "ids");
                    } catch (IOException e) {
                        throw ManagementError.exception(
                                WampError.UNAVAILABLE, String.valueOf(e.getMessage()));
                    }
                },
                worker);
    }
}
