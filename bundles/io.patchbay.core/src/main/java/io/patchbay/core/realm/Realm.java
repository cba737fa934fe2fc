package io.patchbay.core.realm;

import io.patchbay.api.realm.Disclosure;
import io.patchbay.api.realm.Feature;
import io.patchbay.api.realm.RealmRules;
import io.patchbay.api.realm.RealmSecurity;
import io.patchbay.api.realm.Retention;
import io.patchbay.api.session.Identity;
import io.patchbay.core.broker.Broker;
import io.patchbay.core.broker.EventHistoryStore;
import io.patchbay.core.cluster.PeerNodes;
import io.patchbay.core.dealer.Dealer;
import io.patchbay.core.meta.MetaApi;
import io.patchbay.core.remote.RouteDigest;
import io.patchbay.core.session.FeatureUse;
import io.patchbay.core.session.RouterSession;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.UriRule;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;

import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/** A WAMP realm with its rules, broker, dealer and local sessions. Thread-safe. */
public final class Realm {
    private final Broker broker;
    private final Dealer dealer;
    private final MetaApi meta;
    private final PeerNodes peerNodes;
    private final RouteDigest routeDigest = new RouteDigest();
    private final NavigableMap<Long, RouterSession> sessions = new ConcurrentSkipListMap<>();
    private final AtomicInteger trustedSessionCount = new AtomicInteger();
    private final Set<String> changedUsers = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean reauthorizationScheduled = new AtomicBoolean();
    private volatile RealmSecurity security;
    private volatile RealmRules rules;
    private volatile Set<Feature> disabledFeatures;
    private volatile Map<String, Object> announcedRoles;
    private volatile boolean closed;

    Realm(RealmSecurity security, PeerNodes peerNodes, EventHistoryStore historyStore) {
        this.peerNodes = peerNodes;
        this.security = security;
        this.rules = security.rules();
        this.disabledFeatures = FeatureUse.withDependents(rules.disabledFeatures());
        this.announcedRoles = FeatureUse.announcedRoles(disabledFeatures);
        this.broker = new Broker(security.uri(), historyStore);
        this.dealer = new Dealer(security.uri());
        this.meta = new MetaApi(this);
        applyHistoryRules();
        broker.history().restore();
    }

    public Uri uri() {
        return security.uri();
    }

    /** Returns the authentication and authorization policy. */
    public RealmSecurity security() {
        return security;
    }

    public Broker broker() {
        return broker;
    }

    public Dealer dealer() {
        return dealer;
    }

    public PeerNodes peerNodes() {
        return peerNodes;
    }

    /** Returns the digest of the local routes. */
    public RouteDigest routeDigest() {
        return routeDigest;
    }

    public MetaApi meta() {
        return meta;
    }

    public UriRule uriRule() {
        return rules.uriRule();
    }

    /** Returns the value of {@code WELCOME.Details.roles}. */
    public Map<String, Object> announcedRoles() {
        return announcedRoles;
    }

    public boolean isEnabled(Feature feature) {
        return !disabledFeatures.contains(feature);
    }

    /** Returns a disabled feature that the message requires, or {@code null}. */
    public @Nullable Feature findDisabledFeature(int messageType, Dict options) {
        Set<Feature> disabled = disabledFeatures;
        return disabled.isEmpty() ? null : FeatureUse.findRequested(disabled, messageType, options);
    }

    public Disclosure callerDisclosure() {
        return effectiveDisclosure(rules.callerDisclosure(), Feature.CALLER_IDENTIFICATION);
    }

    public Disclosure publisherDisclosure() {
        return effectiveDisclosure(rules.publisherDisclosure(), Feature.PUBLISHER_IDENTIFICATION);
    }

    /**
     * Downgrades {@code ALWAYS} if the feature is disabled. Requests for disclosure are then
     * rejected too, so no client is disclosed.
     */
    private Disclosure effectiveDisclosure(Disclosure rule, Feature feature) {
        return rule == Disclosure.ALWAYS && !isEnabled(feature) ? Disclosure.ON_REQUEST : rule;
    }

