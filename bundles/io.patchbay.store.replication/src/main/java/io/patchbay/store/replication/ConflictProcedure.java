package io.patchbay.store.replication;

import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.store.replication.replica.RecordConflict;
import io.patchbay.wamp.Payload;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Implements {@code bondy.cluster.conflicts}. */
final class ConflictProcedure {
    private static final int MAX_CONFLICTS = 1000;

    private ConflictProcedure() {}

    static ManagementProcedure of(Supplier<Optional<ReplicationLifecycle>> replication) {
        return ManagementProcedure.onMaster("cluster.conflicts", call -> list(replication.get()));
    }

    static CompletionStage<Payload> list(Optional<ReplicationLifecycle> replication) {
        return replication
                .map(running -> running.conflicts(MAX_CONFLICTS))
                .orElseGet(() -> CompletableFuture.completedStage(List.of()))
                .thenApply(ConflictProcedure::toPayload);
    }

    private static Payload toPayload(List<RecordConflict> conflicts) {
        Object result = conflicts.stream().map(ConflictProcedure::describe).toList();
        return Payload.of(List.of(result), Map.of());
    }

    private static Map<String, Object> describe(RecordConflict conflict) {
        return Map.of(
                "map", conflict.map(),
                "key", conflict.key(),
                "versions", conflict.versions().stream().map(ConflictProcedure::describe).toList());
    }

    private static Map<String, Object> describe(RecordConflict.Version version) {
        return Map.of(
                "node", version.node(),
                "time", version.time().toString(),
                "deleted", version.isDeletion(),
                "winner", version.isWinner());
    }
}
