package io.patchbay.security.procedure;

import static io.patchbay.api.management.ManagementProcedure.inRealm;
import static io.patchbay.api.management.Parameter.LIMIT;
import static io.patchbay.api.management.Parameter.SEARCH;
import static io.patchbay.api.management.Parameter.keyword;
import static io.patchbay.api.management.Parameter.optional;
import static io.patchbay.api.management.Parameter.required;
import static io.patchbay.api.management.Schema.BOOLEAN;
import static io.patchbay.api.management.Schema.STRING;
import static io.patchbay.security.procedure.SecuritySchemas.GRANT;
import static io.patchbay.security.procedure.SecuritySchemas.NAMES;
import static io.patchbay.security.procedure.SecuritySchemas.USER;
import static io.patchbay.security.procedure.SecuritySchemas.USER_DETAILS;
import static io.patchbay.spi.management.Outcome.reporting;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.Parameter;
import io.patchbay.api.permission.Action;
import io.patchbay.api.session.Session;
import io.patchbay.api.session.WampException;
import io.patchbay.security.authentication.LoginThrottle;
import io.patchbay.security.operation.GrantOperations;
import io.patchbay.security.operation.Rejections;
import io.patchbay.security.operation.UserOperations;
import io.patchbay.security.record.PrincipalNames;
import io.patchbay.security.record.RoleNameFormat;
import io.patchbay.spi.management.Outcome;
import io.patchbay.spi.realm.LoginRejectedException;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The {@code bondy.user.*} procedures. */
record UserProcedures(
        UserOperations users, GrantOperations grants, Supplier<LoginThrottle> throttle) {
    private static final Uri UPDATE = Uri.of("bondy.user.update");

    List<ManagementProcedure> procedures() {
        Parameter name = required("username", STRING);
        Parameter data = required("data", USER);
        Parameter alias = required("alias", STRING);
        Parameter groups = required("groups", NAMES);
        Parameter after = keyword("after", STRING);
        Parameter password = required("password", STRING).withHttpNames("password", "new_password");
        String user = " /realms/{realm}/users/{user}";
        return List.of(
                inRealm("user.add", "Add a user", data)
                        .replicated()
                        .returns(USER_DETAILS)
                        .route("POST /realms/{realm}/users", 201)
                        .runs(call -> forCaller(call).add(call.realm(), call.dictArg("data"))),
                inRealm("user.get", "Get a user by name or alias", name)
                        .replicated()
                        .returns(USER_DETAILS)
                        .route("GET" + user)
                        .answers(call -> users.get(call.realm(), name(call))),
                inRealm("user.list", "List the users, sorted by name", LIMIT, after, SEARCH)
                        .replicated()
                        .returns(USER_DETAILS.list())
                        .route("GET /realms/{realm}/users")
                        .handledBy(this::list),
                inRealm("user.update", "Change fields of a user", name, data)
                        .replicated()
                        .returns(USER_DETAILS)
                        .route("PUT" + user)
                        .runs(this::update),
                inRealm("user.delete", "Delete a user", name)
                        .replicated()
                        .route("DELETE" + user)
                        .runs(call -> forCaller(call).remove(call.realm(), name(call))),
                inRealm("user.enable", "Enable a user", name)
                        .replicated()
                        .route("PUT" + user + "/enabled")
                        .runs(call -> users.enable(call.realm(), name(call))),
                inRealm("user.disable", "Disable a user", name)
                        .replicated()
                        .mayReturn(Outcome.SCHEMA)
                        .route("DELETE" + user + "/enabled")
                        .handledBy(reporting(this::disable)),
                inRealm("user.is_enabled", "Check whether a user is enabled", name)
                        .replicated()
                        .returns(BOOLEAN)
                        .route("GET" + user + "/enabled")
                        .answers(call -> users.isEnabled(call.realm(), name(call))),
                inRealm(
                                "user.change_password",
                                "Change the password of a user",
                                name,
                                password,
                                optional("old_password", STRING))
                        .replicated()
                        .route("POST" + user + "/change_password")
                        .route("POST /realms/{realm}/services/change_password")
                        .runs(this::changePassword),
                inRealm("user.add_alias", "Add an alias of a user", name, alias)
                        .replicated()
                        .returns(USER_DETAILS)
                        .route("POST" + user + "/aliases")
                        .route("PUT" + user + "/aliases/{alias}")
                        .runs(call -> users.addAlias(call.realm(), name(call), alias(call))),
                inRealm("user.remove_alias", "Remove an alias of a user", name, alias)
                        .replicated()
                        .returns(USER_DETAILS)
                        .route("DELETE" + user + "/aliases/{alias}")
                        .handledBy(reporting(this::removeAlias)),
                inRealm("user.add_group", "Add a user to a group", name, groups)
                        .replicated()
                        .returns(USER_DETAILS)
                        .route("PUT" + user + "/groups/{group}")
                        .runs(this::addGroups),
                inRealm("user.add_groups", "Add a user to groups", name, groups)
                        .replicated()
                        .returns(USER_DETAILS)
                        .runs(this::addGroups),
                inRealm("user.remove_group", "Remove a user from a group", name, groups)
                        .replicated()
                        .returns(USER_DETAILS)
                        .route("DELETE" + user + "/groups/{group}")
                        .handledBy(reporting(this::removeGroups)),
                inRealm("user.remove_groups", "Remove a user from groups", name, groups)
                        .replicated()
                        .returns(USER_DETAILS)
                        .handledBy(reporting(this::removeGroups)),
                inRealm("user.grants", "List the direct grants of a user", name)
                        .replicated()
                        .returns(GRANT.list())
                        .route("GET" + user + "/grants")
                        .answers(this::listGrants));
    }

    private CompletionStage<Outcome> disable(ManagementCall call) {
        return forCaller(call).disable(call.realm(), name(call));
    }

    private CompletionStage<Outcome> removeAlias(ManagementCall call) {
        return users.removeAlias(call.realm(), name(call), alias(call));
    }

    private static String name(ManagementCall call) {
        return call.stringArg("username");
    }

    private static String alias(ManagementCall call) {
        return call.stringArg("alias");
    }

    /** Returns operations that do not kill the calling session. */
    private UserOperations forCaller(ManagementCall call) {
        return users.forCaller(call.caller().id(), call.caller().realm());
    }

    /** Lists users with pagination, as a realm may have millions. */
    private CompletionStage<Payload> list(ManagementCall call) {
        Predicate<String> search = call.searchFilter();
        String after = call.stringKwarg("after", "");
        List<?> page =
                users.list(call.realm(), after, call.limit(), user -> search.test(user.username()));
        return CompletableFuture.completedStage(call.listResult(page));
    }

    private CompletionStage<?> update(ManagementCall call) {
        return forCaller(call).update(call.realm(), name(call), call.dictArg("data"));
    }

    private CompletionStage<?> changePassword(ManagementCall call) {
        String username = name(call);
        String password = call.stringArg("password");
        String oldPassword = call.optionalStringArg("old_password");
        Supplier<CompletionStage<Void>> operation =
                () -> forCaller(call).changePassword(call.realm(), username, password, oldPassword);
        Supplier<CompletionStage<Void>> change =
                oldPassword == null ? operation : () -> throttled(call, operation);
        if (oldPassword != null && call.isCaller(PrincipalNames.normalize(username))) {
            return change.get();
        }
        return requireUpdatePermission(call.caller()).thenCompose(allowed -> change.get());
    }

    /** Counts a wrong old password like a failed login as that user from the caller's address. */
    private CompletionStage<Void> throttled(
            ManagementCall call, Supplier<CompletionStage<Void>> change) {
        return throttle.get()
                .client(call.realm(), call.caller().connection(), name(call), "")
                .check(
                        Thread::startVirtualThread,
                        change,
                        (done, failure) -> isWrongPassword(failure))
                .exceptionallyCompose(
                        failure ->
                                CompletableFuture.failedStage(
                                        WampException.unwrap(failure)
                                                        instanceof LoginRejectedException e
                                                ? ManagementError.exception(
                                                        ManagementError.TOO_MANY_REQUESTS,
                                                        e.rejection().message())
                                                : failure));
    }

    private static boolean isWrongPassword(@Nullable Throwable failure) {
        return WampException.unwrap(failure) instanceof WampException rejection
                && rejection.error().equals(Rejections.BAD_SIGNATURE);
    }

    /** Checks that the caller could also set the password through {@code bondy.user.update}. */
    private static CompletionStage<?> requireUpdatePermission(Session caller) {
        var request =
                caller.authorizationRequest(Action.CALL, UPDATE, MatchPolicy.EXACT, Dict.EMPTY);
        return caller.permissions()
                .check(request)
                .thenAccept(
                        isAllowed -> {
                            if (!isAllowed) {
                                throw ManagementError.exception(
                                        WampError.NOT_AUTHORIZED,
                                        "without wamp.call on '%s', a caller can change only its own password and must give the old one"
                                                .formatted(UPDATE));
                            }
                        });
    }

    private CompletionStage<?> addGroups(ManagementCall call) {
        return users.addGroups(call.realm(), name(call), call.stringListArg("groups"));
    }

    private CompletionStage<Outcome> removeGroups(ManagementCall call) {
        return users.removeGroups(call.realm(), name(call), call.stringListArg("groups"));
    }

    /**
     * Lists the user's direct grants. Resolves aliases first, because grants are stored by
     * username.
     */
    private List<?> listGrants(ManagementCall call) {
        String name = String.valueOf(users.get(call.realm(), name(call)).get("username"));
        String role = name.equals(PrincipalNames.ANONYMOUS) ? name : RoleNameFormat.user(name);
        return grants.list(call.realm(), role);
    }
}
