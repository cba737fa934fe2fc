package io.patchbay.security.procedure;

import static io.patchbay.api.management.ManagementProcedure.inRealm;
import static io.patchbay.api.management.Parameter.required;
import static io.patchbay.api.management.Schema.STRING;
import static io.patchbay.security.procedure.SecuritySchemas.GRANT;
import static io.patchbay.security.procedure.SecuritySchemas.GROUP;
import static io.patchbay.security.procedure.SecuritySchemas.NAMES;
import static io.patchbay.spi.management.Outcome.reporting;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.Parameter;
import io.patchbay.api.management.Schema;
import io.patchbay.security.operation.GrantOperations;
import io.patchbay.security.operation.GroupOperations;
import io.patchbay.security.record.PrincipalNames;
import io.patchbay.security.record.RoleNameFormat;
import io.patchbay.spi.management.Outcome;

import java.util.List;
import java.util.concurrent.CompletionStage;

/** The {@code bondy.group.*} procedures. */
record GroupProcedures(GroupOperations groups, GrantOperations grants) {
    private static final Schema DETAILS = GROUP.extend("GroupDetails").required(STRING, "name");

    List<ManagementProcedure> procedures() {
        Parameter name = required("name", STRING);
        Parameter data = required("data", GROUP);
        Parameter parents = required("groups", NAMES);
        return List.of(
                inRealm("group.add", "Add a group", data)
                        .replicated()
                        .returns(DETAILS)
                        .route("POST /realms/{realm}/groups", 201)
                        .runs(call -> groups.add(call.realm(), call.dictArg("data"))),
                inRealm("group.get", "Get a group", name)
                        .replicated()
                        .returns(DETAILS)
                        .route("GET /realms/{realm}/groups/{group}")
                        .answers(call -> groups.get(call.realm(), name(call))),
                inRealm("group.list", "List the groups")
                        .replicated()
                        .returns(DETAILS.list())
                        .route("GET /realms/{realm}/groups")
                        .answers(call -> groups.list(call.realm())),
                inRealm("group.update", "Change fields of a group", name, data)
                        .replicated()
                        .returns(DETAILS)
                        .route("PUT /realms/{realm}/groups/{group}")
                        .runs(this::update),
                inRealm("group.delete", "Delete a group", name)
                        .replicated()
                        .route("DELETE /realms/{realm}/groups/{group}")
                        .runs(call -> groups.remove(call.realm(), name(call))),
                inRealm("group.add_group", "Add a group to another group", name, parents)
                        .replicated()
                        .returns(DETAILS)
                        .runs(this::addGroups),
                inRealm("group.add_groups", "Add a group to other groups", name, parents)
                        .replicated()
                        .returns(DETAILS)
                        .runs(this::addGroups),
                inRealm("group.remove_group", "Remove a group from another group", name, parents)
                        .replicated()
                        .returns(DETAILS)
                        .handledBy(reporting(this::removeGroups)),
                inRealm("group.remove_groups", "Remove a group from other groups", name, parents)
                        .replicated()
                        .returns(DETAILS)
                        .handledBy(reporting(this::removeGroups)),
                inRealm("group.grants", "List the direct grants of a group", name)
                        .replicated()
                        .returns(GRANT.list())
                        .route("GET /realms/{realm}/groups/{group}/grants")
                        .answers(this::listGrants));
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
