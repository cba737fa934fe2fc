package io.patchbay.core.broker;

import io.patchbay.core.runtime.SizeEstimator;
import io.patchbay.wamp.Message.Publish;
import io.patchbay.wamp.Payload;

/**
 * Estimates the size in bytes of a retained or history event, with an encoded or a decoded payload.
 */
final class EventSizeEstimator {
    private static final int EVENT_OVERHEAD_BYTES = 256;

    private EventSizeEstimator() {}

    static long of(Publish message) {
        Payload payload = message.payload();
        long payloadBytes =
                payload.format() == null
                        ? SizeEstimator.of(payload.args()) + SizeEstimator.of(payload.kwargs())
                        : payload.length();
        return EVENT_OVERHEAD_BYTES
                + message.topic().toString().length()
                + SizeEstimator.of(message.options().asMap())
                + payloadBytes;
    }
}
