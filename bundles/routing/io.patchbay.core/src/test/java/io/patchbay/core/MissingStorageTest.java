package io.patchbay.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.spi.store.Change;
import io.patchbay.testsupport.MemoryStore;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

class MissingStorageTest {
    private final MissingStorage missing = new MissingStorage();

    private void assertNothingReportedYet(List<String> mappings, List<String> rules) {
        for (int i = 0; i < MissingStorage.TOLERATED_CHECKS; i++) {
            assertThat(missing.check(mappings, rules)).isEmpty();
        }
    }

    @Test
    void namesWhatIsNotStoredUntilBundleReturns() {
        var store = new MemoryStore();
        store.commit(List.of(Change.put("bridge.mappings", "orders", new byte[1])));
        List<String> mappings = MissingStorage.mappingsIn(store);
        List<String> rules = List.of("chat in realm shop");
        assertNothingReportedYet(mappings, rules);

        Map<String, String> problems = missing.check(mappings, rules);

        assertThat(problems.get("io.patchbay.bridge")).contains("orders");
        assertThat(problems.get("io.patchbay.eventlog")).contains("chat in realm shop");
        assertThat(missing.check(mappings, List.of())).containsOnlyKeys("io.patchbay.bridge");
    }

    @Test
    void toleratesRepeatedUpdates() {
        assertNothingReportedYet(List.of("orders"), List.of());
        assertNothingReportedYet(List.of(), List.of("chat in realm shop"));
        assertNothingReportedYet(List.of("orders"), List.of());
    }
}
