package io.patchbay.security.procedure;

import static io.patchbay.api.management.ManagementProcedure.inRealm;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.security.operation.GrantOperations;
import io.patchbay.security.operation.GroupOperations;
import io.patchbay.security.record.RoleNameFormat;
import io.patchbay.wamp.Payload;

import java.util.List;
import java.util.concurrent.CompletionStage;

/** The {@code bondy.group.*} procedures. */
final class GroupProcedures {
    private final GroupOperations groups;
    private final GrantOperations grants;

    GroupProcedures(GroupOperations groups, GrantOperations grants) {
        this.groups = groups;
        this.grants = grants;
    }

    List<ManagementProcedure> all() {
        return List.of(
                inRealm("group.add", this::add, "data"),
                inRealm("group.get", this::get, "name"),
                inRealm("group.list", call -> ProcedureResults.of(groups.list(call.realm()))),
                inRealm("group.update", this::update, "name", "data"),
                inRealm("group.delete", this::delete, "name"),
                inRealm("group.add_group", this::addGroups, "name", "groups"),
                inRealm("group.add_groups", this::addGroups, "name", "groups"),
                inRealm("group.remove_group", this::removeGroups, "name", "groups"),
                inRealm("group.remove_groups", this::removeGroups, "name", "groups"),
                inRealm("group.grants", this::grants, "name"));
    }

    private static String name(ManagementCall call) {
        return call.stringArg("name");
    }

    private CompletionStage<Payload> add(ManagementCall call) {
        return ProcedureResults.fromStage(groups.add(call.realm(), call.dictArg("data")));
    }

    private CompletionStage<Payload> get(ManagementCall call) {
        return ProcedureResults.of(groups.get(call.realm(), name(call)));
    }

    private CompletionStage<Payload> update(ManagementCall call) {
        return ProcedureResults.fromStage(
                groups.update(call.realm(), name(call), call.dictArg("data")));
    }

    private CompletionStage<Payload> delete(ManagementCall call) {
        return ProcedureResults.emptyAfter(groups.remove(call.realm(), name(call)));
    }

    private CompletionStage<Payload> addGroups(ManagementCall call) {
        return groupAfter(
                call, groups.addGroups(call.realm(), name(call), call.stringListArg("groups")));
    }

    private CompletionStage<Payload> removeGroups(ManagementCall call) {
        return groupAfter(
                call, groups.removeGroups(call.realm(), name(call), call.stringListArg("groups")));
    }

    private CompletionStage<Payload> groupAfter(ManagementCall call, CompletionStage<Void> update) {
        return ProcedureResults.fromStage(
                update.thenApply(ignored -> groups.get(call.realm(), name(call))));
    }

    private CompletionStage<Payload> grants(ManagementCall call) {
        Object name = groups.get(call.realm(), name(call)).get("name");
        return ProcedureResults.of(
                grants.list(call.realm(), RoleNameFormat.group(String.valueOf(name))));
    }
}
