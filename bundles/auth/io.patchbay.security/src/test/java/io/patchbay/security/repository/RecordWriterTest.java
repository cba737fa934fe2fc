package io.patchbay.security.repository;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.security.merge.RecordEnvelope;
import io.patchbay.security.record.RecordId;
import io.patchbay.spi.store.Store;
import io.patchbay.spi.store.WriteOrigin;
import io.patchbay.testsupport.MemoryStore;
import io.patchbay.wamp.Uri;

import org.junit.jupiter.api.Test;

import java.lang.reflect.Proxy;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

class RecordWriterTest {
    private record EmptyRecords(String historyId) implements StoredRecords {
        @Override
        public Optional<byte[]> read(RecordId id) {
            return Optional.empty();
        }

        @Override
        public void scan(String map, String prefix, BiConsumer<RecordId, byte[]> visitor) {}

        @Override
        public Set<RecordId> corruptIds(String map) {
            return Set.of();
        }
    }

    private static long createRealm(String restoreId, WriteOrigin origin) {
        var transaction =
                new RecordTransaction(
                        new EmptyRecords(restoreId), origin, InstantSource.system(), new Random(1));
        transaction.put(RecordId.realm(Uri.of("shop")), Map.of("uri", "shop"));
        return RecordEnvelope.decode(transaction.writes().getFirst().value())
                .lineage()
                .generation();
    }

    @Test
    void onlyItsFileBringsBackRealmThatRestoreHasRemoved() {
        assertThat(createRealm("restored", WriteOrigin.USER))
                .isNotEqualTo(createRealm("", WriteOrigin.USER));
        assertThat(createRealm("restored", WriteOrigin.FILE))
                .isEqualTo(createRealm("", WriteOrigin.FILE));
    }

    private static String historyOfCluster(String id) {
        Map<String, Object> results = Map.of("clusterId", id, "lastRestoreId", Optional.of(""));
        var store =
                (Store)
                        Proxy.newProxyInstance(
                                Store.class.getClassLoader(),
                                new Class<?>[] {Store.class},
                                (self, method, arguments) -> results.get(method.getName()));
        return StoredRecords.of(store).historyId();
    }

    @Test
    void realmOfNewStoreDiffersFromItsNamesake() {
        assertThat(createRealm(historyOfCluster("new"), WriteOrigin.USER))
                .isNotEqualTo(createRealm(historyOfCluster("old"), WriteOrigin.USER))
                .isNotEqualTo(createRealm(historyOfCluster("old"), WriteOrigin.FILE));
    }

    @Test
    void onlyItsOwnMarkerProvesDeletionOfRealm() {
        var store = new MemoryStore();
        var repository = new SecurityRepository(store);
        Uri shop = Uri.of("shop");
        assertThat(repository.isDeleted(shop, 0)).isEmpty();

        commit(store, it -> it.put(RecordId.realm(shop), Map.of("uri", "shop")));
        long generation = repository.generation(shop);
        assertThat(repository.isDeleted(shop, generation)).contains(false);

        commit(store, it -> it.remove(RecordId.realm(shop)));
        assertThat(repository.isDeleted(shop, generation)).contains(true);
        assertThat(repository.isDeleted(shop, generation - 1)).isEmpty();
    }

    private static void commit(Store store, Consumer<RecordTransaction> edit) {
        var transaction =
                new RecordTransaction(
                        StoredRecords.of(store),
                        WriteOrigin.USER,
                        InstantSource.system(),
                        new Random(1));
        edit.accept(transaction);
        store.commit(transaction.writes());
    }
}
