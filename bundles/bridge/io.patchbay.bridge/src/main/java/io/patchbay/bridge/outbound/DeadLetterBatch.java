package io.patchbay.bridge.outbound;

import io.patchbay.bridge.queue.DeadLetter;
import io.patchbay.bridge.queue.DeadLetterQueue;
import io.patchbay.bridge.queue.Outbox;
import io.patchbay.bridge.queue.QueuedEventCodec;
import io.patchbay.bridge.support.MappingStats;
import io.patchbay.wamp.format.ByteSink;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** A batch of failed entries to move from the outbox to the dead-letter queue. Not thread-safe. */
final class DeadLetterBatch {
    private final Outbox outbox;
    private final DeadLetterQueue deadLetters;
    private final QueuedEventCodec codec;
    private final List<Outbox.Entry> entries = new ArrayList<>();
    private final List<DeadLetter> pending = new ArrayList<>();
    private long bytes;

    DeadLetterBatch(Outbox outbox, DeadLetterQueue deadLetters, QueuedEventCodec codec) {
        this.outbox = outbox;
        this.deadLetters = deadLetters;
        this.codec = codec;
    }

    void add(Outbox.Entry entry, String cause) {
        ByteSink event = codec.write(entry.event());
        entries.add(entry);
        bytes += entry.event().memoryBytes() + event.length();
        pending.add(DeadLetter.of(cause, Arrays.copyOf(event.array(), event.length())));
        codec.trim();
    }

    int storedCount() {
        return deadLetters.size();
    }

    /** Returns the size of the uncommitted dead letters. */
    long bytes() {
        return bytes;
    }

    /** Persists the dead letters and only then acknowledges and counts their outbox entries. */
    void commit(MappingStats stats) throws IOException {
        if (!entries.isEmpty()) {
            deadLetters.addFromQueue(pending);
            for (Outbox.Entry entry : entries) {
                stats.failed.add(outbox.acknowledge(entry) ? 1 : 0);
            }
            bytes = 0;
            entries.clear();
            pending.clear();
        }
    }
}
