package io.patchbay.core.session;

import io.patchbay.api.access.Authorizer;
import io.patchbay.api.access.Decision;
import io.patchbay.api.permission.Action;
import io.patchbay.api.permission.AuthorizationRequest;
import io.patchbay.api.permission.AuthorizerDecision;
import io.patchbay.api.permission.SessionPermissions;
import io.patchbay.support.plugin.PluginGuard;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Authorizes the requests of one session with its grants, the realm's dynamic authorizers and the
 * {@link Authorizer} plug-ins, all of which must allow a request. Confined to the session's event
 * loop unless noted otherwise.
 */
public final class SessionAuthorization {
    private static final Logger LOG = LoggerFactory.getLogger(SessionAuthorization.class);

    private final RouterSession session;
    private volatile @Nullable SessionPermissions permissions;

    /** The request being processed and its authorizers' decision; see {@link #runAuthorized}. */
    private @Nullable DecidedRequest decided;

    private record DecidedRequest(AuthorizationRequest request, AuthorizerDecision decision) {}

    SessionAuthorization(RouterSession session) {
        this.session = session;
    }

    /** Runs a task that authorizes the action, after asking any dynamic authorizers. */
    public void whenReady(Action action, Uri uri, MatchPolicy match, Dict options, Runnable task) {
        AuthorizationRequest request = session.authorizationRequest(action, uri, match, options);
        CompletableFuture<AuthorizerDecision> pending = permissions().askAuthorizer(request);
        if (pending == null) {
            task.run();
            return;
        }
        Consumer<AuthorizerDecision> proceed =
                decision -> {
                    if (decision == AuthorizerDecision.RETRY) {
                        whenReady(action, uri, match, options, task);
                    } else {
                        runAuthorized(request, decision, task);
                    }
                };
        pending.thenAccept(decision -> session.loop().execute(() -> proceed.accept(decision)));
    }

    /** Runs a task during which {@link #authorize} applies the decision to the request. */
    public void runAuthorized(
            AuthorizationRequest request, AuthorizerDecision decision, Runnable task) {
        DecidedRequest outer = decided;
        decided = new DecidedRequest(request, decision);
        try {
            task.run();
        } finally {
            decided = outer;
        }
    }

    /**
     * Returns whether an authorizer asked to disclose this session for the request being processed.
     */
    public boolean isDisclosedByAuthorizer(Action action, Uri uri) {
        return decided != null
                && decided.decision() == AuthorizerDecision.ALLOW_AND_DISCLOSE
                && decided.request().isFor(action, uri, MatchPolicy.EXACT);
    }

    /** Authorizes the action for every URI that the pattern matches. */
    public Decision authorize(Action action, Uri uri, MatchPolicy match) {
        if (decided == null || !decided.request().isFor(action, uri, match)) {
            if (!permissions().isAllowed(action, uri, match)) {
                return Decision.DENY;
            }
        } else if (decided.decision() == AuthorizerDecision.FAILED) {
            return Decision.FAILED;
        } else if (!decided.decision().isAllowed()
                || !permissions().isGranted(action, uri, match)) {
            return Decision.DENY;
        }
        for (Authorizer authorizer : session.context().authorizers()) {
            Decision decision;
            try {
                decision = authorizer.authorize(session, action, uri, match);
            } catch (RuntimeException e) {
                PluginGuard.logFailure(
                        LOG, "Authorizer failed; denying the request", authorizer, e);
                decision = Decision.FAILED;
            }
            if (decision != Decision.ALLOW) {
                return decision;
            }
        }
        return Decision.ALLOW;
    }

    /** Counts and logs a request that is rejected because of the result of {@link #authorize}. */
    public void reportDenial(Action action, Uri uri, MatchPolicy match, Decision decision) {
        session.policy().counters().denials.increment();
        String reason;
        if (decision == Decision.FAILED) {
            reason = "an authorizer failed or timed out";
        } else if (permissions().isGranted(action, uri, match)) {
            reason = "an authorizer denied the request";
        } else {
            reason = "no grant allows the request, or a deny rule matches";
        }
        session.counters().securityLog.denied(session, action.permission(), uri, reason);
    }

    /** Returns the current permissions. Thread-safe. */
    SessionPermissions permissions() {
        SessionPermissions current = permissions;
        return current != null && current.isCurrent() ? current : refreshPermissions();
    }

    /** Reloads the permissions from the realm's security policy. Thread-safe. */
    public synchronized SessionPermissions refreshPermissions() {
        SessionPermissions loaded = session.policy().security().permissions(session.identity());
        permissions = loaded;
        return loaded;
    }

    /**
     * Drops outdated permissions, with which an idle session would retain all grants of a replaced
     * policy. Thread-safe.
     */
    public synchronized void releaseOutdatedPermissions() {
        SessionPermissions current = permissions;
        if (current != null && !current.isCurrent()) {
            permissions = null;
        }
    }
}
