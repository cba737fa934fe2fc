package io.patchbay.bridge.outbound;

import io.patchbay.api.bridge.BridgeRecord;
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
    private static final int CONVERSION_ERROR_BYTES = 1024;

    /** The key of the events that have no record, and hence no key of their own. */
    private static final OrderingKey UNCONVERTED = new OrderingKey("\0", null);

    final Outbox.Entry entry;

    /** The record, or {@code null} if there is a conversion error. */
    final @Nullable BridgeRecord record;

    final String conversionError;
    final long memoryBytes;

    /** The total size of the events that the dispatcher had finished when it read this one. */
    final long finishedBytesAtRead;

    private final @Nullable Span span;
    boolean isDelivered;

    PendingEvent(Outbox.Entry entry, BridgeRecord converted, long finishedBytesAtRead) {
        Dict details = entry.event().details();
        this.entry = entry;
        this.span = RecordTracing.start(converted, details);
        this.record =
                RecordTracing.withContext(converted, span == null ? details : span.inject(details));
        this.conversionError = "";
        this.memoryBytes =
                entry.event().memoryBytes()
                        + BufferAccount.sizeOf(record)
                        + (span == null ? 0 : SPAN_BYTES);
        this.finishedBytesAtRead = finishedBytesAtRead;
    }

    /** Creates an event that cannot be converted. The mapping's expressions may be at fault. */
    PendingEvent(Outbox.Entry entry, String conversionError, long finishedBytesAtRead) {
        this.entry = entry;
        this.span = null;
        this.record = null;
        this.conversionError = conversionError;
        this.memoryBytes = entry.event().memoryBytes() + CONVERSION_ERROR_BYTES;
        this.finishedBytesAtRead = finishedBytesAtRead;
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
