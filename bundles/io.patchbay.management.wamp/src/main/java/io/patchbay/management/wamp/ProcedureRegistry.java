package io.patchbay.management.wamp;

import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.ManagementProcedures;
import io.patchbay.support.plugin.PluginGuard;
import io.patchbay.support.plugin.Providers;
import io.patchbay.wamp.Payload;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** The currently registered management procedures. Thread-safe. */
final class ProcedureRegistry {
    private static final ManagementProcedure PING =
            ManagementProcedure.ofSession(
                    "ping", call -> CompletableFuture.completedStage(Payload.of("pong")));

    private final Providers<ManagementProcedure> byName =
            new Providers<>(ManagementProcedure.class);

    ProcedureRegistry() {
        var list =
                ManagementProcedure.onMaster(
                        "procedure.list",
                        call -> CompletableFuture.completedStage(call.listResult(describeAll())));
        add(() -> List.of(PING, list), Providers.BUILT_IN);
    }

    private List<?> describeAll() {
        return new TreeMap<>(byName.asMap())
                .values().stream().map(ProcedureRegistry::describe).toList();
    }

    private static Map<String, Object> describe(ManagementProcedure procedure) {
        return Map.of(
                "uri",
                ProcedureNameResolver.PREFIX + procedure.name(),
                "scope",
                procedure.scope().name().toLowerCase(Locale.ROOT),
                "required",
                procedure.required(),
                "optional",
                procedure.optional());
    }

    void add(ManagementProcedures provider, Map<String, ?> properties) {
        byName.addAll(
                provider,
                properties,
                () ->
                        PluginGuard.guard(ManagementProcedures.class, provider)
                                .procedures()
                                .stream()
                                .collect(
                                        Collectors.toMap(
                                                ManagementProcedure::name,
                                                ProcedureRegistry::guard)));
    }

    private static ManagementProcedure guard(ManagementProcedure procedure) {
        return new ManagementProcedure(
                procedure.name(),
                procedure.scope(),
                procedure.required(),
                procedure.optional(),
                PluginGuard.guard(ManagementProcedure.Handler.class, procedure.handler()));
    }

    void remove(ManagementProcedures provider) {
        byName.remove(provider);
    }

    Optional<ManagementProcedure> find(String name) {
        return Optional.ofNullable(byName.get(name));
    }
}
