package io.patchbay.security.realm;

import io.patchbay.api.permission.Action;
import io.patchbay.api.permission.AuthorizationRequest;
import io.patchbay.api.permission.AuthorizerDecision;
import io.patchbay.api.session.Identity;
import io.patchbay.security.dynamic.DynamicAuthorizer;
import io.patchbay.spi.realm.AccountPermissions;
import io.patchbay.spi.realm.RealmSecurity;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Session permissions that require both a grant and the approval of every applicable authorizer.
 *
 * @param realmAuthorizer the authorizer of all sessions, or {@code null}
 * @param roleAuthorizers the authorizers of all the user's groups, whether or not they are active
 */
record DynamicPermissions(
        AccountPermissions granted,
        DynamicAuthorizer authorizer,
        @Nullable Uri realmAuthorizer,
        List<Uri> roleAuthorizers,
        RealmSecurity realm,
        Identity identity)
        implements AccountPermissions {

    @Override
    public boolean isAllowed(Action action, Uri uri, MatchPolicy match) {
        return isGranted(action, uri, match) && procedures(action, uri, match).isEmpty();
    }

    @Override
    public Set<String> groupsOf(List<String> roles) {
        return granted.groupsOf(roles);
    }

    @Override
    public boolean isGranted(Action action, Uri uri, MatchPolicy match) {
        return granted.isAllowed(action, uri, match);
    }

    @Override
    public String explain(Action action, Uri uri, MatchPolicy match) {
        List<Uri> procedures = procedures(action, uri, match);
        String grants = granted.explain(action, uri, match);
        return procedures.isEmpty() || !isGranted(action, uri, match)
                ? grants
                : grants + ", subject to the dynamic authorizers " + procedures;
    }

    /**
     * Returns the authorizers to ask. The realm's authorizer is not asked about its own
     * registration. Role authorizers have no such exemption, because their roles typically have
     * unrestricted grants.
     */
    private List<Uri> procedures(Action action, Uri uri, MatchPolicy match) {
        if (!DynamicAuthorizer.appliesTo(action)) {
            return List.of();
        }
        if (realmAuthorizer == null
                || roleAuthorizers.contains(realmAuthorizer)
                || (action == Action.REGISTER
                        && match == MatchPolicy.EXACT
                        && uri.equals(realmAuthorizer))) {
            return roleAuthorizers;
        }
        return Stream.concat(Stream.of(realmAuthorizer), roleAuthorizers.stream()).toList();
    }

    @Override
    public boolean requiresAsyncCheck() {
        return true;
    }

    /** Asks the authorizers in turn, and only while the grants and all previous ones allow it. */
    @Override
    public @Nullable CompletableFuture<AuthorizerDecision> askAuthorizer(
            AuthorizationRequest request) {
        List<Uri> procedures = procedures(request.action(), request.uri(), request.match());
        if (procedures.isEmpty() || !isGranted(request.action(), request.uri(), request.match())) {
            return null;
        }
        var decision = CompletableFuture.completedFuture(AuthorizerDecision.ALLOW);
        for (Uri procedure : procedures) {
            decision = decision.thenCompose(previous -> ask(procedure, request, previous));
        }
        return decision;
    }

    private CompletableFuture<AuthorizerDecision> ask(
            Uri procedure, AuthorizationRequest request, AuthorizerDecision previous) {
        return previous.isAllowed()
                ? authorizer
                        .authorize(realm, procedure, identity, request)
                        .thenApply(next -> next == AuthorizerDecision.ALLOW ? previous : next)
                : CompletableFuture.completedFuture(previous);
    }

    @Override
    public boolean isCurrent() {
        return granted.isCurrent();
    }

    @Override
    public boolean isAccountReplaced() {
        return granted.isAccountReplaced();
    }

    @Override
    public long nameOwnedSince() {
        return granted.nameOwnedSince();
    }

    @Override
    public boolean requiresPerUserGrant(Action action, Uri uri) {
        return granted.requiresPerUserGrant(action, uri);
    }
}
