package io.patchbay.security.procedure;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.permission.Action;
import io.patchbay.api.session.Session;
import io.patchbay.api.session.WampException;
import io.patchbay.security.authentication.LoginThrottle;
import io.patchbay.security.operation.GrantOperations;
import io.patchbay.security.operation.OperationRejectedException;
import io.patchbay.security.operation.Outcome;
import io.patchbay.security.operation.UserOperations;
import io.patchbay.security.record.PrincipalNames;
import io.patchbay.security.record.RoleNameFormat;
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

    void addTo(ProcedureTable table) {
        table.inRealm("user.add", "data")
                .returnsAsync(call -> forCaller(call).add(call.realm(), call.dictArg("data")));
        table.inRealm("user.get", "username").returns(call -> users.get(call.realm(), name(call)));
        table.inRealm("user.list").handledBy(this::list);
        table.inRealm("user.update", "username", "data").returnsAsync(this::update);
        table.inRealm("user.delete", "username")
                .runs(call -> forCaller(call).remove(call.realm(), name(call)));
        table.inRealm("user.enable", "username")
                .runs(call -> users.enable(call.realm(), name(call)));
        table.inRealm("user.disable", "username")
                .reports(call -> forCaller(call).disable(call.realm(), name(call)));
        table.inRealm("user.is_enabled", "username")
                .returns(call -> users.isEnabled(call.realm(), name(call)));
        table.inRealm("user.change_password", "username", "password")
                .optional("old_password")
                .runs(this::changePassword);
        table.inRealm("user.add_alias", "username", "alias")
                .returnsAsync(call -> users.addAlias(call.realm(), name(call), alias(call)));
        table.inRealm("user.remove_alias", "username", "alias")
                .reports(call -> users.removeAlias(call.realm(), name(call), alias(call)));
        table.inRealm("user.add_group", "username", "groups").returnsAsync(this::addGroups);
        table.inRealm("user.add_groups", "username", "groups").returnsAsync(this::addGroups);
        table.inRealm("user.remove_group", "username", "groups").reports(this::removeGroups);
        table.inRealm("user.remove_groups", "username", "groups").reports(this::removeGroups);
        table.inRealm("user.grants", "username").returns(this::listGrants);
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
        if (oldPassword != null
                && TicketProcedures.isCaller(call, PrincipalNames.normalize(username))) {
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
        return WampException.unwrap(failure) instanceof OperationRejectedException rejection
                && rejection.error().equals(OperationRejectedException.BAD_SIGNATURE);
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
