package io.patchbay.management.wamp;

import static io.patchbay.api.management.ManagementProcedure.onMaster;
import static io.patchbay.api.management.Schema.BOOLEAN;
import static io.patchbay.api.management.Schema.INTEGER;
import static io.patchbay.api.management.Schema.STRING;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.ManagementProcedures;
import io.patchbay.api.management.NodeAggregator;
import io.patchbay.api.management.Parameter;
import io.patchbay.api.management.Schema;
import io.patchbay.api.session.WampException;
import io.patchbay.json.JsonValues;
import io.patchbay.support.disk.CopyState;
import io.patchbay.support.disk.DataCatalog;
import io.patchbay.support.disk.DataOwner;
import io.patchbay.wamp.Payload;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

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

    private static final String ID = "id";
    private static final String STATE = "state";

    private static final ManagementProcedure STATUS =
            onMaster(
                            "detached.status",
                            "Get the state of a log or queue on each node that has it",
                            Parameter.required(ID, STRING))
                    .returns(
                            Schema.object("DataState")
                                    .required(STRING, "node")
                                    .required(
                                            STRING.describedAs(
                                                    "copying, catching_up, complete or detached"),
                                            STATE)
                                    .list())
                    .route("GET /detached_data/{id}")
                    .onEveryNode(NodeAggregator.ROWS)
                    .answers(call -> status(call.stringArg(ID)));

    private final NodeCalls nodes;

    @Activate
    public DetachedDataProcedures(@Reference NodeCalls nodes) {
        this.nodes = nodes;
    }

    @Override
    public Collection<ManagementProcedure> procedures() {
        return List.of(
                STATUS,
                onMaster("detached.list", "List the logs and queues that have no owner")
                        .returns(DATA.list())
                        .route("GET /detached_data")
                        .onEveryNode(NodeAggregator.ROWS)
                        .answers(call -> list()),
                onMaster(
                                "detached.purge",
                                "Delete detached data on all nodes, unless one uses it",
                                Parameter.required(ID, STRING))
                        .route("DELETE /detached_data/{id}", 204)
                        .onEveryNode(NodeAggregator.FIRST)
                        .runs(this::purge));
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

    private static List<Map<String, String>> status(String id) {
        return DataCatalog.stateOf(id).map(state -> Map.of(STATE, state.label())).stream().toList();
    }

    /** Runs on every node. Those on which the data is detached ask the others before they purge. */
    private CompletionStage<Void> purge(ManagementCall call) {
        String id = call.stringArg(ID);
        if (DataCatalog.stateOf(id).orElseThrow(DetachedDataProcedures::notDetached)
                != CopyState.DETACHED) {
            throw ManagementError.exception(
                    ManagementError.INVALID_VALUE,
                    "a rule or mapping uses the data; remove it first, or use 'patchbay history purge' for a history",
                    ID);
        }
        var query = new ManagementCall(call.caller(), call.realm(), call.arguments(), Map.of());
        // A node that does not answer keeps the data if it uses it.
        return nodes.run(STATUS, query, STATUS.handler(), () -> {})
                .thenCompose(
                        states -> {
                            requireUnused(states);
                            return DataCatalog.purgeDetached(id)
                                    .orElseThrow(DetachedDataProcedures::notDetached);
                        });
    }

    private static void requireUnused(Payload states) {
        List<String> users =
                JsonValues.asArray(states.values().args().getFirst()).stream()
                        .filter(
                                row ->
                                        !CopyState.DETACHED
                                                .label()
                                                .equals(JsonValues.get(row, STATE)))
                        .map(row -> String.valueOf(JsonValues.get(row, "node")))
                        .toList();
        if (!users.isEmpty()) {
            throw ManagementError.exception(
                    ManagementError.INVALID_VALUE,
                    "the data is in use on "
                            + String.join(", ", users)
                            + "; restore its rule or mapping on this node, or remove it on all nodes",
                    ID);
        }
    }

    private static WampException notDetached() {
        return ManagementError.exception(
                ManagementError.NOT_FOUND,
                "no such data is detached; 'patchbay detached list' shows the IDs",
                ID);
    }
}
