package io.patchbay.security.realm;

import io.patchbay.api.permission.Action;
import io.patchbay.api.permission.SessionPermissions;
import io.patchbay.api.realm.RealmSecurity;
import io.patchbay.api.session.Identity;
import io.patchbay.security.dynamic.DynamicAuthorizer;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletionStage;

/** Session permissions that require both a grant and the approval of the dynamic authorizer. */
record DynamicPermissions(
        SessionPermissions granted,
        DynamicAuthorizer authorizer,
        Uri procedure,
        RealmSecurity realm,
        Identity identity)
        implements SessionPermissions {
    @Override
    public boolean isAllowed(Action action, Uri uri, MatchPolicy match) {
        return granted.isAllowed(action, uri, match)
                && (isAuthorizerRegistration(action, uri, match)
                        || authorizer.allows(realm, procedure, identity, action, uri, match));
    }

    /**
     * Detects registration of the authorizer itself, which is exempt because it cannot be called
     * yet.
     */
    private boolean isAuthorizerRegistration(Action action, Uri uri, MatchPolicy match) {
        return action == Action.REGISTER && match == MatchPolicy.EXACT && uri.equals(procedure);
    }

    @Override
    public boolean requiresAsyncCheck() {
        return true;
    }

    /** Calls the authorizer only if the grants allow the action. */
    @Override
    public @Nullable CompletionStage<?> prepare(Action action, Uri uri, MatchPolicy match) {
        return granted.isAllowed(action, uri, match)
                        && !isAuthorizerRegistration(action, uri, match)
                ? authorizer.prepare(realm, procedure, identity, action, uri, match)
                : null;
    }

    @Override
    public int trustLevel(Uri uri) {
        return granted.trustLevel(uri);
    }

    @Override
    public boolean isCurrent() {
        return granted.isCurrent();
    }

    @Override
    public boolean isAccountReplaced() {
        return granted.isAccountReplaced();
    }
}
