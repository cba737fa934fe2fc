package io.patchbay.core.realm;

import io.patchbay.api.access.Authorizer;
import io.patchbay.api.access.Decision;
import io.patchbay.api.permission.Action;
import io.patchbay.api.permission.SessionPermissions;
import io.patchbay.core.broker.Subscriber;
import io.patchbay.core.broker.Subscription;
import io.patchbay.core.dealer.Callee;
import io.patchbay.core.dealer.Registration;
import io.patchbay.core.remote.RegistryEntry;
import io.patchbay.core.session.RouterSession;
import io.patchbay.spi.realm.Feature;
import io.patchbay.support.concurrent.IncrementalTaskQueue;
import io.patchbay.support.plugin.PluginGuard;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Iterator;
import java.util.function.BooleanSupplier;

/**
 * Incrementally revokes the subscriptions, registrations and presence that a session's grants or
 * realm no longer allow, or that a new authorizer denies. Other authorizers are not asked again:
 * they can only restrict the grants. Confined to the session's event loop.
 */
final class ReauthorizationTask {
    private static final Logger LOG = LoggerFactory.getLogger(ReauthorizationTask.class);

    /** A pattern counts as this many entries, because it is compared with each denial. */
    private static final int PATTERN_WEIGHT = 50;

    private static final String REASON = WampError.NOT_AUTHORIZED.toString();

    private final RouterSession session;
    private final RealmSession member;
    private final @Nullable Authorizer added;
    private Iterator<Subscriber> subscriptions;
    private Iterator<Callee> registrations;
    private Iterator<Uri> enteredTopics;

    /** Whether a change has arrived that the entries which were already visited have missed. */
    private boolean mustRepeat;

    private boolean hasUserChanged;

    private ReauthorizationTask(RealmSession member, @Nullable Authorizer added) {
        this.added = added;
        this.member = member;
        this.session = member.session();
        rewind();
    }

    private void rewind() {
        subscriptions = member.brokerSession().subscriptions().values().iterator();
        registrations = member.dealerSession().registrations().values().iterator();
        enteredTopics = member.realm().meta().enteredTopics(session);
    }

    /** Reauthorizes one session. A typical session is checked at once. */
    static void start(RealmSession member) {
        var task = new ReauthorizationTask(member, null);
        if (task.hasMore() && task.step(PATTERN_WEIGHT)) {
            request(member, false);
        }
    }

    /**
     * Reauthorizes a session in its realm's turn, because one change affects any number of them. A
     * session has one such task, however fast the changes arrive.
     *
     * @param hasUserChanged whether the session's account may have been replaced
     */
    static void request(RealmSession member, boolean hasUserChanged) {
        ReauthorizationTask task = member.reauthorization;
        if (task != null) {
            task.mustRepeat = true;
        } else {
            task = new ReauthorizationTask(member, null);
            if (!hasUserChanged && !task.hasMore()) {
                return;
            }
            member.reauthorization = task;
            task.enqueue(task::applyChanges);
        }
        task.hasUserChanged |= hasUserChanged;
    }

    /** Asks a new authorizer instead of the grants, in the realm's turn. */
    static void request(RealmSession member, Authorizer added) {
        var task = new ReauthorizationTask(member, added);
        if (task.hasMore()) {
            task.enqueue(() -> task.hasMore() && task.step(IncrementalTaskQueue.BATCH_SIZE));
        }
    }

    private void enqueue(BooleanSupplier step) {
        session.loopState().incrementalTasks().addRevocation(session.realm(), step);
    }

    private boolean applyChanges() {
        boolean continues = false;
        try {
            if (hasUserChanged && session.isOpen() && session.permissions().isAccountReplaced()) {
                session.shutDown(
                        WampError.KILLED, Dict.of("message", "the user account was replaced"));
                return false;
            }
            hasUserChanged = false;
            continues = hasMore() && step(IncrementalTaskQueue.BATCH_SIZE);
            if (!continues && mustRepeat) {
                mustRepeat = false;
                rewind();
                continues = true;
            }
            return continues;
        } finally {
            if (!continues) {
                member.reauthorization = null;
            }
        }
    }

    private boolean hasMore() {
        return session.isOpen()
                && !session.isTrusted()
                && (subscriptions.hasNext() || registrations.hasNext() || enteredTopics.hasNext());
    }

    private boolean step(int maxWork) {
        SessionPermissions permissions = session.permissions();
        if (added == null && permissions instanceof SuspendedSecurity.Permissions) {
            return false; // the realm starts another task when it resumes
        }
        for (int work = 0; work < maxWork && hasMore(); ) {
            if (subscriptions.hasNext()) {
                Subscription entry = subscriptions.next().subscription();
                work += weight(entry);
                if (!isAllowed(entry, permissions)) {
                    member.revokeSubscription(entry.id(), REASON);
                }
            } else if (enteredTopics.hasNext()) {
                Uri topic = enteredTopics.next();
                work++;
                if (!mayBePresent(topic, permissions)) {
                    member.realm().meta().leaveTopic(session, topic);
                }
            } else {
                Callee callee = registrations.next();
                work += weight(callee.registration());
                if (!isAllowed(callee, permissions)) {
                    member.revokeRegistration(callee.registration().id(), REASON);
                }
            }
            // A tenant's grants can make a single check take milliseconds.
            if (session.loopState().incrementalTasks().isTurnOver()) {
                break;
            }
        }
        return hasMore();
    }

    private boolean isAllowed(Subscription entry, SessionPermissions permissions) {
        if (added != null) {
            return !denies(added, Action.SUBSCRIBE, entry.uri(), entry.match());
        }
        return isEnabled(entry, Feature.PATTERN_BASED_SUBSCRIPTION)
                && permissions.isGranted(Action.SUBSCRIBE, entry.uri(), entry.match());
    }

    private boolean isAllowed(Callee callee, SessionPermissions permissions) {
        Registration entry = callee.registration();
        if (added != null) {
            return !denies(added, Action.REGISTER, entry.uri(), entry.match());
        }
        return isEnabled(entry, Feature.PATTERN_BASED_REGISTRATION)
                && callee.isGrantedBy(permissions);
    }

    private boolean mayBePresent(Uri topic, SessionPermissions permissions) {
        Action action = RealmMetaApi.actionToEnter(permissions, topic);
        if (added != null) {
            return !denies(added, action, topic, MatchPolicy.EXACT);
        }
        return session.policy().mayDisclosePublishers()
                && permissions.isGranted(action, topic, MatchPolicy.EXACT);
    }

    /** A failure is not a denial, because clients do not restore what was revoked. */
    private boolean denies(Authorizer authorizer, Action action, Uri uri, MatchPolicy match) {
        try {
            return authorizer.authorize(session, action, uri, match) == Decision.DENY;
        } catch (RuntimeException e) {
            PluginGuard.logFailure(LOG, "Authorizer failed; keeping the route", authorizer, e);
            return false;
        }
    }

    private static int weight(RegistryEntry entry) {
        return entry.match() == MatchPolicy.EXACT ? 1 : PATTERN_WEIGHT;
    }

    private boolean isEnabled(RegistryEntry entry, Feature patternFeature) {
        return entry.match() == MatchPolicy.EXACT || session.policy().isEnabled(patternFeature);
    }
}
