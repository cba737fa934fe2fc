package io.patchbay.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.spi.store.Change;
import io.patchbay.spi.store.Store;
import io.patchbay.support.disk.DataOwner;
import io.patchbay.support.disk.Disk;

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

    @Test
    void refusesBackupUntilDiskHasRoom(@TempDir Path base) throws Exception {
        var other = new DataOwner(DataOwner.Kind.QUEUE, "other", "filler");
        try (var store = DurableStore.open(settings(base.resolve("store")));
                Disk disk = Disk.open(base)) {
            // The credit allows a reservation beyond the size of any disk.
            Disk.Lease credit = disk.tryReserve(other, -(1L << 56), Disk.Purpose.DRAIN);
            Disk.Lease full = disk.tryReserve(other, 1L << 55, Disk.Purpose.DRAIN);
            credit.close();
            try (full) {
                assertThatThrownBy(
                                () ->
                                        store.backup(base.resolve("backup"))
                                                .toCompletableFuture()
                                                .join())
                        .hasMessageContaining("no space");
            }
            assertThat(base.resolve("backup")).doesNotExist();
            store.backup(base.resolve("backup")).toCompletableFuture().join();
        }
    }
}
