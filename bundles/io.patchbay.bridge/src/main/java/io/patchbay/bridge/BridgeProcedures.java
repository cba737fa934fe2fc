package io.patchbay.bridge;

import static io.patchbay.api.management.ManagementProcedure.onMaster;
import static io.patchbay.bridge.config.BridgeSpecRepository.PAUSED;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.bridge.config.BridgeSpecRepository;
import io.patchbay.bridge.convert.ConversionException;
import io.patchbay.bridge.inbound.InboundMapping;
import io.patchbay.bridge.mapping.RunningMapping;
import io.patchbay.bridge.queue.DeadLetter;
import io.patchbay.bridge.spec.LinkSpec;
import io.patchbay.bridge.spec.MappingSpec;
import io.patchbay.bridge.support.ConnectorException;
import io.patchbay.bridge.support.ErrorMessages;
import io.patchbay.bridge.support.ReplayRejectedException;
import io.patchbay.expression.InvalidExpressionException;
import io.patchbay.spi.store.Store;
import io.patchbay.support.secret.SecretReferences;
import io.patchbay.support.spec.SpecRepository;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * The {@code bondy.bridge.*} management procedures. Queue operations apply to the local node only.
 */
final class BridgeProcedures {
    private static final String NAME = "name";
    private static final String LINK = "link";
    private static final String MAPPING = "mapping";
    private static final String POSITION = "position";
    private static final String ERROR = "error";
    private static final int MAX_PAGE_SIZE = 10_000;

    private final Control control;
    private final SpecRepository<LinkSpec> links;
    private final SpecRepository<MappingSpec> mappings;
    private final Executor worker;

    /** The bridge operations that the procedures depend on. */
    interface Control {
        SpecValidator validator();

        BridgeSpecRepository specs();

        LinkAndMappingManager bridges();

        /** Returns the store, or throws if it is unavailable. */
        Store store();

        /** Returns the result of applying a mapping to a sample, without sending anything. */
        Map<String, Object> preview(MappingSpec spec, Map<String, Object> sample)
                throws InvalidExpressionException, ConversionException;

        /** Applies the stored specifications. The stage completes when they are in effect. */
        CompletionStage<Void> reconcile();
    }

    /**
     * Creates the procedures.
     *
     * @param worker the executor for blocking file operations
     */
    BridgeProcedures(Control control, Executor worker) {
        this.control = control;
        this.links = control.specs().linkRepository();
        this.mappings = control.specs().mappingRepository();
        this.worker = worker;
    }

    Collection<ManagementProcedure> procedures() {
        return List.of(
                onMaster("bridge.link.add", onWorker(this::addLink), LINK),
                onMaster("bridge.link.update", onWorker(this::updateLink), NAME, LINK),
                onMaster("bridge.link.remove", call -> remove(call, links), NAME),
                onMaster("bridge.link.get", call -> result(describeLink(requireLink(call))), NAME),
                onMaster("bridge.link.list", this::listLinks),
                onMaster("bridge.add", onWorker(this::add), MAPPING),
                onMaster("bridge.update", onWorker(this::update), NAME, MAPPING),
                onMaster("bridge.remove", call -> remove(call, mappings, PAUSED), NAME),
                onMaster(
                        "bridge.get",
                        call -> result(describeMapping(requireMappingSpec(call))),
                        NAME),
                onMaster("bridge.list", this::list),
                onMaster("bridge.pause", call -> pause(call, true), NAME),
                onMaster("bridge.resume", call -> pause(call, false), NAME),
                onMaster("bridge.restart", this::restart, NAME),
                onMaster("bridge.offsets.reset", onWorker(this::resetOffsets), NAME, POSITION),
                onMaster("bridge.status", this::status).withOptionalArgs(NAME),
                onMaster("bridge.check", onWorker(this::check), MAPPING).withOptionalArgs("sample"),
                onMaster("bridge.dead_letter.list", this::listDeadLetters, NAME),
                onMaster("bridge.dead_letter.replay", this::replay, NAME).withOptionalArgs("ids"),
                onMaster("bridge.dead_letter.purge", this::purge, NAME).withOptionalArgs("ids"));
    }

    private static CompletionStage<Payload> result(Object result) {
        return CompletableFuture.completedStage(Payload.of(result));
    }

    /** Leaves the caller's thread, because validation calls plug-ins and reads files. */
    private ManagementProcedure.Handler onWorker(ManagementProcedure.Handler handler) {
        return call ->
                CompletableFuture.completedFuture(call).thenComposeAsync(handler::handle, worker);
    }

    private CompletionStage<Payload> addLink(ManagementCall call) {
        LinkSpec spec = readLink(SecretReferences.restoreRedacted(call.dictArg(LINK), Map.of()));
        var stored = links.add(control.store(), spec.name(), spec.toJson());
        return apply(stored, Payload.of(describeLink(spec)));
    }

    private CompletionStage<Payload> updateLink(ManagementCall call) {
        LinkSpec previous = requireLink(call);
        var json = SecretReferences.restoreRedacted(call.dictArg(LINK), previous.toJson());
        json.put(NAME, previous.name());
        LinkSpec spec = readLink(json);
        requireSupportForMappings(spec);
        var stored = links.put(control.store(), spec.name(), spec.toJson());
        return apply(stored, Payload.of(describeLink(spec)));
    }

