package io.patchbay.core.cluster;

import io.patchbay.api.transport.CloseReason;
import io.patchbay.api.transport.EventLoopExecutor;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.registry.LongMap;
import io.patchbay.core.runtime.LoopState;
import io.patchbay.core.runtime.RouterCounters;
import io.patchbay.core.session.RouterSession;
import io.patchbay.core.session.SessionMemory;
import io.patchbay.spi.cluster.ClusterChannel;
import io.patchbay.spi.cluster.ResumableChannelHandler;
import io.patchbay.spi.realm.RealmDirectory;
import io.patchbay.support.memory.MemoryAccount;
import io.patchbay.support.memory.MemoryBudget.Use;
import io.patchbay.wamp.Message;
import io.patchbay.wamp.Uri;
import io.patchbay.wamp.WampError;
import io.patchbay.wamp.format.Format;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * One routing channel to a peer node. Most frames are WAMP messages, encoded in the format of their
 * payload and prefixed with a header that identifies the realm and session. Confined to the
 * connection's event loop.
 */
final class PeerChannel implements ResumableChannelHandler {
    private static final Logger LOG = LoggerFactory.getLogger(PeerChannel.class);

    /** An answer up to this size takes less memory on the channel than while it waits. */
    private static final int SMALL_ANSWER_BYTES = 1024;

    final RoutingProtocol protocol;
    final PeerNode peerNode;
    final int index;
    final ClusterChannel connection;
    final LoopState loopState;
    final ChannelWriter writer;
    final ChannelFlowControl flow;
    final RemoteSenders remoteSenders;
    final SessionMemory queueMemory;
    final PendingNodeQueries pendingQueries;

    // Used only on the control channel, which has index 0.
    final RouteAdvertiser advertiser = new RouteAdvertiser(this);
    final RouteRecovery recovery = new RouteRecovery(this);
    final RouteAntiEntropy antiEntropy = new RouteAntiEntropy(this);
    final RetainedEventExchange retainedEvents = new RetainedEventExchange(this);
    final EventGaps gaps = new EventGaps(this);

    private final ChannelReader reader;
    private final LongMap<AnnouncedCaller> announcedCallers = new LongMap<>();
    private boolean isSuspended;

    /** A local caller whose session details have been sent to the peer. */
    private final class AnnouncedCaller {
        final Realm realm;
        final RouterSession caller;
        final Runnable closeListener;
        long forwardedCalls;
        @Nullable String authrole;

        AnnouncedCaller(Realm realm, RouterSession caller) {
            this.realm = realm;
            this.caller = caller;
            this.closeListener = () -> loopState.execute(realm.uri(), this::withdraw);
        }

        void withdraw() {
            if (announcedCallers.remove(caller.id(), this)) {
                writer.sendControl(FrameType.CALLER_CLOSE, realm, caller.id());
            }
        }

        void removeListener() {
            caller.loop().execute(() -> caller.removeCloseListener(closeListener));
        }
    }

    PeerChannel(
            RoutingProtocol protocol,
            PeerNode peerNode,
            int index,
            ClusterChannel connection,
            LoopState loopState) {
        this.protocol = protocol;
        this.peerNode = peerNode;
        this.index = index;
        this.connection = connection;
        this.loopState = loopState;
        var account =
                protocol.host
                        .memory()
                        .internal()
                        .openUnsheddable("the channel to node " + peerNode.node());
        this.queueMemory = new SessionMemory(account, loop(), connection::pendingBytes);
        var symbols = new SymbolTable();
        this.reader = new ChannelReader(this, symbols);
        this.writer = new ChannelWriter(connection, loopState, symbols);
        this.flow = new ChannelFlowControl(connection);
        this.remoteSenders = new RemoteSenders(this);
        this.pendingQueries = new PendingNodeQueries(writer, loop());
    }

    /** Returns the executor of the link's own work, which never waits for a realm. */
    EventLoopExecutor loop() {
        return loopState.controlExecutor();
    }

