package io.patchbay.eventlog;

import io.patchbay.spi.history.EventReader;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;

/** A read that has not been answered. Confined to the thread of the logs. */
final class PendingRead {
    final ReadRequest request;
    final EventReader reader;
    final CompletableFuture<EventPage> result;

    /** The position so far, or {@code null} until the log has resolved {@link #start}. */
    @Nullable Position position;

    /** The position that was requested, as text; {@code null} if the subscription is unknown. */
    final @Nullable String start;

    /** Completes with the position of {@link #start}, once the log has found no gap there. */
    final CompletableFuture<Position> validatedStart = new CompletableFuture<>();

    /** Whether to respond without events once the reader has caught up. */
    boolean hasWaited;

    /** Whether to respond even if the reader has not caught up. */
    boolean isOverdue;

    /**
     * @throws WampException if the position is invalid
     */
    PendingRead(ReadRequest request, @Nullable String start, EventReader reader) {
        this.request = request;
        this.start = start;
        this.reader = reader;
        this.result = new CompletableFuture<>();
        if (start != null
                && !start.equals(ReadRequest.EARLIEST)
                && !start.equals(ReadRequest.LATEST)) {
            position = Position.parse(start);
        }
        // A client without a position gets one at once.
        hasWaited = position == null || request.timeout().isZero();
    }
}
