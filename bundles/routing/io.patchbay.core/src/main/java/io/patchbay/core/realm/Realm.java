package io.patchbay.core.realm;

import io.patchbay.api.access.Authorizer;
import io.patchbay.api.session.Identity;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.core.broker.Broker;
import io.patchbay.core.broker.EventLogBinding;
import io.patchbay.core.dealer.Dealer;
import io.patchbay.core.dealer.RemoteDealer;
import io.patchbay.core.quota.QuotaTracker;
import io.patchbay.core.remote.RealmPeers;
import io.patchbay.core.remote.RegistryEntry;
import io.patchbay.core.remote.RemoteRealm;
import io.patchbay.core.remote.RouteDigest;
import io.patchbay.core.runtime.CopyOnWriteArrays;
import io.patchbay.core.runtime.LoopState;
import io.patchbay.core.session.RealmPolicy;
import io.patchbay.core.session.RouterSession;
import io.patchbay.spi.realm.Feature;
import io.patchbay.spi.realm.RealmSecurity;
import io.patchbay.support.concurrent.IncrementalTaskQueue;
import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.RealmMemory;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A WAMP realm with its rules, broker, dealer and local sessions. Thread-safe. */
public final class Realm implements RealmPeers {
    private final Broker broker;
    private final Dealer dealer;
    private final RealmMetaApi meta;
    private final ClusterPeerView peers;
    private final RealmPolicy policy;
    private final QuotaTracker quotas;
    private final RealmEventListener listener;
    private final RouteDigest routeDigest = new RouteDigest();
    private final NavigableMap<Long, RealmSession> sessions = new ConcurrentSkipListMap<>();
    private final AtomicInteger trustedSessionCount = new AtomicInteger();
    private final Set<String> changedUsers = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isScanningForUsers = new AtomicBoolean();
    private final long generation;
    private final Uri clusterName;
    private final Object advertisingLock = new Object();
    private volatile RemoteDealer[] advertisingRealms = {};
    private volatile boolean closed;

    Realm(
            RealmSecurity security,
            RealmMemory memory,
            ClusterPeerView peers,
            EventLogBinding eventLogs,
            Function<Realm, RealmEventListener> listenerFactory,
            Function<Realm, RealmMetaApi> metaFactory) {
        this.peers = peers;
        this.generation = security.generation();
        this.clusterName =
                generation == 0 ? security.uri() : Uri.of(security.uri() + "#" + generation);
        this.policy = new RealmPolicy(security, memory);
        this.quotas = new QuotaTracker(security.uri());
        quotas.update(security.rules().quotas());
        this.listener = listenerFactory.apply(this);
        this.broker = new Broker(policy, eventLogs, this, listener);
        this.dealer = new Dealer(policy, this, this::advertisingRealms, listener, this::meta);
        this.meta = metaFactory.apply(this);
        broker.setHistoryRules(policy.historyRules());
    }

    public RealmPolicy policy() {
        return policy;
    }

    public QuotaTracker quotas() {
        return quotas;
    }

    RealmEventListener listener() {
        return listener;
    }

    public Uri uri() {
        return policy.uri();
    }

    /**
     * Returns the name of this realm in the inter-node protocol. It includes the generation, so
     * that a node that still has a deleted realm cannot exchange messages with its successor.
     */
    public Uri clusterName() {
        return clusterName;
    }

    /** See {@link RealmSecurity#generation}. */
    public long generation() {
        return generation;
    }

    /** Returns the authentication and authorization policy. */
    public RealmSecurity security() {
        return policy.security();
    }

    public Broker broker() {
        return broker;
    }

    public Dealer dealer() {
        return dealer;
    }

    public ClusterPeerView peers() {
        return peers;
    }

    @Override
    public RemoteRealm[] remoteRealms() {
        return peers.remoteRealms(this);
    }

    @Override
    public RemoteDealer[] advertisingRealms() {
        return advertisingRealms;
    }

