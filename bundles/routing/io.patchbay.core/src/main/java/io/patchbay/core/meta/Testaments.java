package io.patchbay.core.meta;

import io.patchbay.api.permission.Action;
import io.patchbay.api.session.Identity;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.core.broker.Broker;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.remote.RemoteRealm;
import io.patchbay.core.session.ClientRole;
import io.patchbay.core.session.IdentityCodec;
import io.patchbay.core.session.Passthru;
import io.patchbay.core.session.RouterSession;
import io.patchbay.spi.cluster.Node;
import io.patchbay.spi.realm.Feature;
import io.patchbay.support.concurrent.IncrementalTaskQueue;
import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.MemoryBudget.Use;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.MatchPolicy;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Message.Publish;
import io.patchbay.wamp.Payload;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.codec.AttributeLimitException;
import io.patchbay.wamp.codec.MessageCodec;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The testaments of a realm: events to publish when a session ends. They are replicated to one
 * backup node, which publishes them if the session's node fails. Thread-safe.
 *
 * <p>Specification: Advanced Profile, "Session Testament".
 */
final class Testaments {
    /**
     * The inter-node procedure that replicates a session's identity and all its testaments. A
     * fourth argument of {@code true} means that the session has ended, and that the backup must
     * publish them.
     */
    static final Uri REPLICATE = Uri.of("wamp.session.testaments");

    /** How long an unreachable node has to reconnect before its testaments are published. */
    private static final Duration RECONNECT_GRACE = Duration.ofSeconds(10);

    /** The estimated size of a replica's surrogate session, without its identity. */
    private static final int REPLICA_BYTES = 2 * 1024;

    private final Realm realm;

    /** The testaments of local sessions. */
    private final Map<Long, SessionTestaments> bySession = new ConcurrentHashMap<>();

    /** The testaments replicated from other nodes. */
    private final Map<Node, NodeReplicas> replicas = new ConcurrentHashMap<>();

    /** The replicas whose node is unreachable. */
    private final Set<NodeReplicas> orphaned = ConcurrentHashMap.newKeySet();

    /** Is charged for the replicas. It refuses them rather than have local sessions shed. */
    private final MemoryAccount replicaMemory;

    /** Completes when the testaments that now wait for the realm's turn have been published. */
    private volatile CompletableFuture<Void> waitingPublished =
            CompletableFuture.completedFuture(null);

    private record Replica(SessionTestaments testaments, long bytes) {
        EventLoopExecutor loop() {
            return testaments.session.loop();
        }
    }

    /** The replicas from one connection to a node, which change their state together. */
    private static final class NodeReplicas {
        final Node node;
        final Map<Long, Replica> bySession = new ConcurrentHashMap<>();

        volatile boolean isDiscarded;

        NodeReplicas(Node node) {
            this.node = node;
        }

        /** Removes each replica in a turn of its realm, and passes it to the action. */
        void drain(Consumer<Replica> action) {
            IncrementalTaskQueue.forEachOnItsLoop(
                    bySession.values().iterator(),
                    Replica::loop,
                    replica -> {
                        if (bySession.remove(replica.testaments.session.id(), replica)) {
                            action.accept(replica);
                        }
                    });
        }
    }

    Testaments(Realm realm) {
        this.realm = realm;
        this.replicaMemory = realm.policy().memory().openUnsheddable("testaments of other nodes");
    }

    void releaseMemory() {
        replicaMemory.close();
    }

    private void release(Replica removed) {
        replicaMemory.adjust(-removed.bytes);
    }

    Map<String, MetaProcedure> byName() {
        return Map.of("add_testament", this::add, "flush_testaments", this::flush);
    }

    private void add(MetaCall call) {
        RouterSession session = call.caller();
        SessionTestaments.Scope scope = SessionTestaments.Scope.of(call);
        Dict options = MetaCall.dict("publish_options", call.get("publish_options"));
        Uri topic = Uri.of(call.string(0, "topic"));
        List<Object> args = call.list(1, "args");
        Dict kwargs = MetaCall.dict("kwargs", call.get(2));
        Publish message = SessionTestaments.message(topic, options, args, kwargs);
        Feature missing = realm.policy().findDisabledFeature(Message.PUBLISH, options);
        if (options.heapSize() > MessageCodec.MAX_DECODED_DICT_BYTES) {
            call.reject(WampError.PAYLOAD_SIZE_EXCEEDED, AttributeLimitException.TEXT);
        } else if (missing != null) {
            call.reject(
                    WampError.OPTION_NOT_ALLOWED,
                    "feature " + missing.wireName() + " is disabled in this realm");
        } else if (!Passthru.isAllowed(session, ClientRole.PUBLISHER, options.custom())) {
            call.reject(
                    WampError.FEATURE_NOT_SUPPORTED,
                    "payload passthru mode was not announced by both client and router");
        } else {
            call.whenAuthorizationReady(
                    Action.PUBLISH,
                    topic,
                    MatchPolicy.EXACT,
                    options,
                    () -> add(call, scope, message));
        }
    }

