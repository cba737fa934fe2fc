package io.patchbay.security.procedure;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.security.operation.GrantOperations;
import io.patchbay.security.operation.GroupOperations;
import io.patchbay.security.operation.Outcome;
import io.patchbay.security.record.PrincipalNames;
import io.patchbay.security.record.RoleNameFormat;

import java.util.List;
import java.util.concurrent.CompletionStage;

/** The {@code bondy.group.*} procedures. */
record GroupProcedures(GroupOperations groups, GrantOperations grants) {
    void addTo(ProcedureTable table) {
        table.inRealm("group.add", "data")
                .returnsAsync(call -> groups.add(call.realm(), call.dictArg("data")));
        table.inRealm("group.get", "name").returns(call -> groups.get(call.realm(), name(call)));
        table.inRealm("group.list").returns(call -> groups.list(call.realm()));
        table.inRealm("group.update", "name", "data").returnsAsync(this::update);
        table.inRealm("group.delete", "name").runs(call -> groups.remove(call.realm(), name(call)));
        table.inRealm("group.add_group", "name", "groups").returnsAsync(this::addGroups);
        table.inRealm("group.add_groups", "name", "groups").returnsAsync(this::addGroups);
        table.inRealm("group.remove_group", "name", "groups").reports(this::removeGroups);
        table.inRealm("group.remove_groups", "name", "groups").reports(this::removeGroups);
        table.inRealm("group.grants", "name").returns(this::listGrants);
    }

    private static String name(ManagementCall call) {
        return call.stringArg("name");
    }

    private CompletionStage<?> update(ManagementCall call) {
        return groups.update(call.realm(), name(call), call.dictArg("data"));
    }

    private CompletionStage<?> addGroups(ManagementCall call) {
        return groups.addGroups(call.realm(), name(call), call.stringListArg("groups"));
    }

    private CompletionStage<Outcome> removeGroups(ManagementCall call) {
        return groups.removeGroups(call.realm(), name(call), call.stringListArg("groups"));
    }

    private List<?> listGrants(ManagementCall call) {
        String name = String.valueOf(groups.get(call.realm(), name(call)).get("name"));
        boolean isAnonymous = name.equals(PrincipalNames.ANONYMOUS);
        return grants.list(call.realm(), isAnonymous ? name : RoleNameFormat.group(name));
    }
}
