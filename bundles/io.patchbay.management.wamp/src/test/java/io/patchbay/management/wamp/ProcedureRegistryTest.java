package io.patchbay.management.wamp;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.ManagementProcedures;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

class ProcedureRegistryTest {
    private final ProcedureRegistry registry = new ProcedureRegistry();

    private static ManagementProcedure procedure(String name, String argument) {
        return ManagementProcedure.inRealm(name, call -> new CompletableFuture<>(), argument);
    }

    @Test
    void addsAndRemovesProceduresWithProvider() {
        ManagementProcedures provider = () -> List.of(procedure("weather.get", "place"));

        registry.add(provider, Map.of());
        assertThat(registry.find("weather.get")).isPresent();

        registry.remove(provider);
        assertThat(registry.find("weather.get")).isEmpty();
        assertThat(registry.find("ping")).isPresent();
    }

    @Test
    void prefersNewestProviderUntilItIsRemoved() {
        ManagementProcedures newest = () -> List.of(procedure("weather.get", "newest"));
        ManagementProcedures older =
                () -> List.of(procedure("weather.get", "older"), procedure("ping", "older"));

        registry.add(older, Map.of());
        registry.add(newest, Map.of());
        assertThat(registry.find("weather.get").orElseThrow().required()).containsExactly("newest");
        assertThat(registry.find("ping").orElseThrow().required()).isEmpty();

        registry.remove(newest);
        assertThat(registry.find("weather.get").orElseThrow().required()).containsExactly("older");
    }
}
