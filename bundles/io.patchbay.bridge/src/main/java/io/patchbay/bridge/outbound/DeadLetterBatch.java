package io.patchbay.bridge.outbound;

import io.patchbay.bridge.queue.DeadLetter;
import io.patchbay.bridge.queue.DeadLetterQueue;
import io.patchbay.bridge.queue.Outbox;
import io.patchbay.bridge.queue.QueuedEventCodec;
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

    DeadLetterBatch(Outbox outbox, DeadLetterQueue deadLetters, QueuedEventCodec codec) {
        this.outbox = outbox;
        this.deadLetters = deadLetters;
        this.codec = codec;
    }

    void add(Outbox.Entry entry, String cause) {
        ByteSink event = codec.write(entry.event());
        entries.add(entry);
        pending.add(DeadLetter.of(cause, Arrays.copyOf(event.array(), event.length())));
    }

    /** Persists the dead letters and only then acknowledges their outbox entries. */
    void commit() throws IOException {
        if (!entries.isEmpty()) {
            deadLetters.add(pending);
            entries.forEach(outbox::acknowledge);
            entries.clear();
            pending.clear();
        }
    }
}
