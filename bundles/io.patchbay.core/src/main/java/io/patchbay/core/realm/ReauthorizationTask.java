package io.patchbay.core.realm;

import io.patchbay.api.permission.Action;
import io.patchbay.api.permission.SessionPermissions;
import io.patchbay.api.realm.Feature;
import io.patchbay.core.broker.Subscriber;
import io.patchbay.core.broker.Subscription;
import io.patchbay.core.dealer.Callee;
import io.patchbay.core.dealer.Registration;
import io.patchbay.core.remote.RegistryEntry;
import io.patchbay.core.session.RouterSession;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.WampError;

import java.util.Iterator;

/**
 * Incrementally revokes the subscriptions and registrations that a session's grants or realm no
 * longer allow. Authorizers are not asked again: they can only restrict the grants. Confined to the
 * session's event loop.
 */
final class ReauthorizationTask {
    private static final int BATCH_SIZE = 500;
    private static final String REASON = WampError.NOT_AUTHORIZED.toString();

    private final RouterSession session;
    private final RealmSession member;
    private final Iterator<Subscriber> subscriptions;
    private final Iterator<Callee> registrations;

    private ReauthorizationTask(RealmSession member) {
        this.member = member;
        this.session = member.session();
        this.subscriptions = member.brokerSession().subscriptions().values().iterator();
        this.registrations = member.dealerSession().registrations().values().iterator();
    }

    /** Schedules reauthorization of the session. Thread-safe. */
    static void start(RealmSession member) {
        RouterSession session = member.session();
        if (!session.isTrusted()) {
            session.loop().execute(() -> new ReauthorizationTask(member).schedule());
        }
    }

    private void schedule() {
        if (hasMore()) {
            session.loopState().incrementalTasks().add(this::step);
        }
    }

    private boolean hasMore() {
        return session.isOpen() && (subscriptions.hasNext() || registrations.hasNext());
    }

    private boolean step() {
        SessionPermissions permissions = session.permissions();
        if (permissions instanceof SuspendedSecurity.Permissions) {
            return false; // the realm starts another task when it resumes
        }
        for (int i = 0; i < BATCH_SIZE && hasMore(); i++) {
            if (subscriptions.hasNext()) {
                Subscription entry = subscriptions.next().subscription();
                if (!isEnabled(entry, Feature.PATTERN_BASED_SUBSCRIPTION)
                        || !permissions.isGranted(Action.SUBSCRIBE, entry.uri(), entry.match())) {
                    member.revokeSubscription(entry.id(), REASON);
                }
            } else {
                Callee callee = registrations.next();
                Registration entry = callee.registration();
                if (!isEnabled(entry, Feature.PATTERN_BASED_REGISTRATION)
                        || !callee.isGrantedBy(permissions)) {
                    member.revokeRegistration(entry.id(), REASON);
                }
            }
        }
        return hasMore();
    }

    private boolean isEnabled(RegistryEntry entry, Feature patternFeature) {
        return entry.match() == MatchPolicy.EXACT || session.policy().isEnabled(patternFeature);
    }
}
