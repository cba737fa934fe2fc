package io.patchbay.testsupport;

import io.patchbay.api.listener.ListenerRegistration;
import io.patchbay.spi.store.BackupSummary;
import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.RecordMap;
import io.patchbay.spi.store.Store;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The non-persistent stores of several nodes. Changes to replicated maps are visible on all nodes
 * at once, and each node has its own {@code local.} maps. Listeners and backups cover only the
 * replicated maps. Thread-safe.
 */
public final class MemoryCluster {
    private final MemoryStore shared = new MemoryStore();

    /** Adds a node and returns its store. */
    public Store addNode(String name) {
        return new NodeStore(name);
    }

    private final class NodeStore implements Store {
        private final MemoryStore local = new MemoryStore();
        private final String node;

        NodeStore(String node) {
            this.node = node;
        }

        private MemoryStore storeOf(String map) {
            return map.startsWith("local.") ? local : shared;
        }

        @Override
        public RecordMap map(String name) {
            return storeOf(name).map(name);
        }

        @Override
        public CompletionStage<Void> commit(List<Change> changes) {
            return commitTo(local, changes).thenCompose(done -> commitTo(shared, changes));
        }

        private CompletionStage<Void> commitTo(MemoryStore store, List<Change> changes) {
            return store.commit(
                    changes.stream().filter(each -> storeOf(each.map()) == store).toList());
        }

        @Override
        public String nodeName() {
            return node;
        }

        @Override
        public ListenerRegistration listen(ChangeListener listener) {
            return shared.listen(listener);
        }

        @Override
        public String incarnation() {
            return shared.incarnation();
        }

        @Override
        public CompletionStage<BackupSummary> backup(Path file) {
            return shared.backup(file);
        }

        @Override
        public CompletionStage<BackupSummary> restore(Path file) {
            return shared.restore(file);
        }
    }
}
