package io.patchbay.core.broker;

import io.patchbay.support.memory.SizeEstimator;
import io.patchbay.wamp.Dict;
import io.patchbay.wamp.Message.Publish;
import io.patchbay.wamp.format.DecodeBudget;

/** Estimates the size in bytes of a retained event, with an encoded or a decoded payload. */
final class EventSizeEstimator {
    static final long EVENT_OVERHEAD_BYTES = 256;
    private static final int INDEX_BYTES = 256;

    private EventSizeEstimator() {}

    static long of(Publish message) {

        return EVENT_OVERHEAD_BYTES
                + message.topic().toString().length()
                + SizeEstimator.encodedSizeOf(message.options().asMap())
                + SizeEstimator.encodedSize(message.payload());
    }

    /**
     * Returns the heap size of a stored event, whose details and filter are decoded.
     *
     * @param bytes the result of {@link #of}
     */
    static long heapSize(long bytes, Dict details, SubscriberFilter filter) {
        return bytes
                + INDEX_BYTES
                + (details.isEmpty() ? 0 : DecodeBudget.sizeOf(details.asMap()))
                + (filter.lists().isEmpty() ? 0 : DecodeBudget.sizeOf(filter.options()));
    }
}