    /**
     * Runs one batch per event-loop iteration, and waits while the channel is congested.
     *
     * @param batch sends one batch and returns whether more remain
     */
    void sendInBatches(Uri realm, BooleanSupplier batch) {
        BooleanSupplier step =
                () -> {
                    if (batch.getAsBoolean()) {
                        flow.whenDrained(() -> sendInBatches(realm, batch));
                    }
                    return false;
                };
        loopState.incrementalTasks().add(realm, step);
    }

    RouterCounters counters() {
        return protocol.host.counters();
    }

    /**
     * Handles the peer's INIT frame.
     *
     * @param serializers the peer's serializer names, separated by spaces
     */
    void onInit(String serializers) {
        Set<String> peerSerializers = Set.of(serializers.split(" "));
        Format common = protocol.commonFormat(peerSerializers);
        if (common == null) {
            LOG.error(
                    "No common serializer with node {}, which supports only {};"
                            + " routing to that node is disabled",
                    peerNode.node(),
                    serializers);
            return;
        }
        writer.setPeerSerializers(peerSerializers, common);
        peerNode.onChannelReady(this);
        if (index == 0) {
            antiEntropy.start();
            retainedEvents.start();
        }
    }

    /** Counts a CALL message that was sent for an announced caller. */
    void onCallForwarded(RouterSession caller) {
        Objects.requireNonNull(announcedCallers.get(caller.id())).forwardedCalls++;
    }

    boolean isAnnounced(RouterSession caller) {
        return announcedCallers.get(caller.id()) != null;
    }

    /** Sends a caller's session details, unless the peer has them with its current role. */
    void announceCaller(Realm realm, RouterSession caller) {
        AnnouncedCaller announced = announcedCallers.get(caller.id());
        if (announced == null) {
            announced = new AnnouncedCaller(realm, caller);
            announcedCallers.put(caller.id(), announced);
            Runnable closeListener = announced.closeListener;
            caller.loop().execute(() -> caller.addCloseListener(closeListener));
        }
        String authrole = caller.identity().authrole();
        if (!authrole.equals(announced.authrole)) {
            announced.authrole = authrole;
            writer.sendCallerOpen(
                    realm.clusterName(), caller.id(), RemoteCallerSession.callerDetails(caller));
        }
    }

    /** Withdraws a caller that the peer has found idle, unless a call has crossed that report. */
    void onCallerIdle(long session, long receivedCalls) {
        AnnouncedCaller announced = announcedCallers.get(session);
        if (announced != null && announced.forwardedCalls == receivedCalls) {
            announced.withdraw();
            announced.removeListener();
        }
    }

    @Override
    public void receive(byte[] data, int offset, int length) {
        if (peerNode.isClosed()) {
            return;
        }
        try {
            reader.read(data, offset, length);
        } catch (RuntimeException e) {
            failed(e);
        }
    }

    /**
     * Sends a query to the peer on behalf of a session.
     *
     * @param isLongPoll whether the peer may delay its answer, so that no other query must wait for
     *     it
     */
    void query(
            Realm realm,
            long session,
            Message.Call request,
            boolean isLongPoll,
            Consumer<@Nullable Message> callback) {
        if (peerNode.isClosed()) {
            callback.accept(null);
            return;
        }
        if (isLongPoll) {
            pendingQueries.send(realm, session, request, callback);
        } else {
            pendingQueries.sendInOrder(realm, session, request, callback);
        }
        if (isSuspended) {
            pendingQueries.failAll(); // the peer still gets the query if the channel resumes
        }
    }

