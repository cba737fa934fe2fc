package io.patchbay.core.session;

import io.patchbay.api.access.Authorizer;
import io.patchbay.api.access.Decision;
import io.patchbay.api.permission.Action;
import io.patchbay.api.permission.AuthorizationRequest;
import io.patchbay.api.permission.AuthorizerDecision;
import io.patchbay.api.session.Identity;
import io.patchbay.spi.realm.AccountPermissions;
import io.patchbay.spi.realm.AuthorizerPlugins.Veto;
import io.patchbay.spi.traffic.TraceStep;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;

import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Authorizes the requests of one session with its grants, the realm's dynamic authorizers and the
 * {@link Authorizer} plug-ins, all of which must allow a request. Confined to the session's event
 * loop unless noted otherwise.
 */
public final class SessionAuthorization {
    private final RouterSession session;
    private volatile @Nullable AccountPermissions permissions;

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
        // The task and its data stay reachable even if the session ends.
        Runnable release = session.memory().account().retain();
        Consumer<AuthorizerDecision> proceed =
                decision -> {
                    try {
                        if (decision == AuthorizerDecision.RETRY) {
                            whenReady(action, uri, match, options, task);
                        } else {
                            runAuthorized(request, decision, task);
                        }
                    } finally {
                        release.run();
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

    /**
     * Authorizes the action for every URI that the pattern matches. A refusal is counted, logged
     * and explained to operators.
     */
    public Decision authorize(Action action, Uri uri, MatchPolicy match, RequestTrace trace) {
        AccountPermissions current = permissions();
        Decision decision = decideInRealm(current, action, uri, match);
        if (decision != Decision.ALLOW) {
            String reason = denialReason(decision, current.isGranted(action, uri, match));
            Supplier<String> explanation = () -> explainDenial(current, action, uri, match, reason);
            reportDenial(action, uri, reason, explanation, trace);
            return decision;
        }
        Veto veto = findVeto(action, uri, match);
        if (veto != null) {
            Decision refusal = veto.isFailure() ? Decision.FAILED : Decision.DENY;
            reportDenial(action, uri, denialReason(refusal, true), veto::explanation, trace);
            return refusal;
        }
        if (trace.isActive()) {
            trace.decision(TraceStep.Kind.ALLOWED, () -> current.explain(action, uri, match));
        }
        return Decision.ALLOW;
    }

    /** Like {@link #authorize}, for an action whose refusal is not a failure of the request. */
    public boolean allows(Action action, Uri uri, MatchPolicy match) {
        return decideInRealm(permissions(), action, uri, match) == Decision.ALLOW
                && findVeto(action, uri, match) == null;
    }

    private @Nullable Veto findVeto(Action action, Uri uri, MatchPolicy match) {
        return PluginVetoes.find(session.context().authorizers(), session, action, uri, match);
    }

    /** Returns the decision of the grants and the dynamic authorizers. */
    private Decision decideInRealm(
            AccountPermissions current, Action action, Uri uri, MatchPolicy match) {
        if (decided == null || !decided.request().isFor(action, uri, match)) {
            return current.isAllowed(action, uri, match) ? Decision.ALLOW : Decision.DENY;
        }
        if (decided.decision() == AuthorizerDecision.FAILED) {
            return Decision.FAILED;
        }
        boolean isAllowed = decided.decision().isAllowed() && current.isGranted(action, uri, match);
        return isAllowed ? Decision.ALLOW : Decision.DENY;
    }

    private static String denialReason(Decision decision, boolean isGranted) {
        if (decision == Decision.FAILED) {
            return "an authorizer failed or timed out";
        }
        return isGranted
                ? "an authorizer denied the request"
                : "no grant allows the request, or a deny rule matches";
    }

    private static String explainDenial(
            AccountPermissions permissions,
            Action action,
            Uri uri,
            MatchPolicy match,
            String reason) {
        String rules = permissions.explain(action, uri, match);
        return permissions.isGranted(action, uri, match) ? reason + ": " + rules : rules;
    }

    private void reportDenial(
            Action action,
            Uri uri,
            String reason,
            Supplier<String> explanation,
            RequestTrace trace) {
        session.policy().counters().denials.increment();
        session.counters()
                .securityLog
                .denied(session, action.permission(), uri, reason, explanation);
        trace.decision(TraceStep.Kind.DENIED, explanation);
    }

    /** Returns the current permissions. Thread-safe. */
    AccountPermissions permissions() {
        AccountPermissions current = permissions;
        return current != null && current.isCurrent() ? current : refreshPermissions();
    }

    /** Reloads the permissions and roles from the realm's security policy. Thread-safe. */
    public synchronized AccountPermissions refreshPermissions() {
        return load(session.identity());
    }

    /** Replaces the identity and the permissions together, so that a refresh cannot undo either. */
    synchronized AccountPermissions load(Identity identity) {
        AccountPermissions loaded = session.policy().security().permissions(identity);
        session.setIdentity(Objects.requireNonNullElse(loaded.identity(), identity));
        permissions = loaded;
        return loaded;
    }

    /**
     * Drops outdated permissions, with which an idle session would retain all grants of a replaced
     * policy. Thread-safe.
     */
    public synchronized void releaseOutdatedPermissions() {
        AccountPermissions current = permissions;
        if (current != null && !current.isCurrent()) {
            permissions = null;
        }
    }
}
