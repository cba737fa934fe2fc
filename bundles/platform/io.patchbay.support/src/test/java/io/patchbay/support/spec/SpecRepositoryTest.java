package io.patchbay.support.spec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.session.WampException;
import io.patchbay.testsupport.MemoryStore;

import org.junit.jupiter.api.Test;

import java.util.Map;
import java.util.Optional;

class SpecRepositoryTest {
    private final SpecRepository<String> specs =
            new SpecRepository<>(
                    "service",
                    "services",
                    (source, unknownKeys) -> {
                        String url = source.getString("url");
                        unknownKeys.check(source);
                        return url;
                    });

    @Test
    void appliesConfigurationCompletelyOrNotAtAllAndKeepsItWithoutFile() {
        var store = new MemoryStore();
        Map<String, Object> file = Map.of("service.pid", "a");
        Map<String, String> invalid = Map.of("a.url", "1", "b.url", "2", "b.tsl", "on");
        try (var configuration =
                new SpecConfiguration(
                        store, specs, "a.cfg", "", keys -> DottedKeys.toTree(keys, ""))) {
            configuration.update(Map.of("a.url", "3"), file);
            assertThatThrownBy(() -> configuration.update(invalid, file))
                    .hasMessageContaining("a.cfg: b.tsl is an unknown key");
            configuration.update(Map.of(), Map.of());
            specs.refresh(store);
            assertThat(specs.all()).isEqualTo(Map.of("a", "3"));

            configuration.update(Map.of(), file);
            assertThat(store.map("services").size()).isZero();
        }
    }

    record Tls(Optional<String> ca, Optional<String> name) {}

    record Service(String url, Optional<String> comment, Tls tls) {}

    @Test
    void keepsKeysOfNewerReleaseWhenReplacingSpecification() {
        var store = new MemoryStore();
        var services =
                new SpecRepository<>(
                        "service", "services", new RecordBinder<>(Service.class)::bind);
        Map<String, Object> tls = Map.of("ca", "a", "name", "x", "newer", "2");
        services.put(store, "a", Map.of("url", "old", "comment", "x", "newer", "1", "tls", tls));
        services.refresh(store);

        services.put(store, "a", Map.of("url", "new", "tls", Map.of("ca", "b")));
        services.refresh(store);

        assertThat(services.documents().get("a"))
                .isEqualTo(
                        Map.of("url", "new", "newer", "1", "tls", Map.of("ca", "b", "newer", "2")));
    }

    @Test
    void acceptsUnknownKeysOnlyInStoredSpecifications() {
        Map<String, Object> json = Map.of("url", "1", "comment", "old");
        specs.load(Map.of("a", json, "invalid", Map.of()));

        assertThat(specs.all()).isEqualTo(Map.of("a", "1"));
        assertThatThrownBy(() -> specs.parse(json, "data", ignored -> {}))
                .isInstanceOf(WampException.class);
    }
}
