package io.patchbay.cluster.swim;

import io.patchbay.spi.cluster.UnknownData;
import io.scalecube.cluster.transport.api.Message;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Decodes inbound SWIM messages and delivers them one at a time. It holds those that arrive while
 * ScaleCube is starting. Thread-safe.
 */
final class SwimInbox {
    private static final int MAX_EARLY_MESSAGES = 1_000;

    private final Executor executor;
    private final Consumer<UnknownData> onSkipped;

    // Confined to the executor.
    private final List<Message> early = new ArrayList<>();
    private @Nullable Consumer<Message> consumer;

    /**
     * @param executor must be serial
     */
    SwimInbox(Executor executor, Consumer<UnknownData> onSkipped) {
        this.executor = executor;
        this.onSkipped = onSkipped;
    }

    void receive(byte[] data, int offset, int length) throws IOException {
        SwimCodec.decode(data, offset, length, onSkipped).ifPresent(this::deliver);
    }

    private void deliver(Message message) {
        executor.execute(
                () -> {
                    if (consumer != null) {
                        consumer.accept(message);
                    } else if (early.size() < MAX_EARLY_MESSAGES) {
                        early.add(message);
                    }
                });
    }

    /** Starts the delivery. */
    void open(Consumer<Message> target) {
        executor.execute(
                () -> {
                    consumer = target;
                    early.forEach(target);
                    early.clear();
                });
    }
}