    public Retention retention() {
        return rules.retention();
    }

    private void applyHistoryRules() {
        broker.setHistoryRules(isEnabled(Feature.EVENT_HISTORY) ? rules.history() : List.of());
    }

    /** Applies a new security policy and its rules, including to existing sessions. */
    void update(RealmSecurity newSecurity) {
        boolean securityReplaced = security != newSecurity;
        security = newSecurity;
        rules = newSecurity.rules();
        disabledFeatures = FeatureUse.withDependents(rules.disabledFeatures());
        announcedRoles = FeatureUse.announcedRoles(disabledFeatures);
        applyHistoryRules();
        if (!isEnabled(Feature.EVENT_RETENTION)) {
            broker.clearRetained();
        }
        if (securityReplaced) {
            sessions.values().forEach(RouterSession::refreshPermissions);
        }
        sessions.values().forEach(ReauthorizationTask::start);
    }

    /**
     * Schedules reauthorization of a user's sessions. Changes are batched so that one scan covers
     * many users.
     */
    void userChanged(String username) {
        Map.Entry<Long, RouterSession> anySession = sessions.firstEntry();
        if (anySession != null) {
            changedUsers.add(username);
            if (reauthorizationScheduled.compareAndSet(false, true)) {
                anySession.getValue().loopState().loop().execute(this::reauthorizeChangedUsers);
            }
        }
    }

    private void reauthorizeChangedUsers() {
        reauthorizationScheduled.set(false);
        Set<String> changed = Set.copyOf(changedUsers);
        changedUsers.removeAll(changed);
        for (RouterSession session : sessions.values()) {
            Identity identity = session.identity();
            if (identity.authprovider().equals(Identity.REALM_USER)
                    && changed.contains(identity.authid())) {
                if (session.permissions().isAccountReplaced()) {
                    session.shutDown(
                            WampError.KILLED, Dict.of("message", "the user account was replaced"));
                } else {
                    ReauthorizationTask.start(session);
                }
            }
        }
    }

    /** Closes all sessions, including those that are joining concurrently. */
    void close() {
        closed = true;
        sessions.values().forEach(session -> session.shutDown(WampError.CLOSE_REALM));
    }

    /**
     * Kills all matching sessions except trusted ones.
     *
     * @param details the GOODBYE details
     * @return the number of sessions killed
     */
    public int killSessions(Predicate<? super RouterSession> filter, Uri reason, Dict details) {
        int killed = 0;
        for (RouterSession session : sessions.values()) {
            if (!session.isTrusted() && filter.test(session)) {
                session.shutDown(reason, details);
                killed++;
            }
        }
        return killed;
    }

    /** Adds a session and applies any realm change that happened since it was created. */
    public void add(RouterSession session) {
        sessions.put(session.id(), session);
        if (session.isTrusted()) {
            trustedSessionCount.incrementAndGet();
        }
        session.refreshPermissions();
        if (closed) {
            session.shutDown(WampError.CLOSE_REALM);
        }
    }

    public void remove(RouterSession session) {
        if (sessions.remove(session.id(), session) && session.isTrusted()) {
            trustedSessionCount.decrementAndGet();
        }
    }

    /** Returns the local session with the given ID, or {@code null}. */
    public @Nullable RouterSession session(long id) {
        return sessions.get(id);
    }

    /**
     * Returns a weakly consistent iterator over the sessions in ascending ID order, starting at the
     * given ID.
     */
    public Iterator<RouterSession> sessionsFrom(long id) {
        return sessions.tailMap(id, true).values().iterator();
    }

    /** Returns the number of local sessions, excluding trusted ones. */
    public int sessionCount() {
        return sessions.size() - trustedSessionCount.get();
    }
}