    /** Starts routing by the routes of a peer. */
    public void addAdvertisingRealm(RemoteDealer peer) {
        synchronized (advertisingLock) {
            advertisingRealms = CopyOnWriteArrays.with(advertisingRealms, peer);
            if (closed) {
                peer.releaseMemory();
            }
        }
    }

    public void removeAdvertisingRealm(RemoteDealer peer) {
        synchronized (advertisingLock) {
            advertisingRealms = CopyOnWriteArrays.without(advertisingRealms, peer);
        }
    }

    @Override
    public void onRouteChanged(RegistryEntry entry, int delta) {
        peers.onRouteChanged(this, entry, delta);
    }

    /** Returns the digest of the local routes. */
    public RouteDigest routeDigest() {
        return routeDigest;
    }

    public RealmMetaApi meta() {
        return meta;
    }

    /** Applies a new security policy and its rules, including to existing sessions. */
    void update(RealmSecurity newSecurity) {
        RealmSecurity previous = security();
        policy.update(newSecurity);
        quotas.update(newSecurity.rules().quotas());
        broker.setHistoryRules(policy.historyRules());
        if (!policy.isEnabled(Feature.EVENT_RETENTION)) {
            broker.clearRetained();
        }
        if (previous != newSecurity) {
            // Not incrementally: the permissions of the replaced policy still appear to be current.
            sessions.values()
                    .forEach(member -> member.session().authorization().refreshPermissions());
        }
        forEachSession(
                member -> {
                    member.session().authorization().releaseOutdatedPermissions();
                    ReauthorizationTask.request(member, false);
                });
        if (previous instanceof SuspendedSecurity suspended) {
            suspended.resumed().complete(null);
        }
    }

    /** Revokes the subscriptions and registrations that a new authorizer denies. */
    public void reauthorize(Authorizer added) {
        forEachSession(member -> ReauthorizationTask.request(member, added));
    }

    /** Queues the requests of untrusted sessions until the next {@link #update}. */
    void suspend() {
        if (isSuspended()) {
            return;
        }
        policy.update(new SuspendedSecurity(uri(), security().rules(), new CompletableFuture<>()));
        // On the event loop, so that the permissions do not change while a message is handled.
        forEachSession(member -> member.session().authorization().refreshPermissions());
    }

    /** Applies an action to each session on its event loop, incrementally. */
    private void forEachSession(Consumer<RealmSession> action) {
        IncrementalTaskQueue.forEachOnItsLoop(
                sessions.values().iterator(),
                member -> controlExecutorOf(member.session()),
                action);
    }

    private static EventLoopExecutor controlExecutorOf(RouterSession session) {
        return session.loopState().controlExecutor();
    }

    /** Returns whether the realm is waiting for a realm directory. */
    public boolean isSuspended() {
        return security() instanceof SuspendedSecurity;
    }

    /**
     * Schedules reauthorization of a user's sessions. Changes are batched so that one scan covers
     * many users.
     */
    void userChanged(String username) {
        Map.Entry<Long, RealmSession> anySession = sessions.firstEntry();
        if (anySession != null) {
            changedUsers.add(username);
            if (isScanningForUsers.compareAndSet(false, true)) {
                LoopState scanner = anySession.getValue().session().loopState();
                scanner.controlExecutor().execute(() -> scanForChangedUsers(scanner));
            }
        }
    }

    private void scanForChangedUsers(LoopState scanner) {
        Set<String> changed = new HashSet<>(changedUsers);
        changedUsers.removeAll(changed);
        Consumer<RealmSession> check =
                member -> {
                    Identity identity = member.session().identity();
                    if (identity.authprovider().equals(Identity.REALM_USER)
                            && changed.contains(identity.authid())) {
                        controlExecutorOf(member.session())
                                .execute(() -> ReauthorizationTask.request(member, true));
                    }
                };
        Runnable repeatIfNeeded =
                () -> {
                    isScanningForUsers.set(false);
                    if (!changedUsers.isEmpty() && isScanningForUsers.compareAndSet(false, true)) {
                        scanForChangedUsers(scanner);
                    }
                };
        IncrementalTaskQueue tasks = scanner.incrementalTasks();
        tasks.addRevocation(
                uri(), tasks.inBatches(sessions.values().iterator(), check, repeatIfNeeded));
    }

