package io.patchbay.core.realm;

import io.patchbay.api.permission.Action;
import io.patchbay.api.permission.AuthorizationRequest;
import io.patchbay.api.permission.AuthorizerDecision;
import io.patchbay.api.session.Identity;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.spi.realm.AccountPermissions;
import io.patchbay.spi.realm.LoginAttempt;
import io.patchbay.spi.realm.RealmRules;
import io.patchbay.spi.realm.RealmSecurity;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;

/**
 * The placeholder policy of a realm while the security bundle is unavailable. It allows nothing
 * except to trusted sessions, and references no class of the stopped bundle, so that it can be
 * unloaded.
 *
 * @param rules the last known routing rules
 * @param resumed completes when the realm has a real policy again
 */
record SuspendedSecurity(Uri uri, RealmRules rules, CompletableFuture<Void> resumed)
        implements RealmSecurity {
    @Override
    public LoginAttempt login(@Nullable String authid, ConnectionInfo connection) {
        throw new IllegalStateException("a handshake must wait for the realm directory");
    }

    @Override
    public AccountPermissions permissions(Identity identity) {
        return new Permissions(Identity.TRUSTED.equals(identity.authrole()), resumed);
    }

    /** The requests of an untrusted session are queued until {@code resumed} completes. */
    record Permissions(boolean isTrusted, CompletableFuture<Void> resumed)
            implements AccountPermissions {
        @Override
        public boolean isAllowed(Action action, Uri uri, MatchPolicy match) {
            return isTrusted;
        }

        @Override
        public boolean requiresAsyncCheck() {
            return !isTrusted;
        }

        @Override
        public @Nullable CompletableFuture<AuthorizerDecision> askAuthorizer(
                AuthorizationRequest request) {
            return isTrusted ? null : resumed.handle((done, failure) -> AuthorizerDecision.RETRY);
        }

        @Override
        public boolean isCurrent() {
            return !resumed.isDone();
        }
    }
}
