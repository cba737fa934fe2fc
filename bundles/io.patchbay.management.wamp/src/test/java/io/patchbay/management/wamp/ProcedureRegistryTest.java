package io.patchbay.management.wamp;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.ManagementProcedures;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.CompletableFuture;

class ProcedureRegistryTest {
    private final ProcedureRegistry registry = new ProcedureRegistry();

    private static ManagementProcedure procedure(String name, String argument) {
        return ManagementProcedure.inRealm(name, call -> new CompletableFuture<>(), argument);
    }

    @Test
    void addsAndRemovesProceduresWithProvider() {
        ManagementProcedures provider = () -> List.of(procedure("weather.get", "place"));

        registry.add(provider);
        assertThat(registry.find("weather.get")).isPresent();

        registry.remove(provider);
        assertThat(registry.find("weather.get")).isEmpty();
        assertThat(registry.find("ping")).isPresent();
    }

    @Test
    void prefersFirstProviderUntilItIsRemoved() {
        ManagementProcedures first = () -> List.of(procedure("weather.get", "first"));
        ManagementProcedures second =
                () -> List.of(procedure("weather.get", "second"), procedure("ping", "second"));

        registry.add(first);
        registry.add(second);
        assertThat(registry.find("weather.get").orElseThrow().required()).containsExactly("first");
        assertThat(registry.find("ping").orElseThrow().required()).isEmpty();

        registry.remove(first);
        assertThat(registry.find("weather.get").orElseThrow().required()).containsExactly("second");
    }
}
