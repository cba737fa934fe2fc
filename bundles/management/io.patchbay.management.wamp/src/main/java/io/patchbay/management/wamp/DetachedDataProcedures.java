package io.patchbay.management.wamp;

import static io.patchbay.api.management.ManagementProcedure.onMaster;
import static io.patchbay.api.management.Schema.BOOLEAN;
import static io.patchbay.api.management.Schema.INTEGER;
import static io.patchbay.api.management.Schema.STRING;

import io.patchbay.api.management.ManagementError;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.ManagementProcedures;
import io.patchbay.api.management.NodeAggregator;
import io.patchbay.api.management.Parameter;
import io.patchbay.api.management.Schema;
import io.patchbay.support.disk.DataCatalog;
import io.patchbay.support.disk.DataOwner;

import org.osgi.service.component.annotations.Component;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Provides the {@code bondy.detached.*} procedures. */
@Component
public final class DetachedDataProcedures implements ManagementProcedures {
    private static final Schema DATA =
            Schema.object("DetachedData")
                    .required(STRING, "node", "id", "realm", "owner")
                    .required(STRING.list(), "kinds")
                    .required(INTEGER, "bytes")
                    .required(INTEGER.describedAs("Epoch milliseconds"), "deadline")
                    .required(
                            BOOLEAN.describedAs("Kept only because it changed after a purge"),
                            "is_purged");

    @Override
    public Collection<ManagementProcedure> procedures() {
        return List.of(
                onMaster("detached.list", "List the logs and queues that have no owner")
                        .returns(DATA.list())
                        .route("GET /detached_data")
                        .onEveryNode(NodeAggregator.ROWS)
                        .answers(call -> list()),
                onMaster(
                                "detached.purge",
                                "Delete detached data on all nodes",
                                Parameter.required("id", STRING))
                        .route("DELETE /detached_data/{id}", 204)
                        .onEveryNode(NodeAggregator.FIRST)
                        .runs(call -> purge(call.stringArg("id"))));
    }

    private static List<Map<String, Object>> list() {
        return DataCatalog.listDetached().stream().map(DetachedDataProcedures::toJson).toList();
    }

    private static Map<String, Object> toJson(DataCatalog.Detached data) {
        return Map.of(
                "id", data.id(),
                "kinds", data.kinds().stream().map(DataOwner.Kind::label).toList(),
                "realm", data.realm(),
                "owner", data.owner(),
                "bytes", data.bytes(),
                "deadline", data.deadline().toEpochMilli(),
                "is_purged", data.isPurged());
    }

    private static CompletionStage<Void> purge(String id) {
        return DataCatalog.purgeDetached(id)
                .orElseThrow(
                        () ->
                                ManagementError.exception(
                                        ManagementError.NOT_FOUND,
                                        "this node has no such detached data",
                                        "id"));
    }
}
