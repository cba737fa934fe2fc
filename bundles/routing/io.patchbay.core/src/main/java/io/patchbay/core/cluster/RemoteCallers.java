package io.patchbay.core.cluster;

import io.patchbay.core.registry.LongMap;
import io.patchbay.spi.realm.RealmDirectory;
import io.patchbay.support.memory.MemoryPolicy;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.SequencedSet;

/**
 * The proxies of the callers that a peer has announced on one channel. If there are too many, the
 * peer is asked to withdraw idle ones, which it announces again with their next call. Confined to
 * the channel's event loop.
 */
final class RemoteCallers {
    private static final int MIN_LIMIT = 16;

    /** More than one, so that the number also falls while callers are added. */
    private static final int CHECKS_PER_ADDITION = 2;

    private final PeerChannel channel;
    private final LongMap<RemoteCallerSession> byId = new LongMap<>();

    /** The proxies in the order in which they are checked for idleness. */
    private final SequencedSet<RemoteCallerSession> rotation = new LinkedHashSet<>();

    private int outages;

    RemoteCallers(PeerChannel channel) {
        this.channel = channel;
    }

    @Nullable RemoteCallerSession get(long session) {
        RemoteCallerSession caller = byId.get(session);
        if (caller != null) {
            abortCallsAfterOutage(caller);
        }
        return caller;
    }

    void add(RemoteCallerSession caller) {
        if (rotation.size() >= limit()) {
            for (int i = 0; i < CHECKS_PER_ADDITION; i++) {
                reportOldestIfIdle();
            }
        }
        caller.outages = outages;
        byId.put(caller.session.id(), caller);
        rotation.add(caller);
    }

    private long limit() {
        long bytes = MemoryPolicy.REMOTE_CALLERS.of(channel.protocol.host.memory().limit());
        int dataChannels =
                (channel.peerNode.channelCount() - 1) * channel.protocol.peerNodes.count();
        return Math.max(
                MIN_LIMIT, bytes / RemoteCallerSession.PROXY_BYTES / Math.max(1, dataChannels));
    }

    private void reportOldestIfIdle() {
        RemoteCallerSession oldest = rotation.removeFirst();
        rotation.add(oldest);
        if (oldest.dealerSession.calls().size() == 0) {
            oldest.reportIdle();
        }
    }

    /** Closes a proxy and cancels its calls. */
    void remove(long session) {
        RemoteCallerSession caller = byId.remove(session);
        if (caller != null) {
            rotation.remove(caller);
            caller.close();
        }
    }

    /** Fails the pending calls and interrupts their callees, in batches. */
    void abortCalls() {
        outages++;
        channel.loopState
                .incrementalTasks()
                .forEach(
                        RealmDirectory.MASTER,
                        byId.values().iterator(),
                        this::abortCallsAfterOutage);
    }

    /** Also precedes each use of a proxy, so that a late batch cannot abort a later call. */
    private void abortCallsAfterOutage(RemoteCallerSession caller) {
        if (caller.outages != outages) {
            caller.outages = outages;
            caller.realm.dealer().abortCalls(caller.dealerSession);
        }
    }

    /** Closes the proxies in batches. */
    void close() {
        rotation.clear();
        var callers = new ArrayList<RemoteCallerSession>(byId.size());
        byId.drain(callers::add);
        // The event loop may stop before the last batch, whereas the budget outlives it.
        callers.forEach(caller -> caller.session.memory().discard());
        channel.loopState
                .incrementalTasks()
                .forEach(RealmDirectory.MASTER, callers.iterator(), RemoteCallerSession::close);
    }
}
