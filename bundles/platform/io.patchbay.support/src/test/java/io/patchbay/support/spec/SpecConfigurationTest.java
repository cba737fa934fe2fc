package io.patchbay.support.spec;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.testsupport.MemoryStore;
import io.patchbay.testsupport.Timeouts;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

class SpecConfigurationTest {
    private final MemoryStore store = new MemoryStore();
    private final SpecRepository<Map<String, Object>> items = newRepository();
    @TempDir Path directory;

    private static SpecRepository<Map<String, Object>> newRepository() {
        return new SpecRepository<>("item", "items", (json, unknownKeys) -> json.asMap());
    }

    private SpecConfiguration configure(SpecRepository<?> repository) {
        return new SpecConfiguration(
                store, repository, "items.cfg", "item.", keys -> DottedKeys.toTree(keys, ""));
    }

    /** Applies a file with a literal secret and a variable. */
    private void declare(SpecConfiguration configuration, String password, String host)
            throws IOException {
        String text = "item.x.password = " + password + "\nitem.x.host = $[env:HOST;default=d]";
        Path file = Files.writeString(directory.resolve("items.cfg"), text);
        configuration.update(
                Map.of("x.password", password, "x.host", host),
                Map.of("patchbay.config.file", file.toFile().toURI().toString()));
    }

    private String stored() {
        return new String(store.map("items").get("x").orElseThrow(), UTF_8);
    }

    @Test
    void keepsSecretsAndValuesOfVariablesOnTheirNode() throws IOException {
        SpecRepository<Map<String, Object>> other = newRepository();
        try (var first = configure(items);
                var second = configure(other)) {
            declare(first, "hunter2", "north");
            int commits = store.commits();
            declare(second, "swordfish", "south");
            items.refresh(store);
            other.refresh(store);

            assertThat(store.commits()).isEqualTo(commits);
            assertThat(stored()).contains("$[env:HOST]").doesNotContain("hunter2", "north");
            assertThat(items.require("x")).containsValues("hunter2", "north");
            assertThat(other.require("x")).containsValues("swordfish", "south");
        }
    }

    @Test
    void keepsThemOutOfChangesThroughTheManagementApi() throws IOException {
        try (var configuration = configure(items)) {
            declare(configuration, "hunter2", "north");
            items.refresh(store);
            var stopped = new HashMap<>(items.require("x"));
            stopped.put("enabled", false);

            items.put(store, "x", stopped);
            declare(configuration, "rotated", "north");
            items.refresh(store);

            assertThat(stored()).doesNotContain("hunter2", "rotated", "north");
            assertThat(items.require("x")).containsValues("rotated", "north", false);
        }
    }

    @Test
    void keepsSecretWhileTheFileIsGoneAndQuarantinesOnNodeWithoutIt() throws IOException {
        SpecRepository<Map<String, Object>> other = newRepository();
        try (var configuration = configure(items);
                Quarantine quarantine = other.quarantine()) {
            declare(configuration, "hunter2", "north");
            configuration.update(Map.of(), Map.of());
            items.refresh(store);
            other.refresh(store);

            assertThat(items.require("x")).containsValue("hunter2");
            assertThat(other.all()).isEmpty();
            assertThat(quarantine.names()).containsExactly("x");
        }
    }

    @Test
    void retriesEditThatTheStoreRejected() throws InterruptedException {
        var stored = new CountDownLatch(1);
        items.listen(store, stored::countDown);

        try (var configuration = configure(items)) {
            store.setDiskFull(true);
            configuration.update(Map.of("x.value", "1"), Map.of());
            store.setDiskFull(false);

            assertThat(stored.await(Timeouts.WAIT_MILLIS, TimeUnit.MILLISECONDS)).isTrue();
        }
        items.refresh(store);
        assertThat(items.all()).containsOnlyKeys("x");
    }
}