    /** Rejects a change that would break a mapping, such as another connector or version. */
    private void requireSupportForMappings(LinkSpec link) {
        for (MappingSpec mapping : control.specs().mappings()) {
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
            control.validator().validateOptions(mapping, link);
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
                    control.validator().validateLink(link);
                    var changed = new HashMap<>(links.all());
                    changed.put(link.name(), link);
                    control.validator()
                            .validateClientIds(
                                    mappings.all().values(),
                                    changed,
                                    mapping -> mapping.link().equals(link.name()));
                });
    }

    private LinkSpec requireLink(ManagementCall call) {
        return links.require(call.stringArg(NAME));
    }

    private CompletionStage<Payload> listLinks(ManagementCall call) {
        return result(control.specs().links().stream().map(this::describeLink).toList());
    }

    private Map<String, Object> describeLink(LinkSpec spec) {
        Map<String, Object> view = new SpecRedactor(control.bridges()).redact(spec);
        view.put(ERROR, Objects.toString(control.bridges().linkError(spec.name()), ""));
        return view;
    }

    private Map<String, Object> describeMapping(MappingSpec spec) {
        return new SpecRedactor(control.bridges()).redact(spec, links.all().get(spec.link()));
    }

    private CompletionStage<Payload> add(ManagementCall call) {
        MappingSpec spec = readAndValidate(SpecRedactor.restore(call.dictArg(MAPPING), Map.of()));
        return apply(
                mappings.add(control.store(), spec.name(), spec.json(), PAUSED),
                Payload.of(describeMapping(spec)));
    }

    private CompletionStage<Payload> update(ManagementCall call) {
        MappingSpec previous = requireMappingSpec(call);
        var json = SpecRedactor.restore(call.dictArg(MAPPING), previous.json());
        json.put(NAME, previous.name());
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
                    control.validator()
                            .validateClientIds(changed.values(), links.all(), spec::equals);
                });
    }

    private void validate(MappingSpec spec) {
        control.validator().validateMapping(spec, links.all().get(spec.link()));
    }

    private MappingSpec requireMappingSpec(ManagementCall call) {
        return control.specs().requireMapping(call.stringArg(NAME));
    }

    private CompletionStage<Payload> list(ManagementCall call) {
        return result(control.specs().mappings().stream().map(this::describeMapping).toList());
    }

    private CompletionStage<Payload> pause(ManagementCall call, boolean isPaused) {
        String name = call.stringArg(NAME);
        return apply(control.specs().pause(control.store(), name, isPaused), Payload.EMPTY);
    }

    private CompletionStage<Payload> restart(ManagementCall call) {
        String name = requireMappingSpec(call).name();
        return CompletableFuture.runAsync(() -> control.bridges().restart(name), worker)
                .thenApply(ignored -> Payload.EMPTY);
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

    private CompletionStage<Payload> remove(
            ManagementCall call, SpecRepository<?> repository, String... relatedMaps) {
        String name = call.stringArg(NAME);
        return apply(repository.remove(control.store(), name, relatedMaps), Payload.EMPTY);
    }

    private CompletionStage<Payload> apply(CompletionStage<Void> commit, Payload result) {
        return commit.thenCompose(ignored -> control.reconcile()).thenApply(ignored -> result);
    }

    private CompletionStage<Payload> status(ManagementCall call) {
        return call.has(NAME)
                ? result(runningMapping(call).status())
                : result(
                        control.bridges().mappings().stream().map(RunningMapping::status).toList());
    }

    private RunningMapping runningMapping(ManagementCall call) {
        String name = call.stringArg(NAME);
        return control.bridges().mapping(name).orElseThrow(() -> mappings.notFound(name));
    }

    private CompletionStage<Payload> check(ManagementCall call) {
        var json = call.dictArg(MAPPING);
        json.putIfAbsent(NAME, "check");
        MappingSpec spec = mappings.parse(json, MAPPING, this::validate);
        Map<String, Object> sample = call.has("sample") ? call.dictArg("sample") : Map.of();
        try {
            return result(control.preview(spec, sample));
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
        int limit = (int) call.longKwarg("limit", MAX_PAGE_SIZE, 100);
        long after = call.longKwarg("after", Long.MAX_VALUE, 0) - 1;
        Function<DeadLetter, Object> describe = deadLetter -> describe(mapping, deadLetter);
        return runAsync(
                () -> mapping.deadLetters.list(after, limit).stream().map(describe).toList());
    }

    private static Map<String, Object> describe(RunningMapping mapping, DeadLetter deadLetter) {
        var entry = new LinkedHashMap<String, Object>();
        entry.put("id", deadLetter.id() + 1);
        entry.put("time", deadLetter.time());
        entry.put("cause", deadLetter.cause());
        entry.put("content", mapping.describe(deadLetter));
        return entry;
    }

    private CompletionStage<Payload> replay(ManagementCall call) {
        RunningMapping mapping = runningMapping(call);
        List<Long> ids = ids(call);
        return runAsync(() -> (long) mapping.replay(ids));
    }

    private CompletionStage<Payload> purge(ManagementCall call) {
        RunningMapping mapping = runningMapping(call);
        List<Long> ids = ids(call);
        return runAsync(() -> (long) mapping.deadLetters.remove(mapping.selectDeadLetterIds(ids)));
    }

    /**
     * Converts the caller's IDs, which start at 1 like WAMP IDs, to internal IDs. An empty list
     * selects all dead letters. The admin API passes the ID as a keyword argument.
     */
    private static List<Long> ids(ManagementCall call) {
        Object ids = call.has("ids") ? call.arguments().get("ids") : call.keywords().get("ids");
        return switch (ids) {
            case null -> List.of();
            case Long id -> List.of(id - 1);
            case List<?> list when list.stream().allMatch(Long.class::isInstance) ->
                    list.stream().map(id -> (Long) id - 1).toList();
            default ->
                    throw ManagementError.exception(
                            ManagementError.INVALID_DATATYPE,
                            "'ids' must be an integer or a list of integers",
                            "ids");
        };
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
