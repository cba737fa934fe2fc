package io.patchbay.security.procedure;

import static io.patchbay.api.management.ManagementProcedure.inRealm;

import io.patchbay.api.auth.AccessTokens.TokenResponse;
import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.security.oauth.OAuthAccountOperations;
import io.patchbay.security.oauth.OAuthTokenIssuer;
import io.patchbay.wamp.Payload;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The {@code bondy.oauth2.*} procedures. Thread-safe. */
final class OAuthProcedures {
    private static final int MAX_PAGE_SIZE = 1000;

    private final OAuthTokenIssuer tokens;
    private final OAuthAccountOperations clients;
    private final OAuthAccountOperations owners;

    OAuthProcedures(
            OAuthTokenIssuer tokens,
            OAuthAccountOperations clients,
            OAuthAccountOperations owners) {
        this.tokens = tokens;
        this.clients = clients;
        this.owners = owners;
    }

    List<ManagementProcedure> all() {
        var procedures = new ArrayList<ManagementProcedure>();
        procedures.addAll(accountProcedures("oauth2.client.", "client_id", clients));
        procedures.addAll(accountProcedures("oauth2.resource_owner.", "username", owners));
        procedures.add(inRealm("oauth2.resource_owners.list", call -> list(call, owners)));
        procedures.add(inRealm("oauth2.token.get", this::get, "client_id", "token"));
        procedures.add(inRealm("oauth2.token.refresh", this::refresh, "client_id", "token"));
        procedures.add(inRealm("oauth2.token.revoke", this::revoke, "client_id", "token"));
        procedures.add(inRealm("oauth2.token.revoke_all", this::revokeAll, "client_id", "authid"));
        return procedures;
    }

    private static List<ManagementProcedure> accountProcedures(
            String prefix, String idArgument, OAuthAccountOperations accounts) {
        return List.of(
                inRealm(
                        prefix + "add",
                        call ->
                                ProcedureResults.fromStage(
                                        forCaller(accounts, call)
                                                .add(call.realm(), call.dictArg("data"))),
                        "data"),
                inRealm(
                        prefix + "update",
                        call ->
                                ProcedureResults.fromStage(
                                        forCaller(accounts, call)
                                                .update(
                                                        call.realm(),
                                                        call.stringArg(idArgument),
                                                        call.dictArg("data"))),
                        idArgument,
                        "data"),
                inRealm(
                        prefix + "delete",
                        call ->
                                ProcedureResults.emptyAfter(
                                        accounts.remove(call.realm(), call.stringArg(idArgument))),
                        idArgument),
                inRealm(
                        prefix + "get",
                        call ->
                                ProcedureResults.of(
                                        accounts.get(call.realm(), call.stringArg(idArgument))),
                        idArgument),
                inRealm(prefix + "list", call -> list(call, accounts)));
    }

    private static OAuthAccountOperations forCaller(
            OAuthAccountOperations accounts, ManagementCall call) {
        return accounts.forCaller(call.caller().id(), call.caller().realm());
    }

    private static CompletionStage<Payload> list(
            ManagementCall call, OAuthAccountOperations accounts) {
        int limit = (int) call.longKwarg("limit", MAX_PAGE_SIZE, MAX_PAGE_SIZE);
        return ProcedureResults.of(
                accounts.list(call.realm(), call.stringKwarg("after", ""), limit));
    }

    private CompletionStage<Payload> get(ManagementCall call) {
        return ProcedureResults.of(
                tokens.lookUp(call.realm(), call.stringArg("client_id"), call.stringArg("token"))
                        .orElseThrow(OAuthProcedures::notFound));
    }

    private CompletionStage<Payload> refresh(ManagementCall call) {
        return tokens.refresh(call.realm(), call.stringArg("client_id"), call.stringArg("token"))
                .thenApply(response -> toResult(response.orElseThrow(OAuthProcedures::notFound)));
    }

    private static Payload toResult(TokenResponse response) {
        var result = new LinkedHashMap<String, Object>();
        result.put("token_type", "bearer");
        result.put("access_token", response.accessToken());
        result.put("expires_in", response.lifetimeS());
        result.put("scope", response.scope());
        response.refreshToken().ifPresent(token -> result.put("refresh_token", token));
        return Payload.of(result);
    }

    private static RuntimeException notFound() {
        return ManagementError.exception(
                ManagementError.NOT_FOUND, "argument 'token' is not a valid refresh token");
    }

    private CompletionStage<Payload> revoke(ManagementCall call) {
        return ProcedureResults.emptyAfter(
                tokens.revoke(call.realm(), call.stringArg("client_id"), call.stringArg("token")));
    }

    private CompletionStage<Payload> revokeAll(ManagementCall call) {
        return ProcedureResults.emptyAfter(
                tokens.revokeAll(
                        call.realm(), call.stringArg("client_id"), call.stringArg("authid")));
    }
}
