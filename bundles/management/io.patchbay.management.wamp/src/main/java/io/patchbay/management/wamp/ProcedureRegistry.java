package io.patchbay.management.wamp;

import static io.patchbay.api.management.ManagementProcedure.ofSession;
import static io.patchbay.api.management.ManagementProcedure.onMaster;
import static io.patchbay.api.management.Schema.STRING;
import static io.patchbay.api.management.Schema.enumOf;
import static io.patchbay.api.management.Schema.object;

import io.patchbay.api.management.ManagementError;
import io.patchbay.api.management.ManagementOperation;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.ManagementProcedures;
import io.patchbay.api.management.Parameter;
import io.patchbay.api.management.Schema;
import io.patchbay.spi.management.ManagementCatalog;
import io.patchbay.support.health.NodeHealth;
import io.patchbay.support.health.Problem;
import io.patchbay.support.plugin.PluginGuard;
import io.patchbay.support.plugin.Providers;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/**
 * The currently registered management procedures. A plug-in cannot replace a built-in one.
 * Thread-safe.
 */
final class ProcedureRegistry implements ManagementCatalog {
    private static final Logger LOG = LoggerFactory.getLogger(ProcedureRegistry.class);
    private static final Schema PROBLEM =
            object("NodeProblem")
                    .required(STRING, "kind", "severity")
                    .optional(STRING, "subject", "message", "fix", "since", "node");
    private static final Schema DESCRIPTION =
            object().required(STRING, "uri", "summary", "scope")
                    .required(STRING.list(), "required", "optional");

    private final Providers<ManagementProcedure> builtIn =
            new Providers<>(ManagementProcedure.class);
    private final Providers<ManagementProcedure> plugIns =
            new Providers<>(ManagementProcedure.class);

    /** For each provider, a future that fails its unanswered calls after its removal. */
    private final Map<ManagementProcedures, CompletableFuture<Payload>> removals =
            new ConcurrentHashMap<>();

    private final Executor afterDrain;
    private Set<String> refusedNames = Set.of();
    private volatile List<ManagementOperation> operations = List.of();

    ProcedureRegistry() {
        this(CompletableFuture.delayedExecutor(5, TimeUnit.SECONDS));
    }

    /**
     * @param afterDrain runs a task once a removed provider has had time to finish its calls
     */
    ProcedureRegistry(Executor afterDrain) {
        this.afterDrain = afterDrain;
        addBuiltIn(this::procedures, Providers.BUILT_IN);
    }

    private List<ManagementProcedure> procedures() {
        return List.of(
                ofSession("ping", "Check that the router responds")
                        .replicated()
                        .returns(enumOf("pong"))
                        .readOnly()
                        .answers(call -> "pong"),
                onMaster("problem.list", "List the problems of a node")
                        .onNode()
                        .returns(PROBLEM.list())
                        .route("GET /problems")
                        .answers(
                                call ->
                                        NodeHealth.problems().stream()
                                                .map(Problem::toMap)
                                                .toList()),
                onMaster("procedure.list", "List the installed procedures")
                        .onNode()
                        .returns(DESCRIPTION.list())
                        .readOnly()
                        .answers(
                                call ->
                                        operations.stream()
                                                .map(ProcedureRegistry::describe)
                                                .toList()));
    }

    private static Map<String, Object> describe(ManagementOperation operation) {
        return Map.of(
                "uri", operation.uri(),
                "summary", operation.summary(),
                "scope", operation.scope().name().toLowerCase(Locale.ROOT),
                "required", ManagementCallParser.names(operation, Parameter.Kind.REQUIRED),
                "optional", ManagementCallParser.names(operation, Parameter.Kind.OPTIONAL));
    }

    void add(ManagementProcedures provider, Map<String, ?> properties) {
        if (PluginGuard.isShipped(provider)) {
            addBuiltIn(provider, properties);
        } else {
            plugIns.addAll(provider, properties, () -> guardedByName(provider));
            updateOperations();
        }
    }

    void addBuiltIn(ManagementProcedures provider, Map<String, ?> properties) {
        builtIn.addAll(provider, properties, () -> guardedByName(provider));
        updateOperations();
    }

    private Map<String, ManagementProcedure> guardedByName(ManagementProcedures provider) {
        var guarded = PluginGuard.guard(ManagementProcedures.class, provider);
        var removal = removals.computeIfAbsent(guarded, added -> new CompletableFuture<>());
        return guarded.procedures().stream()
                .collect(Collectors.toMap(it -> it.operation().name(), it -> guard(it, removal)));
    }

    private static ManagementProcedure guard(
            ManagementProcedure procedure, CompletionStage<Payload> removal) {
        var handler = PluginGuard.guard(ManagementProcedure.Handler.class, procedure.handler());
        return new ManagementProcedure(
                procedure.operation(),
                call -> handler.handle(call).applyToEither(removal, result -> result),
                procedure.aggregator());
    }

    void remove(ManagementProcedures provider) {
        builtIn.remove(provider);
        plugIns.remove(provider);
        updateOperations();
        var removal = removals.remove(PluginGuard.guard(ManagementProcedures.class, provider));
        if (removal != null) {
            String message = "the procedure's bundle has stopped; the call may have taken effect";
            // The exception is created later, because its stack trace would retain the class loader
            // of the stopping bundle. A first one is discarded to load its classes, because the
            // bundles may have been uninstalled by then.
            Uri error = WampError.UNAVAILABLE;
            BiFunction<Uri, String, Exception> failure = ManagementError::exception;
            var unused = failure.apply(error, message);
            afterDrain.execute(() -> removal.completeExceptionally(failure.apply(error, message)));
        }
    }

    private synchronized void updateOperations() {
        var byName = new TreeMap<>(builtIn.asMap());
        var refused = new HashSet<String>();
        for (Map.Entry<String, ManagementProcedure> plugIn : plugIns.asMap().entrySet()) {
            String name = plugIn.getKey();
            if (byName.putIfAbsent(name, plugIn.getValue()) != null) {
                refused.add(name);
                if (!refusedNames.contains(name)) {
                    LOG.error(
                            "Refusing management procedure {} of a plug-in: a built-in procedure has this name",
                            name);
                }
            }
        }
        refusedNames = refused;
        operations = byName.values().stream().map(ManagementProcedure::operation).toList();
    }

    @Override
    public List<ManagementOperation> operations() {
        return operations;
    }

    @Override
    public boolean isBuiltIn(ManagementOperation operation) {
        ManagementProcedure procedure = builtIn.get(operation.name());
        return procedure != null && procedure.operation().equals(operation);
    }

    Optional<ManagementProcedure> find(String name) {
        ManagementProcedure procedure = builtIn.get(name);
        return Optional.ofNullable(procedure == null ? plugIns.get(name) : procedure);
    }
}
