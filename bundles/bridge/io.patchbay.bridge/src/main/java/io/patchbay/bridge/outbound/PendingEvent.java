package io.patchbay.bridge.outbound;

import io.patchbay.api.bridge.BridgeRecord;
import io.patchbay.api.bridge.SendResult;
import io.patchbay.bridge.delivery.OrderingKey;
import io.patchbay.bridge.queue.Outbox;
import io.patchbay.bridge.support.BufferAccount;
import io.patchbay.spi.trace.Span;
import io.patchbay.wamp.Dict;

import org.jspecify.annotations.Nullable;

/** An event that has been read from the outbox and has no result yet. Not thread-safe. */
final class PendingEvent {
    private static final int SPAN_BYTES = 1024;
    private static final int OVERHEAD_BYTES = 1024;

    /** The key of the events that have no record, and hence no key of their own. */
    private static final OrderingKey UNCONVERTED = new OrderingKey("\0", null);

    final Outbox.Entry entry;

    /** The record, or {@code null} if the event could not be converted. */
    final @Nullable BridgeRecord record;

    final SendResult.@Nullable Failure conversionFailure;
    final long memoryBytes;
    private final @Nullable Span span;
    boolean isDelivered;

    PendingEvent(Outbox.Entry entry, BridgeRecord converted) {
        Dict details = entry.event().details();
        this.conversionFailure = null;
        this.entry = entry;
        this.span = RecordTracing.start(converted, details);
        this.record =
                RecordTracing.withContext(converted, span == null ? details : span.inject(details));
        this.memoryBytes =
                entry.event().memoryBytes()
                        + BufferAccount.sizeOf(record)
                        + (span == null ? 0 : SPAN_BYTES);
    }

    /** Creates an event that could not be converted. */
    PendingEvent(Outbox.Entry entry, SendResult.Failure conversionFailure) {
        this.conversionFailure = conversionFailure;
        this.entry = entry;
        this.span = null;
        this.record = null;
        this.memoryBytes = estimateBytes(entry.event().memoryBytes());
    }

    /** Estimates {@link #memoryBytes} from the stored size of an event. */
    static long estimateBytes(long eventBytes) {
        return 2 * eventBytes + OVERHEAD_BYTES;
    }

    OrderingKey key() {
        return record == null ? UNCONVERTED : OrderingKey.of(record);
    }

    /** Ends the span, which covers all attempts. */
    void endSpan() {
        if (span != null) {
            span.end(isDelivered ? null : "not_delivered");
        }
    }
}