    /**
     * Answers a query of the peer. A small query can have a large answer, so on a congested channel
     * the answer waits at the expense of its realm, or is replaced by an error.
     */
    void answer(Realm realm, long session, long request, Message.ToClient response) {
        long bytes = flow.isCongested() || isSuspended ? response.heapSize() : 0;
        MemoryAccount account =
                bytes > SMALL_ANSWER_BYTES ? peerNode.remoteRealm(realm).answerMemory : null;
        if (account == null) {
            sendAnswer(realm, session, response);
        } else if (account.tryReserve(bytes, Use.TRAFFIC)) {
            Message detached = response.detach();
            flow.deferAnswer(
                    () -> {
                        account.adjust(-bytes);
                        sendAnswer(realm, session, detached);
                    });
        } else {
            sendAnswer(
                    realm,
                    session,
                    Message.Error.of(
                            Message.CALL, request, WampError.UNAVAILABLE, SessionMemory.EXHAUSTED));
        }
    }

    private void sendAnswer(Realm realm, long session, Message response) {
        writer.send(FrameType.QUERY_RESULT, realm.clusterName(), session, response);
        queueMemory.onQueued();
    }

    void onSyncComplete(long completedRequests) {
        recovery.discardSavedRoutes(); // in case the peer has skipped ROUTES_SAVED
        advertiser.onSyncComplete(completedRequests);
        if (advertiser.isSynced()) {
            peerNode.onRoutesCurrent(loopState);
        }
        gaps.reportToPeer();
    }

    boolean isSuspended() {
        return isSuspended;
    }

    /** Fails everything that waits for the peer. Only events wait for the channel to resume. */
    @Override
    public void suspended() {
        isSuspended = true;
        peerNode.onChannelSuspended(this);
        advertiser.acknowledgements.onUnresponsive();
        retainedEvents.onUnresponsive();
        reader.abortCalls();
        pendingQueries.failAll();
        flow.setPausesLifted(true);
    }

    @Override
    public void resumed() {
        isSuspended = false;
        flow.setPausesLifted(false);
        flow.sendAnswers();
        advertiser.acknowledgements.onResumed();
        peerNode.onChannelResumed();
    }

    @Override
    public void discarded(byte[] prefix, int length) {
        if (prefix[0] == FrameType.EVENT) {
            peerNode.onEventDropped(counters(), protocol.realm(Uri.of(writer.realmOf(prefix))));
        }
    }

    /** Closes the channel after an unexpected error, which forces a reconnect and resync. */
    void failed(RuntimeException e) {
        counters().internalErrors.increment();
        LOG.error("Routing channel to node {} failed; closing it", peerNode.node(), e);
        connection.close(CloseReason.INTERNAL_ERROR);
    }

    void closeSlowConsumer() {
        LOG.warn(
                "Node {} is not reading fast enough ({} bytes pending); closing the"
                        + " routing channel",
                peerNode.node(),
                connection.pendingBytes());
        connection.close(CloseReason.TOO_SLOW);
    }

    /** Closes this channel because another channel to the same peer was lost. Thread-safe. */
    void close() {
        loop().execute(() -> connection.close(CloseReason.GOING_AWAY));
    }

    @Override
    public void onProtocolViolation(String description) {
        connection.close(CloseReason.PROTOCOL_VIOLATION);
    }

    @Override
    public void drained() {
        // While suspended, the answers would fill the replay buffer, which all realms share.
        if (!isSuspended) {
            flow.sendAnswers();
        }
        flow.drained();
    }

    @Override
    public void shutDown(Uri reason) {
        connection.close(CloseReason.GOING_AWAY);
    }

    @Override
    public void closed() {
        antiEntropy.stop();
        peerNode.close();
        advertiser.acknowledgements.onUnresponsive();
        retainedEvents.stop();
        if (index == 0) {
            recovery.onChannelClosed();
            gaps.onChannelClosed();
        }
        reader.close();
        removeCloseListeners();
        flow.setPausesLifted(true);
        flow.sendAnswers();
        queueMemory.discard();
        pendingQueries.failAll();
        protocol.onChannelClosed(peerNode, loopState);
    }

    private void removeCloseListeners() {
        var callers = new ArrayList<AnnouncedCaller>(announcedCallers.size());
        announcedCallers.drain(callers::add);
        loopState
                .incrementalTasks()
                .forEach(
                        RealmDirectory.MASTER, callers.iterator(), AnnouncedCaller::removeListener);
    }
}
