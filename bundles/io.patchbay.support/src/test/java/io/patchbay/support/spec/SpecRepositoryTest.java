package io.patchbay.support.spec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.session.WampException;

import org.junit.jupiter.api.Test;

import java.util.Map;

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

    private void configure(Map<String, Object> properties) {
        specs.configure("a.cfg", () -> DottedKeys.toTree(properties, "service."));
    }

    @Test
    void appliesConfigurationCompletelyOrNotAtAll() {
        Map<String, Object> invalid =
                Map.of("service.a.url", "1", "service.b.url", "2", "service.b.tsl", "on");
        configure(invalid);
        assertThat(specs.all()).isEmpty();
        assertThat(specs.unmetCondition().orElseThrow()).contains("a.cfg, service b: /tsl");

        configure(Map.of("service.a.url", "3"));
        configure(invalid);
        assertThat(specs.all()).isEqualTo(Map.of("a", "3"));
        assertThat(specs.unmetCondition()).isEmpty();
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
