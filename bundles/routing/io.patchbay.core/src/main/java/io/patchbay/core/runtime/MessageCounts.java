package io.patchbay.core.runtime;

import io.patchbay.api.metrics.MetricSource;

/**
 * Counts received and sent messages by type. Has a single writer and may be read from any thread.
 */
final class MessageCounts {
    private static final int TYPES = 128;

    private final long[] received = new long[TYPES];
    private final long[] sent = new long[TYPES];

    void received(int type) {
        received[type]++;
    }

    void sent(int type) {
        sent[type]++;
    }

    void add(MessageCounts others) {
        for (int type = 0; type < TYPES; type++) {
            received[type] += others.received[type];
            sent[type] += others.sent[type];
        }
    }

    void collect(MetricSource.Sink sink) {
        for (int type = 0; type < TYPES; type++) {
            if (received[type] > 0) {
                sink.counter(
                        "patchbay_messages_received_total",
                        "WAMP messages received",
                        received[type],
                        "type",
                        RouterCounters.messageName(type));
            }
            if (sent[type] > 0) {
                sink.counter(
                        "patchbay_messages_sent_total",
                        "WAMP messages sent",
                        sent[type],
                        "type",
                        RouterCounters.messageName(type));
            }
        }
    }
}
