package io.patchbay.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.Store;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

class DurableStoreTest extends StoreContract {
    @Override
    protected Store open(Path directory) throws Exception {
        return DurableStore.open(settings(directory));
    }

    @Override
    protected void close(Store store) {
        ((DurableStore) store).close();
    }

    /** Simulates a listener whose bundle was replaced. */
    @Test
    void staysWritableWhenListenerThrowsLinkageError(@TempDir Path base) throws Exception {
        try (var store = DurableStore.open(settings(base.resolve("store")))) {
            store.listen(
                    changes -> {
                        throw new NoClassDefFoundError("on purpose");
                    });

            for (String key : List.of("a", "b")) {
                store.commit(List.of(Change.put("m", key, new byte[1])))
                        .toCompletableFuture()
                        .join();
            }

            assertThat(store.map("m").size()).isEqualTo(2);
        }
    }

    static StoreSettings settings(Path directory) {
        return new StoreSettings(
                directory, 4 << 20, 64 << 20, directory.resolve("backup"), Optional.empty());
    }
}
