package io.patchbay.itests.chaos;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Collects the invariant violations that clients observe. Thread-safe. */
final class Violations {
    private static final int MAX_ENTRIES = 100;

    private final Queue<String> messages = new ConcurrentLinkedQueue<>();

    void check(boolean condition, String format, Object... args) {
        if (!condition && messages.size() < MAX_ENTRIES) {
            messages.add(format.formatted(args));
        }
    }

    List<String> all() {
        return List.copyOf(messages);
    }
}
