package io.patchbay.support.spec;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.testsupport.MemoryStore;

import org.junit.jupiter.api.Test;

import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

class SpecConfigurationTest {

    @Test
    void retriesEditThatTheStoreRejected() throws InterruptedException {
        var store = new MemoryStore();
        var items = new SpecRepository<>("item", "items", (json, unknownKeys) -> json.asMap());
        var stored = new CountDownLatch(1);
        items.listen(store, stored::countDown);

        try (var configuration = new SpecConfiguration(store, items, "items.cfg")) {
            store.setDiskFull(true);
            configuration.update(Map.of("x", Map.of("value", "1")), Map.of());
            store.setDiskFull(false);

            assertThat(stored.await(1, TimeUnit.MINUTES)).isTrue();
        }
        items.refresh(store);
        assertThat(items.all()).containsOnlyKeys("x");
    }
}