    private void add(MetaCall call, SessionTestaments.Scope scope, Publish message) {
        RouterSession session = call.caller();
        if (call.passes(validator -> Broker.validatePublishOrReject(validator, message))) {
            SessionTestaments testaments =
                    bySession.computeIfAbsent(session.id(), id -> open(session));
            if (testaments.add(scope, message)) {
                replicateAndRespond(testaments, call);
            } else {
                call.reject(
                        WampError.UNAVAILABLE,
                        "the testaments of this session exceed a limit or its memory budget");
            }
        }
    }

    private SessionTestaments open(RouterSession session) {
        var testaments = new SessionTestaments(realm.broker(), session);
        session.counters().sessionsWithTestaments.increment();
        session.addCloseListener(() -> onSessionClosed(testaments));
        return testaments;
    }

    private void flush(MetaCall call) {
        SessionTestaments.Scope scope = SessionTestaments.Scope.of(call);
        SessionTestaments testaments = bySession.get(call.caller().id());
        if (testaments == null) {
            call.respond();
        } else {
            testaments.flush(scope);
            replicateAndRespond(testaments, call);
        }
    }

    /** Pauses the caller meanwhile, because even a short call sends all its testaments. */
    private void replicateAndRespond(SessionTestaments testaments, MetaCall call) {
        Runnable resume = call.caller().suspend();
        replicate(
                testaments,
                () -> {
                    resume.run();
                    call.respond();
                });
    }

    /** Waits for the realm's turn if it is busy, because many sessions can end together. */
    private void onSessionClosed(SessionTestaments testaments) {
        RouterSession session = testaments.session;
        bySession.remove(session.id());
        Runnable releaseMemory = session.memory().account().retain();
        Runnable onSettled =
                () -> {
                    releaseMemory.run();
                    session.counters().sessionsWithTestaments.decrement();
                };
        runBeforeNewSessions(session, () -> publishAndUpdateReplica(testaments, onSettled));
    }

    /** Runs a task in the realm's turn on the session's loop. See {@link #pauseUntilPublished}. */
    private void runBeforeNewSessions(RouterSession session, Runnable publication) {
        var published = new CompletableFuture<Void>();
        Runnable task =
                () -> {
                    try {
                        publication.run();
                    } finally {
                        published.complete(null);
                    }
                };
        session.loopState().runOrQueue(session.realm(), task);
        if (!published.isDone()) {
            synchronized (this) {
                waitingPublished = CompletableFuture.allOf(waitingPublished, published);
            }
        }
    }

    /**
     * Makes a new session wait for the testaments of those that have ended. Otherwise a client that
     * reconnects could publish "online" before its testament says "offline".
     */
    void pauseUntilPublished(RouterSession session) {
        CompletableFuture<Void> published = waitingPublished;
        if (!published.isDone() && !session.isTrusted()) {
            session.pause();
            published.thenRun(session::resumeLater);
        }
    }

    /** Withdraws the replica only when the events are stored, and behind them on the link. */
    private void publishAndUpdateReplica(SessionTestaments testaments, Runnable onSettled) {
        Consumer<List<Object>> updateReplica =
                remaining -> {
                    if (testaments.backup == null) {
                        onSettled.run();
                    } else {
                        sendReplica(testaments, testaments.backup, remaining, onSettled);
                    }
                };
        if (testaments.session.areLeaveEventsSuppressed()) {
            updateReplica.accept(List.of());
        } else {
            testaments.publishAll(updateReplica);
        }
    }

    /**
     * Replicates the testaments to a backup node, if one is reachable. Runs on the session's event
     * loop.
     *
     * @param onComplete runs when the backup has responded, or immediately if there is none
     */
    private void replicate(SessionTestaments testaments, Runnable onComplete) {
        RemoteRealm backup = testaments.backup;
        if (!isUsable(backup)) {
            RemoteRealm[] reachable =
                    Arrays.stream(realm.remoteRealms())
                            .filter(RemoteRealm::isReachable)
                            .toArray(RemoteRealm[]::new);
            long id = testaments.session.id();
            backup = reachable.length == 0 ? null : reachable[(int) (id % reachable.length)];
            testaments.backup = backup;
        }
        if (backup == null) {
            onComplete.run();
        } else {
            sendReplica(testaments, backup, testaments.encode(), onComplete);
        }
    }

    /**
     * Sends the testaments to the backup. If it fails before responding, {@link #onNodeLost}
     * selects another.
     */
    private void sendReplica(
            SessionTestaments testaments,
            RemoteRealm backup,
            List<Object> encoded,
            Runnable onComplete) {
        RouterSession session = testaments.session;
        String node = realm.peers().localNodeName();
        // A removal must stay too small to be charged, so that a full realm cannot refuse it.
        boolean isRemoval = encoded.isEmpty();
        var arguments = new ArrayList<Object>(List.of(node, encoded));
        if (!isRemoval) {
            arguments.add(IdentityCodec.encode(session.identity()));
            if (!session.isOpen()) {
                arguments.add(true);
            }
        }
        var request = new Message.Call(1, Dict.EMPTY, REPLICATE, Payload.of(arguments.toArray()));
        Consumer<@Nullable Message> onResponse =
                response -> {
                    // A backup that has no room to decode the update still has the earlier
                    // replica, and would publish the testaments that have been flushed since.
                    if (response instanceof Message.Error && !isRemoval) {
                        sendReplica(testaments, backup, List.of(), onComplete);
                    } else {
                        onComplete.run();
                    }
                };
        backup.queryAfterEvents(
                session,
                request,
                response -> session.loop().execute(() -> onResponse.accept(response)));
    }

