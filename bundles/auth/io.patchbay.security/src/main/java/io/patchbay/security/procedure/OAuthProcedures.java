package io.patchbay.security.procedure;

import static io.patchbay.api.management.ManagementProcedure.inRealm;
import static io.patchbay.api.management.Parameter.keyword;
import static io.patchbay.api.management.Parameter.required;
import static io.patchbay.api.management.Schema.STRING;
import static io.patchbay.security.procedure.SecuritySchemas.USER;
import static io.patchbay.security.procedure.SecuritySchemas.USER_DETAILS;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.Parameter;
import io.patchbay.api.management.Schema;
import io.patchbay.security.operation.GroupOperations;
import io.patchbay.security.operation.OAuthAccountOperations;
import io.patchbay.security.operation.UserOperations;

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** The {@code bondy.oauth2.*} procedures for clients and resource owners. Thread-safe. */
record OAuthProcedures(UserOperations users, GroupOperations groups) {
    private static final int MAX_PAGE_SIZE = 1000;

    private static final Parameter PAGE_SIZE = Parameter.limit(MAX_PAGE_SIZE);
    private static final Parameter AFTER = keyword("after", STRING);
    private static final Schema CLIENT =
            USER.extend("OAuthClient").optional(STRING, "client_id", "client_secret");

    List<ManagementProcedure> procedures() {
        var clients = OAuthAccountOperations.clients(users, groups);
        var owners = OAuthAccountOperations.owners(users, groups);
        return Stream.of(
                        accountProcedures("client", "client", CLIENT, clients),
                        accountProcedures("resource_owner", "owner", USER_DETAILS, owners),
                        List.of(
                                listProcedure(
                                        "resource_owners", "resource owner", USER_DETAILS, owners)))
                .flatMap(List::stream)
                .toList();
    }

    /**
     * @param kind the kind of account in procedure names and paths
     * @param pathParameter the name of an account's path parameter
     */
    private static List<ManagementProcedure> accountProcedures(
            String kind, String pathParameter, Schema result, OAuthAccountOperations accounts) {
        String prefix = "oauth2." + kind;
        String noun = kind.replace('_', ' ');
        String collection = " /realms/{realm}/" + kind + "s";
        String account = collection + "/{" + pathParameter + "}";
        Parameter id = required(accounts.idField(), STRING);
        Parameter data = required("data", USER);
        return List.of(
                inRealm(prefix + ".add", "Add an OAuth 2 " + noun, data)
                        .replicated()
                        .returns(result)
                        .route("POST" + collection, 201)
                        .runs(call -> add(call, accounts)),
                inRealm(prefix + ".update", "Change fields of an OAuth 2 " + noun, id, data)
                        .replicated()
                        .returns(result)
                        .route("PUT" + account)
                        .runs(call -> update(call, accounts)),
                inRealm(prefix + ".delete", "Delete an OAuth 2 " + noun, id)
                        .replicated()
                        .route("DELETE" + account)
                        .runs(call -> accounts.remove(call.realm(), call.stringArg(id.name()))),
                inRealm(prefix + ".get", "Get an OAuth 2 " + noun, id)
                        .replicated()
                        .returns(result)
                        .readOnly()
                        .answers(call -> accounts.get(call.realm(), call.stringArg(id.name()))),
                listProcedure(kind, noun, result, accounts));
    }

    private static ManagementProcedure listProcedure(
            String kind, String noun, Schema result, OAuthAccountOperations accounts) {
        return inRealm(
                        "oauth2." + kind + ".list",
                        "List the OAuth 2 " + noun + "s",
                        PAGE_SIZE,
                        AFTER)
                .replicated()
                .returns(result.list())
                .readOnly()
                .answers(call -> list(call, accounts));
    }

    private static CompletionStage<?> add(ManagementCall call, OAuthAccountOperations accounts) {
        return forCaller(accounts, call).add(call.realm(), call.dictArg("data"));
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
}
