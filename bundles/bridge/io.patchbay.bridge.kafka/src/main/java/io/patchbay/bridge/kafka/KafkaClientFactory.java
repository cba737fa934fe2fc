package io.patchbay.bridge.kafka;

import java.util.function.Supplier;

/**
 * Creates Kafka clients with the {@link ClientClassLoader} as the thread context class loader,
 * which Kafka uses to load its classes.
 */
final class KafkaClientFactory {
    private KafkaClientFactory() {}

    /** Creates or calls a client. The threads that it starts inherit the limit. */
    static <T> T create(ResponseLimit limit, Supplier<T> factory) {
        ResponseLimit.CURRENT.set(limit);
        try {
            return create(factory);
        } finally {
            ResponseLimit.CURRENT.remove();
        }
    }

    /** Runs code that loads configured classes without creating a client. */
    static void run(Runnable task) {
        create(
                () -> {
                    task.run();
                    return true;
                });
    }

    static <T> T create(Supplier<T> factory) {
        Thread thread = Thread.currentThread();
        ClassLoader previousLoader = thread.getContextClassLoader();
        thread.setContextClassLoader(ClientClassLoader.SHARED);
        try {
            return factory.get();
        } finally {
            thread.setContextClassLoader(previousLoader);
        }
    }
}
