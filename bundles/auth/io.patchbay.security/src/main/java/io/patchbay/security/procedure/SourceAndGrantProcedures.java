package io.patchbay.security.procedure;

import static io.patchbay.api.management.ManagementProcedure.inRealm;
import static io.patchbay.api.management.Parameter.keyword;
import static io.patchbay.api.management.Parameter.optional;
import static io.patchbay.api.management.Parameter.required;
import static io.patchbay.api.management.Schema.BOOLEAN;
import static io.patchbay.api.management.Schema.OBJECT;
import static io.patchbay.api.management.Schema.STRING;
import static io.patchbay.api.management.Schema.anyOf;
import static io.patchbay.api.management.Schema.enumOf;
import static io.patchbay.api.management.Schema.object;
import static io.patchbay.security.operation.Rejections.notFound;
import static io.patchbay.security.procedure.SecuritySchemas.GRANT;
import static io.patchbay.security.procedure.SecuritySchemas.MATCH;
import static io.patchbay.security.procedure.SecuritySchemas.NAMES;
import static io.patchbay.security.procedure.SecuritySchemas.SOURCE;
import static io.patchbay.spi.management.Outcome.reporting;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.Parameter;
import io.patchbay.api.management.Schema;
import io.patchbay.api.session.WampException;
import io.patchbay.security.operation.GrantOperations;
import io.patchbay.security.operation.SourceOperations;
import io.patchbay.security.realm.StoredRealmDirectory;
import io.patchbay.security.realm.StoredRealmSecurity;
import io.patchbay.security.record.PrincipalNames;
import io.patchbay.spi.management.Outcome;
import io.patchbay.spi.realm.AuthorizerPlugins;
import io.patchbay.spi.transport.Cidr;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** The {@code bondy.source.*}, {@code bondy.grant.*} and {@code bondy.rbac.*} procedures. */
record SourceAndGrantProcedures(
        SourceOperations sources,
        GrantOperations grants,
        StoredRealmDirectory directory,
        Supplier<AuthorizerPlugins> plugins) {

    private static final Schema REASON =
            enumOf(
                    "allow_grant",
                    "deny_grant",
                    "no_grant",
                    "implicit_grant",
                    "security_disabled",
                    "user_disabled",
                    "authorizer",
                    "plugin");
    private static final Schema PERMISSION_CHECK =
            object("PermissionCheck")
                    .required(BOOLEAN, "allowed")
                    .required(REASON, "reason")
                    .required(STRING, "message")
                    .required(STRING.list(), "roles")
                    .required(GRANT.list(), "grants")
                    .optional(GRANT, "nearest")
                    .optional(STRING.list(), "interceptors");

    List<ManagementProcedure> procedures() {
        Parameter usernames = required("usernames", NAMES);
        Parameter cidr = required("cidr", STRING);
        Parameter grant = required("data", GRANT);
        Parameter authid = required("authid", STRING);
        Parameter permission = required("permission", STRING);
        Parameter resource = required("resource", STRING).withHttpNames("uri");
        return List.of(
                inRealm("source.add", "Add a source for each named user", required("data", SOURCE))
                        .replicated()
                        .returns(anyOf(SOURCE, SOURCE.list()))
                        .route("POST /realms/{realm}/sources", 201)
                        .handledBy(reporting(this::addSource)),
                inRealm("source.get", "Get the sources for an address range", usernames, cidr)
                        .replicated()
                        .returns(SOURCE.list())
                        .readOnly()
                        .answers(this::getSources),
                inRealm("source.list", "List the sources")
                        .replicated()
                        .returns(SOURCE.list())
                        .route("GET /realms/{realm}/sources")
                        .answers(call -> sources.list(call.realm())),
                inRealm(
                                "source.match",
                                "List the sources of a user, smallest range first",
                                required("username", STRING),
                                optional("ip", STRING))
                        .replicated()
                        .returns(SOURCE.list())
                        .route("GET /realms/{realm}/users/{user}/sources")
                        .answers(this::matchSources),
                inRealm("source.delete", "Delete the sources for an address range", usernames, cidr)
                        .replicated()
                        .mayReturn(Outcome.SCHEMA)
                        .route("DELETE /realms/{realm}/users/{user}/sources")
                        .handledBy(reporting(this::removeSources)),
                inRealm("grant.create", "Grant permissions", grant)
                        .replicated()
                        .mayReturn(Outcome.SCHEMA)
                        .route("POST /realms/{realm}/grants", 201)
                        .handledBy(reporting(this::createGrant)),
                inRealm("grant.revoke", "Revoke a grant, given as it was created", grant)
                        .replicated()
                        .mayReturn(Outcome.SCHEMA)
                        .route("PUT /realms/{realm}/grants")
                        .handledBy(reporting(this::revokeGrant)),
                inRealm(
                                "rbac.authorize",
                                "Check a permission",
                                authid,
                                permission,
                                resource,
                                optional("context", OBJECT))
                        .replicated()
                        .returns(BOOLEAN)
                        .readOnly()
                        .handledBy(call -> authorization(call).execute()),
                inRealm(
                                "rbac.explain",
                                "Explain a permission",
                                authid,
                                permission,
                                resource,
                                keyword("match", MATCH),
                                keyword("authrole", STRING),
                                keyword("x_authroles", STRING.list()))
                        .replicated()
                        .returns(PERMISSION_CHECK)
                        .route("GET /realms/{realm}/permission_check")
                        .handledBy(call -> authorization(call).explain()));
    }

    private Object getSources(ManagementCall call) {
        return sources.get(call.realm(), usernames(call), call.stringArg("cidr"));
    }

    private CompletionStage<Outcome> removeSources(ManagementCall call) {
        return sources.remove(call.realm(), usernames(call), call.stringArg("cidr"));
    }

    private CompletionStage<Outcome> revokeGrant(ManagementCall call) {
        return grants.revoke(call.realm(), call.dictArg("data"));
    }

    private static List<String> usernames(ManagementCall call) {
        return call.stringListArg("usernames");
    }

    private CompletionStage<Outcome> addSource(ManagementCall call) {
        Map<String, Object> data = call.dictArg("data");
        return sources.add(call.realm(), data)
                .thenApply(
                        added ->
                                new Outcome(
                                        true,
                                        warnIfNotAccepted(call.realm(), data.get("authmethod")),
                                        List.of(added.size() == 1 ? added.get(0) : added)));
    }

    /** Such a source is not refused, because it is how a realm prepares for a new method. */
    private String warnIfNotAccepted(Uri realm, @Nullable Object method) {
        return directory
                .find(realm)
                .map(found -> found.policy().authmethods())
                .filter(accepted -> !accepted.contains(String.valueOf(method)))
                .map(
                        accepted ->
                                "the source has no effect until '%s' is added to the realm's authmethods %s"
                                        .formatted(method, accepted))
                .orElse("");
    }

    private CompletionStage<Outcome> createGrant(ManagementCall call) {
        Map<String, Object> data = call.dictArg("data");
        boolean isIgnoredDenial =
                "deny".equals(data.get("effect"))
                        && directory
                                .find(call.realm())
                                .filter(realm -> !realm.policy().isSecured())
                                .isPresent();
        String warning = "the denial has no effect while the security of the realm is disabled";
        return grants.create(call.realm(), data)
                .thenApply(done -> new Outcome(true, isIgnoredDenial ? warning : "", List.of()));
    }

    private List<?> matchSources(ManagementCall call) {
        String username = call.stringArg("username");
        InetAddress address = address(call.optionalStringArg("ip"));
        return sources.realmNamedBy(call.realm(), username)
                .filter(realm -> address == null)
                .map(realm -> sources.match(realm, PrincipalNames.ALL, null))
                .orElseGet(() -> sources.match(call.realm(), username, address));
    }

    private static @Nullable InetAddress address(@Nullable String ip) {
        if (ip == null) {
            return null;
        }
        try {
            return Cidr.parseAddress(ip);
        } catch (IllegalArgumentException e) {
            throw invalid("ip", ip, "an IP address");
        }
    }

    private AuthorizeProcedure authorization(ManagementCall call) {
        Uri realm = call.realm();
        StoredRealmSecurity security =
                directory.find(realm).orElseThrow(() -> notFound("realm", realm));
        return new AuthorizeProcedure(security, plugins.get(), call);
    }

    static WampException invalid(String argument, Object value, String expected) {
        return ManagementError.exception(
                ManagementError.INVALID_VALUE,
                "argument '%s' is \"%s\", expected %s".formatted(argument, value, expected),
                argument);
    }
}
