package io.patchbay.itests.client;

/**
 * Starts the background tasks of tests on platform threads.
 *
 * <p>Virtual threads are not preempted, and all test classes share their few carrier threads. While
 * one test floods a router, the virtual threads of another can wait longer than a socket timeout.
 */
public final class Background {
    private Background() {}

    /** Runs the task on a new daemon thread. */
    public static Thread start(Runnable task) {
        return Thread.ofPlatform().daemon().start(task);
    }
}
