package io.patchbay.core.cluster;

import io.patchbay.core.broker.Broker;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.runtime.HandOffMemory;
import io.patchbay.support.concurrent.IncrementalTaskQueue;
import io.patchbay.wamp.Message.Publish;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;

/**
 * Pauses the peer's senders on one channel, and dispatches their events. Confined to the channel's
 * event loop.
 *
 * <p>All realms share the channel, so it must keep reading while one of them is busy. An event that
 * cannot be dispatched now therefore waits here, like the unread input of a local client, and its
 * publisher is paused. This concerns the events of a realm that has used up its time, and those
 * that were on their way when their publisher was paused.
 */
final class RemoteSenders {
    private final PeerChannel channel;
    private final IncrementalTaskQueue turns;

    /** The senders for which the peer has got a PAUSE, and no RESUME yet. */
    private final Map<RemoteFlowControl, PausedSender> paused = new HashMap<>();

    RemoteSenders(PeerChannel channel) {
        this.channel = channel;
        this.turns = channel.loopState.incrementalTasks();
    }

    /** Only the first pause is sent, because an event can cause one for each subscription. */
    void pause(RemoteFlowControl sender) {
        paused.computeIfAbsent(sender, PausedSender::new).pauses++;
    }

    void resume(RemoteFlowControl sender) {
        PausedSender state = Objects.requireNonNull(paused.get(sender));
        state.pauses--;
        state.proceed();
    }

    /** Dispatches an event after the earlier ones of its publisher, or counts it as dropped. */
    void onEvent(RemoteFlowControl publisher, Publish event) {
        Realm realm = publisher.localRealm();
        if (!paused.containsKey(publisher) && turns.mayRunNow(realm.uri())) {
            turns.runInTurn(realm.uri(), () -> dispatch(publisher, event));
        } else if (publisher.handOffMemory().admits(event)) {
            paused.computeIfAbsent(publisher, PausedSender::new).add((Publish) event.detach());
        } else {
            refuse(publisher, event);
        }
    }

    private void dispatch(RemoteFlowControl publisher, Publish event) {
        if (publisher.handOffMemory().isFull()) {
            refuse(publisher, event); // no subscriber could get it
        } else {
            publisher.localRealm().broker().receive(channel.counters(), publisher, event, false);
        }
    }

    private void refuse(RemoteFlowControl publisher, Publish event) {
        Realm realm = publisher.localRealm();
        channel.gaps.onEventRefused(realm, event);
        Publish retained = Broker.toRetainOnly(event);
        if (retained != null) {
            realm.broker().receive(channel.counters(), publisher, retained, false);
        }
    }

    /** Dispatches the waiting events at once, so that those of a new channel cannot overtake. */
    void onChannelClosed() {
        for (PausedSender sender : List.copyOf(paused.values())) {
            while (!sender.events.isEmpty()) {
                turns.runInTurn(sender.handle.realm(), sender::dispatchNext);
            }
        }
    }

    private final class PausedSender {
        private final RemoteFlowControl handle;
        private final HandOffMemory memory;
        private final Queue<Publish> events = new ArrayDeque<>(0);
        private int pauses;
        private boolean awaitsTurn;

        PausedSender(RemoteFlowControl handle) {
            this.handle = handle;
            this.memory = handle.handOffMemory();
            send(FrameType.PAUSE);
        }

        private void send(int frameType) {
            channel.writer.sendControl(frameType, handle.localRealm(), handle.session());
        }

        void add(Publish event) {
            memory.hold(event);
            events.add(event);
            proceed();
        }

        /** A slow subscriber that pauses the publisher must not cause drops for the others. */
        private boolean mayDispatch() {
            return !events.isEmpty() && (pauses == 0 || memory.isNearLimit());
        }

        /** Requests a turn for the events, or resumes the sender if nothing holds it back. */
        void proceed() {
            if (awaitsTurn) {
                return;
            }
            if (mayDispatch()) {
                awaitsTurn = true;
                turns.awaitTurn(handle.realm(), this::takeTurn);
            } else if (pauses == 0) {
                paused.remove(handle);
                send(FrameType.RESUME);
            }
        }

        private boolean takeTurn() {
            while (mayDispatch() && !turns.isTurnOver()) {
                dispatchNext();
            }
            awaitsTurn = false;
            proceed();
            return false;
        }

        private void dispatchNext() {
            Publish event = events.remove();
            memory.release(event);
            try {
                dispatch(handle, event);
            } catch (RuntimeException e) {
                channel.failed(e);
            }
        }
    }
}
