package io.patchbay.core;

import io.patchbay.api.auth.AuthOutcome;
import io.patchbay.api.auth.Principal;
import io.patchbay.api.permission.Action;
import io.patchbay.api.session.Identity;
import io.patchbay.api.session.Session;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.spi.realm.AccountPermissions;
import io.patchbay.spi.realm.Conventions;
import io.patchbay.spi.realm.DisclosurePolicy;
import io.patchbay.spi.realm.JoinDecision;
import io.patchbay.spi.realm.LoginAttempt;
import io.patchbay.spi.realm.LoginRejectedException;
import io.patchbay.spi.realm.RealmQuotas;
import io.patchbay.spi.realm.RealmRules;
import io.patchbay.spi.realm.RealmSecurity;
import io.patchbay.spi.realm.RetentionLimits;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.UriRule;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** A realm security policy with one user, whose decisions the test controls. */
public final class ScriptedRealmSecurity implements RealmSecurity, LoginAttempt {
    private final Principal principal;
    private final Set<String> methods;
    private final List<@Nullable String> authids = new ArrayList<>();
    private JoinDecision.@Nullable Rejected rejection;
    private JoinDecision.@Nullable Rejected joinRejection;
    private int failures;

    public ScriptedRealmSecurity(Principal principal, String... methods) {
        this.principal = principal;
        this.methods = Set.of(methods);
    }

    /** Rejects all clients before authentication. */
    public void reject(JoinDecision.Rejected reason) {
        rejection = reason;
    }

    public void rejectAfterAuthentication(JoinDecision.Rejected reason) {
        joinRejection = reason;
    }

    /** Returns the authids of all login attempts. */
    public List<@Nullable String> authids() {
        return authids;
    }

    public int failures() {
        return failures;
    }

    @Override
    public Uri uri() {
        return Uri.of(RouterKit.REALM);
    }

    @Override
    public RealmRules rules() {
        return new RealmRules(
                UriRule.LOOSE,
                Set.of(),
                DisclosurePolicy.ON_REQUEST,
                DisclosurePolicy.ON_REQUEST,
                RetentionLimits.DEFAULT,
                List.of(),
                RealmQuotas.NONE,
                Conventions.SPECIFICATION);
    }

    @Override
    public LoginAttempt login(@Nullable String authid, ConnectionInfo connection) {
        authids.add(authid);
        return this;
    }

    @Override
    public AccountPermissions permissions(Identity identity) {
        return new AccountPermissions() {
            @Override
            public boolean isAllowed(Action action, Uri uri, MatchPolicy match) {
                return true;
            }

            @Override
            public boolean isCurrent() {
                return true;
            }
        };
    }

    @Override
    public <T> CompletionStage<T> throttle(
            String method, Executor loop, Supplier<CompletionStage<T>> step) {
        if (rejection != null) {
            return CompletableFuture.failedStage(new LoginRejectedException(rejection));
        }
        return step.get()
                .whenComplete(
                        (result, failure) ->
                                failures += result instanceof AuthOutcome.Rejected ? 1 : 0);
    }

    @Override
    public boolean allowsMethod(String method) {
        return methods.contains(method);
    }

    @Override
    public CompletionStage<Principal> principal(
            String method, long session, Dict details, boolean isRealmRequested) {
        return CompletableFuture.completedStage(principal);
    }

    @Override
    public JoinDecision authorizeJoin(Identity authenticated, Dict details) {
        return joinRejection == null ? new JoinDecision.Admitted(authenticated) : joinRejection;
    }

    @Override
    public boolean confirmJoin(Identity admitted) {
        return true;
    }

    @Override
    public CompletionStage<Principal> renewalPrincipal(String method, long session, Dict details) {
        return principal(method, session, details);
    }

    @Override
    public JoinDecision authorizeRenewal(Session session, Identity authenticated, long now) {
        return authorizeJoin(authenticated, Dict.EMPTY);
    }
}
