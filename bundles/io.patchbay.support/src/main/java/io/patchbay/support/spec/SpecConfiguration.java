package io.patchbay.support.spec;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.spi.store.Store;
import io.patchbay.support.reload.FileOwnership;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/**
 * Stores the specifications that a component's {@code .cfg} file declares, by the rule of {@link
 * FileOwnership}. Thread-safe; blocks on the store.
 */
public final class SpecConfiguration implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SpecConfiguration.class);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

    private final AtomicBoolean isRetryScheduled = new AtomicBoolean();
    private final Store store;
    private final SpecRepository<?> repository;
    private final String file;
    private final FileOwnership ownership;
    private final ListenerRegistration storeRegistration;
    private boolean hasDeclarations;

    /**
     * Starts to watch the store. The caller must close the result.
     *
     * @param file the name of the file
     */
    public SpecConfiguration(Store store, SpecRepository<?> repository, String file) {
        this.store = store;
        this.repository = repository;
        this.file = file;
        this.ownership = new FileOwnership(store, repository.map());
        this.storeRegistration =
                repository.listen(store, () -> Thread.startVirtualThread(this::poll));
    }

    private void poll() {
        ownership.poll();
        retryIfFailed();
    }

    /** The store does not announce that it accepts commits again. */
    private void retryIfFailed() {
        if (ownership.isRetryDue() && isRetryScheduled.compareAndSet(false, true)) {
            Thread.startVirtualThread(
                    () -> {
                        LockSupport.parkNanos(RETRY_INTERVAL.toNanos());
                        isRetryScheduled.set(false);
                        poll();
                    });
        }
    }

    /** Returns whether a component's properties lack a file, as opposed to having an empty one. */
    public static boolean isFileMissing(Map<String, Object> properties) {
        return !properties.containsKey("service.pid");
    }

    /**
     * Applies a version of the file.
     *
     * @param documents its specifications by name
     * @param properties the component's properties, from which they were read
     * @throws ConfigException if any specification is invalid, in which case nothing changes
     */
    public synchronized void update(Map<String, Object> documents, Map<String, Object> properties) {
        ownership.withdraw();
        repository.parseAll(file, documents);
        if (!documents.isEmpty() || !isFileMissing(properties)) {
            var declarations = new HashMap<String, Object>();
            documents.forEach((name, json) -> declarations.put(repository.key(name), json));
            ownership.submit(file, new DeclaredSpecs(store, List.of(repository), declarations));
            retryIfFailed();
        } else if (hasDeclarations) {
            LOG.warn(
                    "{} no longer exists; what it declared stays in force until it is removed"
                            + " through the management API",
                    file);
        }
        hasDeclarations = !documents.isEmpty();
    }

    @Override
    public void close() {
        storeRegistration.close();
        ownership.close();
    }
}
