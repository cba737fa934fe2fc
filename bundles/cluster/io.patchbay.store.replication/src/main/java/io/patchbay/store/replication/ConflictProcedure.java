package io.patchbay.store.replication;

import static io.patchbay.api.management.ManagementProcedure.onMaster;
import static io.patchbay.api.management.Schema.BOOLEAN;
import static io.patchbay.api.management.Schema.STRING;
import static io.patchbay.api.management.Schema.object;

import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.Schema;
import io.patchbay.store.replication.replica.RecordConflict;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Implements {@code bondy.cluster.conflicts}. */
record ConflictProcedure(Supplier<Optional<Replicator>> replicator) {
    private static final int MAX_CONFLICTS = 1000;
    private static final Schema VERSION =
            object("ConflictVersion")
                    .required(STRING, "node", "time")
                    .required(BOOLEAN, "deleted", "winner");
    private static final Schema CONFLICT =
            object("Conflict").required(STRING, "map", "key").required(VERSION.list(), "versions");

    List<ManagementProcedure> procedures() {
        return List.of(
                onMaster("cluster.conflicts", "List up to 1,000 records with concurrent versions")
                        .onNode()
                        .returns(CONFLICT.list())
                        .route("GET /cluster/conflicts")
                        .runs(call -> list(replicator.get())));
    }

    static CompletionStage<List<Map<String, Object>>> list(Optional<Replicator> replicator) {
        return replicator
                .map(running -> running.conflicts(MAX_CONFLICTS))
                .orElseGet(() -> CompletableFuture.completedStage(List.of()))
                .thenApply(all -> all.stream().map(ConflictProcedure::describe).toList());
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
