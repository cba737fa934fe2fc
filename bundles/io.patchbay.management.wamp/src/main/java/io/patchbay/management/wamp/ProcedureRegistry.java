package io.patchbay.management.wamp;

import static io.patchbay.api.management.ManagementProcedure.ofSession;
import static io.patchbay.api.management.ManagementProcedure.onMaster;
import static io.patchbay.api.management.Schema.STRING;
import static io.patchbay.api.management.Schema.enumOf;
import static io.patchbay.api.management.Schema.object;

import io.patchbay.api.management.ManagementOperation;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.ManagementProcedures;
import io.patchbay.api.management.Parameter;
import io.patchbay.api.management.Schema;
import io.patchbay.spi.management.ManagementCatalog;
import io.patchbay.support.plugin.PluginGuard;
import io.patchbay.support.plugin.Providers;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The currently registered management procedures. Thread-safe. */
final class ProcedureRegistry implements ManagementCatalog {
    private static final Schema DESCRIPTION =
            object().required(STRING, "uri", "summary", "scope")
                    .required(STRING.list(), "required", "optional");

    private final Providers<ManagementProcedure> byName =
            new Providers<>(ManagementProcedure.class);
    private volatile List<ManagementOperation> operations = List.of();

    ProcedureRegistry() {
        add(this::procedures, Providers.BUILT_IN);
    }

    private List<ManagementProcedure> procedures() {
        return List.of(
                ofSession("ping", "Check that the router responds")
                        .returns(enumOf("pong"))
                        .readOnly()
                        .answers(call -> "pong"),
                onMaster("procedure.list", "List the installed procedures")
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
        byName.addAll(provider, properties, () -> guardedByName(provider));
        updateOperations();
    }

    private static Map<String, ManagementProcedure> guardedByName(ManagementProcedures provider) {
        return PluginGuard.guard(ManagementProcedures.class, provider).procedures().stream()
                .collect(Collectors.toMap(it -> it.operation().name(), ProcedureRegistry::guard));
    }

    private static ManagementProcedure guard(ManagementProcedure procedure) {
        return new ManagementProcedure(
                procedure.operation(),
                PluginGuard.guard(ManagementProcedure.Handler.class, procedure.handler()));
    }

    void remove(ManagementProcedures provider) {
        byName.remove(provider);
        updateOperations();
    }

    private synchronized void updateOperations() {
        operations =
                new TreeMap<>(byName.asMap())
                        .values().stream().map(ManagementProcedure::operation).toList();
    }

    @Override
    public List<ManagementOperation> operations() {
        return operations;
    }

    Optional<ManagementProcedure> find(String name) {
        return Optional.ofNullable(byName.get(name));
    }
}
