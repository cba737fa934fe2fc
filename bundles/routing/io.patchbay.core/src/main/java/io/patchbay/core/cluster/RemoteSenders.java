package io.patchbay.core.cluster;

import io.patchbay.core.broker.Broker;
import io.patchbay.core.realm.Realm;
import io.patchbay.core.runtime.HandOffMemory;
import io.patchbay.support.concurrent.IncrementalTaskQueue;
import io.patchbay.support.concurrent.Turn;
import io.patchbay.wamp.Message.Publish;
import io.patchbay.wamp.Uri;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.function.Supplier;

/**
 * Pauses the peer's senders on one channel, and dispatches their events. Confined to the channel's
 * event loop.
 *
 * <p>All realms share the channel, so it must keep reading while one of them is busy. An event that
 * cannot be dispatched now therefore waits here, like the unread input of a local client, and its
 * publisher is paused. This concerns the events of a realm that has used up its time, and those
 * that were on their way when their publisher was paused. They wait in encoded form, in which all
 * that a channel can have in flight normally fits into the realm's {@link HandOffMemory}.
 */
final class RemoteSenders {
    /** The size of a waiting event without its encoding. */
    private static final int WAITING_EVENT_BYTES = 80;

    private static final Duration BACKLOG_RETRY_DELAY = Duration.ofMillis(50);

    private final PeerChannel channel;
    private final IncrementalTaskQueue turns;

    /** The senders for which the peer has got a PAUSE, and no RESUME yet. */
    private final Map<RemoteFlowControl, PausedSender> paused = new HashMap<>();

    /**
     * @param bytes what is charged for the event
     */
    private record WaitingEvent(long publisher, int bytes, Supplier<Publish> decoder) {}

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
        state.runLater();
    }

    /** Returns whether events keep their order across publishers, as meta events must. */
    private boolean isOrdered() {
        return channel.index == 0;
    }

    /** Returns the sender in whose queue the events of a publisher wait. */
    private RemoteFlowControl queueOf(RemoteFlowControl publisher) {
        return isOrdered() ? publisher.withSession(0) : publisher;
    }

    /** Dispatches an event at once, or returns {@code false} if it must be queued. */
    boolean tryDispatch(RemoteFlowControl publisher, Publish event) {
        boolean mayRun =
                !paused.containsKey(queueOf(publisher)) && turns.mayRunNow(publisher.realm());
        if (mayRun) {
            turns.runInTurn(publisher.realm(), () -> dispatch(publisher, event));
        }
        return mayRun;
    }

    /** Queues the encoding of an event, or counts the event as dropped if there is no memory. */
    void queue(
            RemoteFlowControl publisher,
            Publish event,
            int encodedBytes,
            Supplier<Publish> decoder) {
        int bytes = WAITING_EVENT_BYTES + encodedBytes;
        if (!publisher.handOffMemory().tryHoldEvent(bytes)) {
            refuse(publisher, event);
            return;
        }
        PausedSender sender = paused.computeIfAbsent(queueOf(publisher), PausedSender::new);
        sender.events.add(new WaitingEvent(publisher.session(), bytes, decoder));
        if (!publisher.equals(sender.handle)) {
            pause(publisher);
        }
        sender.runLater();
    }

    /**
     * Publishes a gap event after the waiting meta events, which would otherwise undo what a
     * subscriber reloads because of it. The event must not refer to the channel's buffer.
     */
    void publishGap(Realm realm, Publish gap) {
        var publisher = new RemoteFlowControl(channel, realm, 0);
        PausedSender sender = paused.get(publisher);
        if (sender == null || sender.events.isEmpty()) {
            realm.broker().receive(channel.counters(), publisher, gap, true);
        } else {
            sender.events.add(new WaitingEvent(0, 0, () -> gap));
        }
    }

    private void dispatch(RemoteFlowControl publisher, Publish event) {
        boolean isDeliverable = !publisher.handOffMemory().isFull() && !isSuperseded();
        if (!isDeliverable && !event.topic().equals(EventGaps.TOPIC)) {
            refuse(publisher, event);
        } else {
            Broker broker = publisher.localRealm().broker();
            broker.receive(channel.counters(), publisher, event, isOrdered());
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

    /**
     * Waiting events outlast their channel, because a node that stops has sent its last ones, such
     * as testaments. They are dropped once those of a new channel could overtake them.
     */
    private boolean isSuperseded() {
        return channel.peerNode.isClosed()
                && channel.protocol.peerNodes.hasSuccessor(channel.peerNode);
    }

    private final class PausedSender extends Turn {
        private final RemoteFlowControl handle;
        private final HandOffMemory memory;
        private final Queue<WaitingEvent> events = new ArrayDeque<>(0);
        private int pauses;
        private boolean isRetryScheduled;

        PausedSender(RemoteFlowControl handle) {
            super(turns);
            this.handle = handle;
            this.memory = handle.handOffMemory();
            send(FrameType.PAUSE);
        }

        private void send(int frameType) {
            channel.writer.sendControl(frameType, handle.localRealm(), handle.session());
        }

        @Override
        protected Uri realm() {
            return handle.realm();
        }

        @Override
        protected boolean hasWork() {
            return pauses == 0 && !events.isEmpty() && !memory.isBacklogged();
        }

        /** Resumes the sender if nothing holds it back, or waits for the backlog to shrink. */
        @Override
        protected void onIdle() {
            if (pauses > 0 || isRetryScheduled) {
                return;
            }
            if (events.isEmpty()) {
                paused.remove(handle);
                send(FrameType.RESUME);
            } else {
                isRetryScheduled = true;
                channel.loop().schedule(this::retry, BACKLOG_RETRY_DELAY);
            }
        }

        private void retry() {
            isRetryScheduled = false;
            runLater();
        }

        @Override
        protected boolean runNext() {
            WaitingEvent event = events.remove();
            memory.releaseEvent(event.bytes);
            RemoteFlowControl publisher = handle.withSession(event.publisher);
            try {
                dispatch(publisher, event.decoder.get());
            } catch (RuntimeException e) {
                channel.failed(e);
            }
            if (!publisher.equals(handle)) {
                resume(publisher);
            }
            return true;
        }
    }
}
