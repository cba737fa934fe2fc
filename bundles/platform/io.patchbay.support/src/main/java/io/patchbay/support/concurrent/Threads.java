package io.patchbay.support.concurrent;

import java.security.PrivilegedAction;
import java.util.concurrent.ThreadFactory;

/**
 * Creates the platform threads of the router's bundles, as daemon threads.
 *
 * <p>A new thread inherits its creator's context class loader and, before Java 24, the protection
 * domains on its creator's stack. Pools start threads on demand, so the creator may be running a
 * plug-in, whose classes could then not be unloaded. These threads inherit neither.
 */
public final class Threads {
    private Threads() {}

    /** Returns a thread that has not been started. */
    public static Thread create(String name, Runnable task) {
        return factory(name).newThread(task);
    }

    /** Starts and returns a thread. */
    public static Thread start(String name, Runnable task) {
        Thread thread = create(name, task);
        thread.start();
        return thread;
    }

    /** Returns a factory whose threads all have the given name. */
    public static ThreadFactory factory(String name) {
        return detached(
                Thread.ofPlatform().name(name).inheritInheritableThreadLocals(false).factory());
    }

    /** Adapts the factory of a library that needs its own thread class. */
    @SuppressWarnings("removal") // called only on versions that need it
    public static ThreadFactory detached(ThreadFactory factory) {
        return task -> {
            PrivilegedAction<Thread> create = () -> factory.newThread(task);
            Thread thread =
                    Runtime.version().feature() < 24
                            ? java.security.AccessController.doPrivileged(create)
                            : create.run();
            thread.setDaemon(true);
            thread.setContextClassLoader(ClassLoader.getSystemClassLoader());
            return thread;
        };
    }
}