    /** Stores or publishes the testaments of a remote session, replacing any earlier replica. */
    void storeReplica(MetaCall call) {
        RouterSession caller = call.caller();

        Node node = realm.peers().node(call.string(0, "node"));
        List<Object> encoded = call.list(1, "testaments");
        boolean hasEnded = Boolean.TRUE.equals(call.get(3));
        boolean wasAdmitted = removeReplica(caller.id());
        if (node != null && !encoded.isEmpty()) {
            Identity identity = IdentityCodec.decode(MetaCall.dict("identity", call.get(2)));
            RouterSession surrogate = SurrogateSession.open(caller, identity, response -> {});
            var testaments = new SessionTestaments(realm.broker(), surrogate);
            testaments.decode(encoded);
            long bytes = REPLICA_BYTES + RouterSession.sizeOf(identity) + testaments.heapBytes();
            // An ended session sends a part of the replica that was just released, and must not
            // lose it because the realm has filled up since.
            if ((hasEnded && wasAdmitted)
                    ? replicaMemory.reserve(bytes)
                    : replicaMemory.tryReserve(bytes, Use.STATE)) {
                var replica = new Replica(testaments, bytes);
                if (hasEnded) {
                    runBeforeNewSessions(
                            caller, () -> testaments.publishAll(remaining -> release(replica)));
                } else {
                    NodeReplicas ofNode = replicas.computeIfAbsent(node, NodeReplicas::new);
                    ofNode.bySession.put(caller.id(), replica);
                }
            }
        }
        call.respond();
    }

    /** Returns whether the session had a replica. */
    private boolean removeReplica(long session) {
        List<Replica> removed =
                Stream.concat(replicas.values().stream(), orphaned.stream())
                        .flatMap(ofNode -> Stream.ofNullable(ofNode.bySession.remove(session)))
                        .toList();
        removed.forEach(this::release);
        return !removed.isEmpty();
    }

    /**
     * Handles a newly connected node. After a reconnect its orphaned replicas are discarded,
     * because it replicates them again. After a restart they are published, because its sessions
     * have ended.
     */
    void onNodeReachable(Node node) {
        for (NodeReplicas orphans : orphaned) {
            if (orphans.node.equals(node)) {
                orphans.isDiscarded = true;
                orphaned.remove(orphans);
                orphans.drain(this::release);
            } else if (orphans.node.name().equals(node.name())) {
                publishOrphaned(orphans);
            }
        }
        ensureBackup();
    }

    /** Marks an unreachable node's replicas as orphaned and starts the grace period. */
    void onNodeLost(Node node, Duration unreachableFor) {
        Duration remaining = RECONNECT_GRACE.minus(unreachableFor);
        Duration grace = remaining.isNegative() ? Duration.ZERO : remaining;
        NodeReplicas orphans = replicas.remove(node);
        Optional<Replica> any =
                orphans == null ? Optional.empty() : orphans.bySession.values().stream().findAny();
        if (orphans != null && any.isPresent()) {
            orphaned.add(orphans);
            EventLoopExecutor loop = any.get().loop();
            loop.execute(() -> loop.schedule(() -> publishOrphaned(orphans), grace));
        }
        ensureBackup();
    }

    /** Publishes the replicas that have not been published, discarded or replaced. */
    private void publishOrphaned(NodeReplicas orphans) {
        forgetIfEmpty(orphans);
        orphans.drain(
                replica -> {
                    release(replica);
                    if (!orphans.isDiscarded) {
                        replica.testaments.publishAll(remaining -> {});
                    }
                    forgetIfEmpty(orphans);
                });
    }

    private void forgetIfEmpty(NodeReplicas orphans) {
        if (orphans.bySession.isEmpty()) {
            orphaned.remove(orphans);
        }
    }

    /** Replicates all local testaments that have no reachable backup. */
    private void ensureBackup() {
        IncrementalTaskQueue.forEachOnItsLoop(
                bySession.values().iterator(),
                testaments -> testaments.session.loop(),
                this::ensureBackup);
    }

    private void ensureBackup(SessionTestaments testaments) {
        if (testaments.session.isOpen() && !isUsable(testaments.backup)) {
            replicate(testaments, () -> {});
        }
    }

    /** A suspended backup keeps its replica, so a second backup could publish a duplicate. */
    private static boolean isUsable(@Nullable RemoteRealm backup) {
        return backup != null && (backup.isReachable() || backup.isSuspended());
    }
}
