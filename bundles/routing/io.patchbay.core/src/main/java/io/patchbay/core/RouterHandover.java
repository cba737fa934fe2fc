package io.patchbay.core;

import io.patchbay.core.cluster.PeerNodes;
import io.patchbay.core.connection.ServingGate;
import io.patchbay.core.dealer.DealerSession;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.realm.RealmRegistry;
import io.patchbay.spi.cluster.DataHolder;
import io.patchbay.spi.realm.RealmDirectory;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.WampError;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Hands over the sessions and retained events of a node that is being decommissioned. The sessions
 * of the master realm stay, because operators need them. Thread-safe.
 */
final class RouterHandover {
    /** Spreads the logins on the other nodes over about 30 seconds. */
    private static final int ROUNDS = 60;

    private static final int MIN_SESSIONS_PER_ROUND = 10;

    private final RouterContext context;
    private final RealmRegistry realms;
    private final PeerNodes peers;
    private final ServingGate gate;
    private long sessionsPerRound;
    private long startNanos;
    private long closedNanos;

    RouterHandover(RouterContext context, RealmRegistry realms, PeerNodes peers, ServingGate gate) {
        this.context = context;
        this.realms = realms;
        this.peers = peers;
        this.gate = gate;
    }

    /** Must be called after the gate was updated. */
    synchronized void resetIfCanceled() {
        if (!gate.isLeaving()) {
            sessionsPerRound = 0;
            context.setHandingOver(false);
        }
    }

    List<DataHolder> holders() {
        return List.of(
                DataHolder.of(
                        DataHolder.Kind.SESSIONS,
                        remaining -> CompletableFuture.completedStage(closeSessions())),
                DataHolder.of(
                        DataHolder.Kind.RETAINED_EVENTS,
                        remaining ->
                                CompletableFuture.completedStage(
                                        describeRetainedEvents(remaining))));
    }

    private synchronized List<String> closeSessions() {
        if (!gate.isLeaving() || !realms.areLoaded()) {
            return List.of("the router has not begun to close its sessions");
        }
        List<Realm> served =
                realms.all().stream()
                        .filter(realm -> !realm.uri().equals(RealmDirectory.MASTER))
                        .toList();
        long open = served.stream().mapToLong(Realm::countUntrustedSessions).sum();
        if (open == 0) {
            if (!context.isHandingOver()) {
                context.setHandingOver(true);
                closedNanos = System.nanoTime();
            }
            return List.of();
        }
        if (sessionsPerRound == 0) {
            sessionsPerRound = Math.max(MIN_SESSIONS_PER_ROUND, open / ROUNDS);
            startNanos = System.nanoTime();
        }
        boolean isOverdue =
                System.nanoTime() - startNanos >= context.settings().shutdownGrace().toNanos();
        var quota = new AtomicLong(sessionsPerRound);
        for (Realm realm : served) {
            realm.killSessionsIf(
                    member ->
                            (isOverdue || !hasCalls(member.dealerSession()))
                                    && quota.getAndDecrement() > 0,
                    WampError.SYSTEM_SHUTDOWN,
                    Dict.of("message", ServingGate.LEAVING));
        }
        return List.of(open + " sessions are open");
    }

    private static boolean hasCalls(DealerSession session) {
        return session.calls().size() > 0 || session.invocations().size() > 0;
    }

    private synchronized List<String> describeRetainedEvents(Set<String> remaining) {
        return realms.all().stream()
                .filter(
                        realm ->
                                !remaining.stream()
                                        .allMatch(
                                                node ->
                                                        peers.hasRetainedEvents(
                                                                node, realm, closedNanos)))
                .map(
                        realm ->
                                "other nodes have not confirmed the retained events of realm "
                                        + realm.uri())
                .toList();
    }
}
