package io.patchbay.security.procedure;

import static io.patchbay.api.management.ManagementProcedure.onMaster;
import static io.patchbay.api.management.Parameter.keyword;
import static io.patchbay.api.management.Parameter.required;
import static io.patchbay.api.management.Schema.BOOLEAN;
import static io.patchbay.api.management.Schema.INTEGER;
import static io.patchbay.api.management.Schema.OBJECT;
import static io.patchbay.api.management.Schema.STRING;
import static io.patchbay.api.management.Schema.anyOf;
import static io.patchbay.api.management.Schema.enumOf;
import static io.patchbay.api.management.Schema.object;
import static io.patchbay.security.procedure.SecuritySchemas.GRANT;
import static io.patchbay.security.procedure.SecuritySchemas.GROUP;
import static io.patchbay.security.procedure.SecuritySchemas.SOURCE;
import static io.patchbay.security.procedure.SecuritySchemas.USER;
import static io.patchbay.spi.management.Outcome.reporting;

import io.patchbay.api.internal.MasterRealm;
import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.Parameter;
import io.patchbay.api.management.Schema;
import io.patchbay.security.operation.GrantOperations;
import io.patchbay.security.operation.RealmOperations;
import io.patchbay.security.record.PrincipalNames;
import io.patchbay.spi.management.Outcome;
import io.patchbay.wamp.Uri;

import java.util.List;
import java.util.concurrent.CompletionStage;

/** The {@code bondy.realm.*} procedures. */
record RealmProcedures(RealmOperations realms, GrantOperations grants) {
    private static final Schema UNLIMITED = enumOf("unlimited");
    private static final Schema QUOTAS =
            object("Quotas")
                    .describedAs(
                            "Limits per node. An omitted key is inherited from the prototype. An update replaces the whole object.")
                    .optional(
                            anyOf(INTEGER.with("minimum", 0), UNLIMITED),
                            "sessions_max",
                            "user_sessions_max",
                            "subscriptions_max",
                            "session_subscriptions_max",
                            "durable_subscriptions_max",
                            "user_durable_subscriptions_max",
                            "registrations_max",
                            "session_registrations_max")
                    .optional(
                            anyOf(INTEGER.with("minimum", 1), UNLIMITED),
                            "messages_per_s",
                            "session_messages_per_s")
                    .optional(
                            anyOf(INTEGER.with("minimum", 1), STRING)
                                    .describedAs("A size such as 1MiB, or unlimited"),
                            "bytes_per_s",
                            "session_bytes_per_s")
                    .closed();
    private static final Schema REALM =
            object("Realm")
                    .optional(STRING, "uri", "prototype_uri", "sso_realm_uri")
                    .optional(STRING.with("maxLength", 512), "description")
                    .optional(BOOLEAN, "is_prototype", "is_sso_realm", "allow_connections")
                    .optional(
                            BOOLEAN, "security_enabled", "close_on_token_expiry", "static_tickets")
                    .optional(STRING.list(), "authmethods", "disabled_features")
                    .optional(OBJECT, "dynamic_authenticators", "shared_authenticators")
                    .optional(STRING, "dynamic_authorizer", "conventions", "uri_rule")
                    .optional(STRING, "caller_disclosure", "publisher_disclosure")
                    .optional(OBJECT, "role_authorizers", "password_opts", "retention", "info")
                    .optional(OBJECT.list(), "history")
                    .optional(QUOTAS, "quotas")
                    .optional(USER.list(), "users")
                    .optional(GROUP.list(), "groups")
                    .optional(SOURCE.list(), "sources")
                    .optional(GRANT.list(), "grants");
    private static final Schema DETAILS =
            REALM.extend("RealmDetails")
                    .required(STRING, "uri")
                    .optional(STRING, "security_status")
                    .optional(OBJECT.list(), "public_keys");

    List<ManagementProcedure> procedures() {
        Parameter uri = required("uri", STRING);
        Parameter data = required("data", REALM);
        Parameter force = keyword("force", BOOLEAN);
        return List.of(
                onMaster("realm.create", "Create a realm, optionally with its contents", data)
                        .replicated()
                        .returns(DETAILS)
                        .route("POST /realms", 201)
                        .runs(call -> realms.create(call.dictArg("data"))),
                onMaster("realm.get", "Get a realm", uri)
                        .replicated()
                        .returns(DETAILS)
                        .route("GET /realms/{realm}")
                        .answers(call -> realms.get(uri(call))),
                onMaster("realm.list", "List the realms")
                        .replicated()
                        .returns(DETAILS.list())
                        .route("GET /realms")
                        .answers(call -> realms.list()),
                onMaster("realm.update", "Change fields of a realm", uri, data, force)
                        .replicated()
                        .returns(DETAILS)
                        .route("PUT /realms/{realm}")
                        .runs(this::update),
                onMaster("realm.delete", "Delete a realm and its records", uri, force)
                        .replicated()
                        .route("DELETE /realms/{realm}")
                        .runs(call -> realms.delete(uri(call), call.booleanKwarg("force"))),
                onMaster("realm.grants", "List the grants of a realm", uri)
                        .replicated()
                        .returns(GRANT.list())
                        .route("GET /realms/{realm}/grants")
                        .answers(call -> grants.list(uri(call))),
                onMaster("realm.security.enable", "Enable authorization", uri)
                        .replicated()
                        .mayReturn(Outcome.SCHEMA)
                        .route("PUT /realms/{realm}/security_enabled")
                        .handledBy(reporting(this::enableSecurity)),
                onMaster("realm.security.disable", "Disable authorization", uri)
                        .replicated()
                        .route("DELETE /realms/{realm}/security_enabled")
                        .runs(call -> realms.setSecurityEnabled(uri(call), false)),
                onMaster("realm.security.status", "Get the state of authorization", uri)
                        .replicated()
                        .returns(enumOf("enabled", "disabled"))
                        .readOnly()
                        .answers(call -> realms.isSecured(uri(call)) ? "enabled" : "disabled"),
                onMaster("realm.security.is_enabled", "Check whether authorization is enabled", uri)
                        .replicated()
                        .returns(BOOLEAN)
                        .route("GET /realms/{realm}/security_enabled")
                        .answers(call -> realms.isSecured(uri(call))));
    }

    private CompletionStage<?> update(ManagementCall call) {
        return realms.update(uri(call), call.dictArg("data"), call.booleanKwarg("force"));
    }

    private CompletionStage<Outcome> enableSecurity(ManagementCall call) {
        Outcome outcome = Outcome.of(!realms.isSecured(uri(call)), "security is already enabled");
        return realms.setSecurityEnabled(uri(call), true).thenApply(realm -> outcome);
    }

    private static Uri uri(ManagementCall call) {
        return Uri.of(MasterRealm.resolveAlias(PrincipalNames.normalize(call.stringArg("uri"))));
    }
}
