package io.patchbay.support.spec;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.spi.store.Store;
import io.patchbay.support.reload.FileOwnership;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Stores the specifications that a component's {@code .cfg} file declares, by the rule of {@link
 * FileOwnership}. Thread-safe; blocks on the store.
 */
public final class SpecConfiguration implements AutoCloseable {

    private final Store store;
    private final SpecRepository<?> repository;
    private final String file;
    private final FileOwnership ownership;
    private final ListenerRegistration storeRegistration;

    /**
     * Starts to watch the store. The caller must close the result.
     *
     * @param file the name of the file
     */
    public SpecConfiguration(Store store, SpecRepository<?> repository, String file) {
        this.store = store;
        this.repository = repository;
        this.file = file;
        var owner = new FileOwnership(store, repository.map());
        this.ownership = owner;
        this.storeRegistration =
                repository.listen(store, () -> Thread.startVirtualThread(owner::poll));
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
        }
    }

    @Override
    public void close() {
        storeRegistration.close();
        ownership.close();
    }
}
