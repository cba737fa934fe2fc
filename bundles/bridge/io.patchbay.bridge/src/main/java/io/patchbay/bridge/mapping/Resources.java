package io.patchbay.bridge.mapping;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Closes resources like a try-with-resources statement that spans several steps. Not thread-safe.
 */
public final class Resources {
    private final Deque<AutoCloseable> open = new ArrayDeque<>();

    /** Adds a resource and returns it. */
    public <T extends AutoCloseable> T add(T resource) {
        open.push(resource);
        return resource;
    }

    /** Adds an action, which runs before the earlier resources are closed. */
    public void onClose(AutoCloseable action) {
        open.push(action);
    }

    /**
     * Closes all resources in reverse order, and returns the first failure, which may be the given
     * one.
     */
    @Nullable Throwable closeAll(@Nullable Throwable failure) {
        Throwable first = failure;
        while (!open.isEmpty()) {
            try {
                open.pop().close();
            } catch (Exception | Error e) {
                if (first == null) {
                    first = e;
                } else if (!first.equals(e)) {
                    first.addSuppressed(e);
                }
            }
        }
        return first;
    }
}
