package io.patchbay.security.procedure;

import static io.patchbay.api.management.ManagementProcedure.inRealm;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.security.operation.GrantOperations;
import io.patchbay.security.operation.UserOperations;
import io.patchbay.security.record.RoleNameFormat;
import io.patchbay.wamp.Payload;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The {@code bondy.user.*} procedures. */
final class UserProcedures {
    private final UserOperations users;
    private final GrantOperations grants;

    UserProcedures(UserOperations users, GrantOperations grants) {
        this.users = users;
        this.grants = grants;
    }

    List<ManagementProcedure> all() {
        return List.of(
                inRealm("user.add", this::add, "data"),
                inRealm("user.get", this::get, "username"),
                inRealm("user.list", this::list),
                inRealm("user.update", this::update, "username", "data"),
                inRealm("user.delete", this::delete, "username"),
                inRealm("user.enable", this::enable, "username"),
                inRealm("user.disable", this::disable, "username"),
                inRealm("user.is_enabled", this::isEnabled, "username"),
                inRealm("user.change_password", this::changePassword, "username", "password")
                        .withOptionalArgs("old_password"),
                inRealm("user.add_alias", this::addAlias, "username", "alias"),
                inRealm("user.remove_alias", this::removeAlias, "username", "alias"),
                inRealm("user.add_group", this::addGroups, "username", "groups"),
                inRealm("user.add_groups", this::addGroups, "username", "groups"),
                inRealm("user.remove_group", this::removeGroups, "username", "groups"),
                inRealm("user.remove_groups", this::removeGroups, "username", "groups"),
                inRealm("user.grants", this::grants, "username"));
    }

    private static String username(ManagementCall call) {
        return call.stringArg("username");
    }

    private CompletionStage<Payload> add(ManagementCall call) {
        return ProcedureResults.fromStage(forCaller(call).add(call.realm(), call.dictArg("data")));
    }

    private CompletionStage<Payload> get(ManagementCall call) {
        return ProcedureResults.of(users.get(call.realm(), username(call)));
    }

    /** Lists users with pagination, as a realm may have millions. */
    private CompletionStage<Payload> list(ManagementCall call) {
        return CompletableFuture.completedStage(
                call.listResult(
                        users.list(call.realm(), call.stringKwarg("after", ""), call.limit())));
    }

    /** Returns operations that do not kill the calling session. */
    private UserOperations forCaller(ManagementCall call) {
        return users.forCaller(call.caller().id(), call.caller().realm());
    }

    private CompletionStage<Payload> update(ManagementCall call) {
        return ProcedureResults.fromStage(
                forCaller(call).update(call.realm(), username(call), call.dictArg("data")));
    }

    private CompletionStage<Payload> delete(ManagementCall call) {
        return ProcedureResults.emptyAfter(forCaller(call).remove(call.realm(), username(call)));
    }

    private CompletionStage<Payload> enable(ManagementCall call) {
        return ProcedureResults.emptyAfter(users.enable(call.realm(), username(call)));
    }

    private CompletionStage<Payload> disable(ManagementCall call) {
        return ProcedureResults.emptyAfter(forCaller(call).disable(call.realm(), username(call)));
    }

    private CompletionStage<Payload> isEnabled(ManagementCall call) {
        return ProcedureResults.of(users.isEnabled(call.realm(), username(call)));
    }

    private CompletionStage<Payload> changePassword(ManagementCall call) {
        return ProcedureResults.emptyAfter(
                forCaller(call)
                        .changePassword(
                                call.realm(),
                                username(call),
                                call.stringArg("password"),
                                call.optionalStringArg("old_password")));
    }

    private CompletionStage<Payload> addAlias(ManagementCall call) {
        return ProcedureResults.fromStage(
                users.addAlias(call.realm(), username(call), call.stringArg("alias")));
    }

    private CompletionStage<Payload> removeAlias(ManagementCall call) {
        return ProcedureResults.fromStage(
                users.removeAlias(call.realm(), username(call), call.stringArg("alias")));
    }

    private CompletionStage<Payload> addGroups(ManagementCall call) {
        return ProcedureResults.fromStage(
                users.addGroups(call.realm(), username(call), call.stringListArg("groups")));
    }

    private CompletionStage<Payload> removeGroups(ManagementCall call) {
        return ProcedureResults.fromStage(
                users.removeGroups(call.realm(), username(call), call.stringListArg("groups")));
    }

    /**
     * Lists the user's direct grants. Resolves aliases first, because grants are stored by
     * username.
     */
    private CompletionStage<Payload> grants(ManagementCall call) {
        Object name = users.get(call.realm(), username(call)).get("username");
        return ProcedureResults.of(
                grants.list(call.realm(), RoleNameFormat.user(String.valueOf(name))));
    }
}
