package io.patchbay.management.wamp;

import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.ManagementProcedures;
import io.patchbay.wamp.Payload;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The currently registered management procedures. Thread-safe. */
final class ProcedureRegistry {
    private static final ManagementProcedure PING =
            ManagementProcedure.ofSession(
                    "ping", call -> CompletableFuture.completedStage(Payload.of("pong")));

    private final List<ManagementProcedures> providers = new ArrayList<>();
    private volatile Map<String, ManagementProcedure> byName = Map.of(PING.name(), PING);

    synchronized void add(ManagementProcedures provider) {
        providers.add(provider);
        rebuildIndex();
    }

    synchronized void remove(ManagementProcedures provider) {
        providers.remove(provider);
        rebuildIndex();
    }

    private void rebuildIndex() {
        var index = new HashMap<String, ManagementProcedure>();
        index.put(PING.name(), PING);
        for (ManagementProcedures provider : providers) {
            for (ManagementProcedure procedure : provider.procedures()) {
                index.putIfAbsent(procedure.name(), procedure);
            }
        }
        byName = Map.copyOf(index);
    }

    Optional<ManagementProcedure> find(String name) {
        return Optional.ofNullable(byName.get(name));
    }
}