    /**
     * Closes all sessions, including those that are joining concurrently. Their memory is released
     * at once, because the event loop of a session may stop together with the core.
     */
    void close() {
        closed = true;
        broker.releaseMemory();
        dealer.releaseMemory();
        synchronized (advertisingLock) {
            Arrays.stream(advertisingRealms).forEach(RemoteRealm::releaseMemory);
        }
        meta.releaseMemory();
        policy.handOffMemory().close();
        for (RealmSession member : sessions.values()) {
            MemoryAccount account = member.session().memory().account();
            account.close();
            account.shrinkTo(0); // work that has retained it may now wait forever
        }
        forEachSession(
                member -> member.session().shutDownOnLoop(WampError.CLOSE_REALM, Dict.EMPTY));
    }

    /**
     * Kills all matching sessions except trusted ones. Applies the filter to all sessions before it
     * returns, so it must not be called on an event loop.
     *
     * @param details the GOODBYE details
     * @return the number of sessions killed
     */
    public int killSessions(Predicate<? super RouterSession> filter, Uri reason, Dict details) {
        List<RouterSession> matching =
                sessions.values().stream()
                        .map(RealmSession::session)
                        .filter(session -> !session.isTrusted() && filter.test(session))
                        .toList();
        IncrementalTaskQueue.forEachOnItsLoop(
                matching.iterator(),
                Realm::controlExecutorOf,
                session -> session.shutDownOnLoop(reason, details));
        return matching.size();
    }

    /**
     * Kills all sessions except trusted ones, incrementally.
     *
     * @param details the GOODBYE details
     */
    public void killAllSessions(Uri reason, Dict details) {
        killSessionsIf(member -> true, reason, details);
    }

    /** Ends the untrusted sessions that pass a test, which runs on their event loops. */
    public void killSessionsIf(Predicate<RealmSession> condition, Uri reason, Dict details) {
        forEachSession(
                member -> {
                    if (!member.session().isTrusted() && condition.test(member)) {
                        member.session().shutDownOnLoop(reason, details);
                    }
                });
    }

    /** Returns the number of sessions that {@link #killAllSessions} would end. */
    public long countUntrustedSessions() {
        return sessions.values().stream().filter(member -> !member.session().isTrusted()).count();
    }

    /** Adds a session and applies any realm change that happened since it was created. */
    void add(RealmSession member) {
        RouterSession session = member.session();
        sessions.put(session.id(), member);
        if (session.isTrusted()) {
            trustedSessionCount.incrementAndGet();
        }
        session.authorization().refreshPermissions();
        if (closed) {
            session.memory().account().close();
            session.shutDown(WampError.CLOSE_REALM, Dict.EMPTY);
        }
    }

    void remove(RealmSession member) {
        RouterSession session = member.session();
        if (sessions.remove(session.id(), member) && session.isTrusted()) {
            trustedSessionCount.decrementAndGet();
        }
    }

    /** Returns the local session with the given ID, or {@code null}. */
    public @Nullable RouterSession session(long id) {
        RealmSession member = sessions.get(id);
        return member == null ? null : member.session();
    }

    /** Returns the local session with its broker and dealer state, or {@code null}. */
    public @Nullable RealmSession realmSession(long id) {
        return sessions.get(id);
    }

    /**
     * Returns a weakly consistent iterator over the sessions in ascending ID order, starting at the
     * given ID.
     */
    public Iterator<RouterSession> sessionsFrom(long id) {
        return sessions.tailMap(id, true).values().stream().map(RealmSession::session).iterator();
    }

    /** Returns a weakly consistent stream of the local sessions. */
    Stream<RealmSession> members() {
        return sessions.values().stream();
    }

    /** Returns the number of local sessions, excluding trusted ones. */
    public int sessionCount() {
        return sessions.size() - trustedSessionCount.get();
    }

    public boolean isClosed() {
        return closed;
    }
}
