package io.patchbay.auth.oauth2;

import static io.patchbay.api.management.ManagementProcedure.inRealm;
import static io.patchbay.api.management.Parameter.required;
import static io.patchbay.api.management.Schema.OBJECT;
import static io.patchbay.api.management.Schema.STRING;
import static io.patchbay.spi.management.Outcome.reporting;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.Parameter;
import io.patchbay.spi.management.Outcome;
import io.patchbay.wamp.format.LetterCase;

import java.util.List;
import java.util.concurrent.CompletionStage;

/** The {@code bondy.oauth2.token.*} procedures. Thread-safe. */
record TokenProcedures(OAuthTokenIssuer tokens) {

    List<ManagementProcedure> procedures() {
        Parameter client = required("client_id", STRING);
        Parameter token = required("token", STRING);
        return List.of(
                inRealm("oauth2.token.get", "Look up a refresh token", client, token)
                        .replicated()
                        .returns(OBJECT)
                        .readOnly()
                        .runs(this::get),
                inRealm("oauth2.token.refresh", "Exchange a refresh token", client, token)
                        .replicated()
                        .returns(OBJECT)
                        .runs(this::refresh),
                inRealm("oauth2.token.revoke", "Revoke a refresh token", client, token)
                        .replicated()
                        .mayReturn(Outcome.SCHEMA)
                        .handledBy(reporting(this::revoke)),
                inRealm(
                                "oauth2.token.revoke_all",
                                "Revoke a user's tokens for a client",
                                client,
                                required("authid", STRING))
                        .replicated()
                        .mayReturn(Outcome.SCHEMA)
                        .handledBy(reporting(this::revokeAll)));
    }

    /** A client ID is a case-insensitive username, which grants hold in lower case. */
    private static String client(ManagementCall call) {
        return LetterCase.lower(call.stringArg("client_id"));
    }

    private CompletionStage<?> get(ManagementCall call) {
        return tokens.lookUp(call.realm(), client(call), call.stringArg("token"))
                .thenApply(found -> found.orElseThrow(TokenProcedures::notFound));
    }

    private CompletionStage<?> refresh(ManagementCall call) {
        return tokens.refresh(call.realm(), client(call), call.stringArg("token"))
                .thenApply(response -> response.orElseThrow(TokenProcedures::notFound).toJson());
    }

    private static RuntimeException notFound() {
        return ManagementError.exception(
                ManagementError.NOT_FOUND, "argument 'token' is not a valid refresh token");
    }

    private CompletionStage<Outcome> revoke(ManagementCall call) {
        return tokens.revokeGrant(call.realm(), client(call), call.stringArg("token"));
    }

    private CompletionStage<Outcome> revokeAll(ManagementCall call) {
        return tokens.revokeAll(
                call.realm(), client(call), call.stringArg("authid"), call.caller().realm());
    }
}
