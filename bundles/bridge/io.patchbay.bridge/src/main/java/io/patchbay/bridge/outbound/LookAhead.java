package io.patchbay.bridge.outbound;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.SendResult;
import io.patchbay.bridge.convert.ConversionException;
import io.patchbay.bridge.convert.OutboundConverter;
import io.patchbay.bridge.delivery.DeliveryWindow;
import io.patchbay.bridge.delivery.DeliveryWindow.ProbeAdvice;
import io.patchbay.bridge.delivery.OrderingKey;
import io.patchbay.bridge.queue.Outbox;
import io.patchbay.bridge.support.BufferAccount;
import io.patchbay.bridge.support.TurnQueue;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Searches the outbox beyond a window of failed events for one that the destination accepts. That
 * tells a long run of bad events from a broken mapping without giving up any of them. The event
 * stays queued, and is sent again in its turn. Confined to the dispatcher's task.
 */
final class LookAhead {
    private final Outbox outbox;
    private final OutboundConverter converter;
    private final DeliveryWindow<?> window;
    private final Function<BridgeRecord, CompletionStage<SendResult>> sender;
    private final BooleanSupplier reserveSlot;
    private final Runnable onResult;
    private final BufferAccount memory = new BufferAccount("the probe of an outbound mapping");
    private final TurnQueue.Turn turn;

    /**
     * The position after the last event that was tried or skipped, and the number of such events.
     */
    private long position;

    private long distance;
    private @Nullable Probe probe;

    /** Keeps a probe due, because the wait for a slot can outlast its round. */
    private boolean isAwaitingSlot;

    private record Probe(Outbox.Entry entry, CompletableFuture<SendResult> result) {}

    LookAhead(
            Outbox outbox,
            OutboundConverter converter,
            DeliveryWindow<?> window,
            BooleanSupplier reserveSlot,
            Function<BridgeRecord, CompletionStage<SendResult>> sender,
            Runnable onResult) {
        this.outbox = outbox;
        this.converter = converter;
        this.window = window;
        this.reserveSlot = reserveSlot;
        this.sender = sender;
        this.onResult = onResult;
        this.turn = TurnQueue.PROBES.newTurn(onResult);
    }

    boolean isIdle() {
        return probe == null;
    }

    boolean isAwaitingSlot() {
        return isAwaitingSlot;
    }

    /** Takes one step if the window asks for it, and returns whether it did. */
    boolean poll() throws IOException {
        try {
            return step();
        } finally {
            if (probe == null) {
                releaseMemory();
            }
        }
    }

    /** Does not wait for a turn, because the next round tries again. */
    private boolean tryReserve(long eventBytes) {
        releaseMemory();
        boolean isReserved = memory.tryAdd(PendingEvent.estimateBytes(eventBytes), turn, false);
        turn.stopWaiting();
        return isReserved;
    }

    void releaseMemory() {
        memory.add(-memory.bytes());
    }

    private boolean step() throws IOException {
        Probe sent = probe;
        if (sent == null) {
            if (position != 0 && !window.isFull()) {
                restart();
            }
            boolean isDue = window.isLookingAhead() || (isAwaitingSlot && window.isFull());
            boolean wasAwaitingSlot = isAwaitingSlot;
            isAwaitingSlot = isDue && !reserveSlot.getAsBoolean();
            // The window sends nothing during the wait, so it must be polled again afterwards.
            return !isAwaitingSlot && ((isDue && tryNext()) || wasAwaitingSlot);
        }
        if (!sent.result.isDone()) {
            return false;
        }
        probe = null;
        if (!(sent.result.resultNow() instanceof SendResult.Failure failure)) {
            window.onLookAheadSucceeded(distance);
            restart();
        } else if (failure.kind() == SendResult.Kind.UNAVAILABLE
                || failure.kind() == SendResult.Kind.INTERRUPTED
                || failure.kind() == SendResult.Kind.THROTTLED) {
            window.endLookAhead();
        } else {
            pass(sent.entry);
        }
        return true;
    }

    private boolean tryNext() throws IOException {
        Outbox.Entry entry = outbox.peek(position, this::tryReserve);
        if (entry == null) {
            restart(); // the events may have failed in an outage
            window.endLookAhead();
            return false;
        }
        BridgeRecord record;
        try {
            record = converter.preview(entry.id(), entry.event());
        } catch (ConversionException | StackOverflowError e) {
            record = null;
        } catch (RuntimeException | LinkageError e) {
            window.endLookAhead(); // the event is not at fault, so the next round tries it again
            return false;
        }
        ProbeAdvice advice =
                record == null ? ProbeAdvice.SKIP : window.adviseProbe(OrderingKey.of(record));
        if (record != null && advice == ProbeAdvice.SEND) {
            probe = new Probe(entry, sender.apply(record).toCompletableFuture());
            probe.result.thenRun(onResult);
        } else if (advice == ProbeAdvice.SKIP) {
            pass(entry);
        }
        return advice != ProbeAdvice.WAIT;
    }

    private void pass(Outbox.Entry entry) {
        position = entry.end();
        distance++;
    }

    private void restart() {
        position = 0;
        distance = 0;
    }
}
