package io.patchbay.security.procedure;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementError;
import io.patchbay.security.oauth.OAuthAccountOperations;
import io.patchbay.security.oauth.OAuthTokenIssuer;
import io.patchbay.security.operation.GroupOperations;
import io.patchbay.security.operation.Outcome;
import io.patchbay.security.operation.UserOperations;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** The {@code bondy.oauth2.*} procedures. Thread-safe. */
record OAuthProcedures(OAuthTokenIssuer tokens, UserOperations users, GroupOperations groups) {
    private static final int MAX_PAGE_SIZE = 1000;

    void addTo(ProcedureTable table) {
        var owners = OAuthAccountOperations.owners(users, groups);
        addAccounts(table, "oauth2.client.", OAuthAccountOperations.clients(users, groups));
        addAccounts(table, "oauth2.resource_owner.", owners);
        table.inRealm("oauth2.resource_owners.list").returns(call -> list(call, owners));
        table.inRealm("oauth2.token.get", "client_id", "token").returns(this::get);
        table.inRealm("oauth2.token.refresh", "client_id", "token").returnsAsync(this::refresh);
        table.inRealm("oauth2.token.revoke", "client_id", "token")
                .reports(
                        call ->
                                tokens.revokeGrant(
                                        call.realm(), client(call), call.stringArg("token")));
        table.inRealm("oauth2.token.revoke_all", "client_id", "authid").reports(this::revokeAll);
    }

    private static void addAccounts(
            ProcedureTable table, String prefix, OAuthAccountOperations accounts) {
        String id = accounts.idField();
        table.inRealm(prefix + "add", "data")
                .returnsAsync(
                        call -> forCaller(accounts, call).add(call.realm(), call.dictArg("data")));
        table.inRealm(prefix + "update", id, "data").returnsAsync(call -> update(call, accounts));
        table.inRealm(prefix + "delete", id)
                .runs(call -> accounts.remove(call.realm(), call.stringArg(id)));
        table.inRealm(prefix + "get", id)
                .returns(call -> accounts.get(call.realm(), call.stringArg(id)));
        table.inRealm(prefix + "list").returns(call -> list(call, accounts));
    }

    private static OAuthAccountOperations forCaller(
            OAuthAccountOperations accounts, ManagementCall call) {
        return accounts.forCaller(call.caller().id(), call.caller().realm());
    }

    private static CompletionStage<?> update(ManagementCall call, OAuthAccountOperations accounts) {
        String name = call.stringArg(accounts.idField());
        return forCaller(accounts, call).update(call.realm(), name, call.dictArg("data"));
    }

    private static List<?> list(ManagementCall call, OAuthAccountOperations accounts) {
        int limit = (int) call.longKwarg("limit", MAX_PAGE_SIZE, MAX_PAGE_SIZE);
        return accounts.list(call.realm(), call.stringKwarg("after", ""), limit);
    }

    private static String client(ManagementCall call) {
        return call.stringArg("client_id");
    }

    private Map<String, Object> get(ManagementCall call) {
        return tokens.lookUp(call.realm(), client(call), call.stringArg("token"))
                .orElseThrow(OAuthProcedures::notFound);
    }

    private CompletionStage<?> refresh(ManagementCall call) {
        return tokens.refresh(call.realm(), client(call), call.stringArg("token"))
                .thenApply(response -> response.orElseThrow(OAuthProcedures::notFound).toJson());
    }

    private static RuntimeException notFound() {
        return ManagementError.exception(
                ManagementError.NOT_FOUND, "argument 'token' is not a valid refresh token");
    }

    private CompletionStage<Outcome> revokeAll(ManagementCall call) {
        return tokens.revokeAll(call.realm(), client(call), call.stringArg("authid"));
    }
}
