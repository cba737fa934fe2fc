package io.patchbay.security.procedure;

import static io.patchbay.security.operation.Rejections.notFound;
import static io.patchbay.security.procedure.SourceAndGrantProcedures.invalid;

import io.patchbay.api.management.ManagementCall;
import io.patchbay.api.management.ManagementError;
import io.patchbay.api.permission.Action;
import io.patchbay.api.permission.AuthorizationRequest;
import io.patchbay.api.permission.SessionPermissions;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.Session;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.security.procedure.PermissionReport.Objection;
import io.patchbay.security.realm.Account;
import io.patchbay.security.realm.GrantEvaluation;
import io.patchbay.security.realm.StoredRealmSecurity;
import io.patchbay.security.record.GrantRecord;
import io.patchbay.security.record.PrincipalNames;
import io.patchbay.spi.realm.AuthorizerPlugins;
import io.patchbay.spi.realm.JoinDecision;
import io.patchbay.support.memory.NodeMemory;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.InvalidOptionException;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.format.DecodeBudget;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * One call to {@code bondy.rbac.authorize} or {@code bondy.rbac.explain}, which check whether a
 * session of a user would currently have a permission. The context may restrict the roles and set
 * the resource's match policy.
 */
record AuthorizeProcedure(
        StoredRealmSecurity security, AuthorizerPlugins plugins, ManagementCall call) {
    private static final String CONTEXT = "context";
    private static final String ROLES = "x_authroles";
    private static final String MATCH = "match";
    private static final Set<String> CONTEXT_FIELDS = Set.of("authrole", ROLES, MATCH);

    /** Responds with whether the permission is granted. The context is the last argument. */
    CompletionStage<Payload> execute() {
        String permission = permission();
        Uri resource = resource();
        Dict context = context(call.has(CONTEXT) ? call.dictArg(CONTEXT) : Map.of());
        MatchPolicy match = match(context, resource);
        Optional<Identity> identity = identity(context, PrincipalNames.ANONYMOUS);
        return identity.map(found -> authorize(found, permission, resource, match))
                .orElseGet(() -> CompletableFuture.completedStage(false))
                .thenApply(isGranted -> toResult(isGranted, permission, resource));
    }

    /** Responds with the decision and its reason. The keyword arguments are the context. */
    CompletionStage<Payload> explain() {
        String permission = permission();
        Uri resource = resource();
        Dict context = context(call.keywords());
        MatchPolicy match = match(context, resource);
        var report = new PermissionReport(security, call.stringArg("authid"), permission, resource);
        // A source can assign a role to anonymous clients.
        String anonymousRole =
                context.get("authrole") instanceof String role ? role : PrincipalNames.ANONYMOUS;
        Identity identity = identity(context, anonymousRole).orElse(null);
        if (identity == null) {
            return CompletableFuture.completedStage(Payload.of(report.userDisabled()));
        }
        GrantEvaluation evaluation = security.evaluate(identity, permission, resource, match);
        CompletionStage<Optional<Objection>> objection =
                evaluation.outcome().isAllowed()
                        ? findObjection(identity, permission, resource, match)
                        : CompletableFuture.completedStage(Optional.empty());
        List<String> interceptors =
                GrantRecord.action(permission)
                        .map(action -> plugins.interceptorsOf(security.uri(), action, resource))
                        .orElse(List.of());
        return objection.thenApply(
                found -> Payload.of(report.of(identity, evaluation, found, interceptors)));
    }

    private String permission() {
        String permission = call.stringArg("permission");
        if (!GrantRecord.isPermission(permission)) {
            throw invalid("permission", permission, "a URI such as wamp.call");
        }
        return GrantRecord.decidingPermission(permission);
    }

    /** Limits the length as for a request, because the resource is compared with every grant. */
    private Uri resource() {
        String resource = call.stringArg("resource");
        if (resource.length() > Uri.MAX_LENGTH) {
            throw ManagementError.exception(
                    WampError.INVALID_ARGUMENT,
                    "the resource exceeds the limit of " + Uri.MAX_LENGTH + " characters");
        }
        return Uri.of(resource);
    }

    private static Payload toResult(boolean isGranted, String permission, Uri resource) {
        String message = "%s on '%s' is not granted".formatted(permission, resource);
        return isGranted
                ? Payload.of(true)
                : Payload.of(List.of(false), Map.of("message", message));
    }

    private CompletionStage<Boolean> authorize(
            Identity identity, String permission, Uri resource, MatchPolicy match) {
        boolean isGranted =
                GrantRecord.action(permission)
                        .map(
                                action ->
                                        security.permissions(identity)
                                                .isGranted(action, resource, match))
                        .orElseGet(
                                () ->
                                        security.evaluate(identity, permission, resource, match)
                                                .outcome()
                                                .isAllowed());
        return isGranted
                ? findObjection(identity, permission, resource, match).thenApply(Optional::isEmpty)
                : CompletableFuture.completedStage(false);
    }

    /**
     * Asks the dynamic authorizers and then the plug-ins about a granted action, as for a message.
     */
    private CompletionStage<Optional<Objection>> findObjection(
            Identity identity, String permission, Uri resource, MatchPolicy match) {
        Action action = GrantRecord.action(permission).orElse(null);
        if (action == null) {
            return CompletableFuture.completedStage(Optional.empty());
        }
        var session = new CheckedSession(security.uri(), identity, security.permissions(identity));
        return session.permissions()
                .check(new AuthorizationRequest(action, resource, match, Dict.EMPTY, 0, null))
                .thenApply(
                        isAllowed -> {
                            if (!isAllowed) {
                                return Optional.of(
                                        new Objection(
                                                "authorizer",
                                                "a dynamic authorizer denies the request or has failed: "
                                                        + session.permissions()
                                                                .explain(action, resource, match)));
                            }
                            return Optional.ofNullable(
                                            plugins.findVeto(session, action, resource, match))
                                    .map(veto -> new Objection("plugin", veto.explanation()));
                        });
    }

    /** The session that plug-ins are asked about. It has no client. */
    private record CheckedSession(Uri realm, Identity identity, SessionPermissions permissions)
            implements Session {
        @Override
        public DecodeBudget openDecodeBudget(long limit) {
            return NodeMemory.SHARED.realm(realm()).openDecodeBudget("an authorizer", limit);
        }

        @Override
        public long id() {
            return 0;
        }

        @Override
        public ConnectionInfo connection() {
            var loopback = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
            return new ConnectionInfo(ConnectionInfo.LOCAL, "", loopback, false, List.of());
        }
    }

    private static Dict context(Map<String, Object> context) {
        for (String field : context.keySet()) {
            if (!CONTEXT_FIELDS.contains(field)) {
                throw invalid(CONTEXT, field, "one of the fields " + new TreeSet<>(CONTEXT_FIELDS));
            }
        }
        return Dict.of(context);
    }

    private static MatchPolicy match(Dict context, Uri resource) {
        if (!context.has(MATCH)) {
            return MatchPolicy.infer(resource);
        }
        Object value = context.get(MATCH);
        for (MatchPolicy policy : MatchPolicy.values()) {
            if (policy.wireName().equals(value)) {
                return policy;
            }
        }
        throw invalid(CONTEXT, String.valueOf(value), "'match' to be exact, prefix or wildcard");
    }

    /** Returns the identity that a session would have, or empty if the user could not join. */
    private Optional<Identity> identity(Dict context, String anonymousRole) {
        String authid = call.stringArg("authid");
        if (PrincipalNames.normalize(authid).equals(PrincipalNames.ANONYMOUS)) {
            return Optional.of(new Identity(authid, anonymousRole, "", "", Dict.EMPTY));
        }
        Account account = security.account(authid).orElseThrow(() -> notFound("user", authid));
        return switch (authorizeJoin(account, context)) {
            case JoinDecision.Admitted admitted -> Optional.of(admitted.identity());
            case JoinDecision.Redirected redirected -> Optional.empty();
            case JoinDecision.Rejected rejected
                    when rejected.equals(JoinDecision.AUTHENTICATION_FAILED) ->
                    Optional.empty();
            case JoinDecision.Rejected rejected ->
                    throw invalid(CONTEXT, context.asMap(), "roles of the user");
        };
    }

    private JoinDecision authorizeJoin(Account account, Dict context) {
        try {
            return security.authorizeJoin(Identity.ofUser(account.username(), ""), context);
        } catch (InvalidOptionException e) {
            throw invalid(
                    CONTEXT,
                    context.asMap(),
                    "authrole to be a string and " + ROLES + " to be a list");
        }
    }
}
