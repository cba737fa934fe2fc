package io.patchbay.management.wamp;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.management.ManagementOperation;
import io.patchbay.api.management.ManagementProcedure;
import io.patchbay.api.management.ManagementProcedures;
import io.patchbay.wamp.Payload;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

class ProcedureRegistryTest {
    private final ProcedureRegistry registry = new ProcedureRegistry();

    private static ManagementProcedure procedure(String name, String summary) {
        return ManagementProcedure.inRealm(name, summary).answers(call -> "");
    }

    @Test
    void addsAndRemovesProceduresWithProvider() {
        ManagementProcedures provider = () -> List.of(procedure("weather.get", "place"));

        registry.add(provider, Map.of());
        assertThat(registry.find("weather.get")).isPresent();
        assertThat(registry.operations())
                .extracting(ManagementOperation::name)
                .containsExactly("ping", "problem.list", "procedure.list", "weather.get");

        registry.remove(provider);
        assertThat(registry.find("weather.get")).isEmpty();
        assertThat(registry.find("ping")).isPresent();
        assertThat(registry.operations()).hasSize(3);
    }

    @Test
    void failsCallsThatRemovedProviderDoesNotAnswer() {
        var afterDrain = new ArrayList<Runnable>();
        var draining = new ProcedureRegistry(afterDrain::add);
        var answers = List.of(new CompletableFuture<Payload>(), new CompletableFuture<Payload>());
        var next = answers.iterator();
        ManagementProcedure slow =
                new ManagementProcedure(procedure("slow", "Wait").operation(), call -> next.next());
        ManagementProcedures provider = () -> List.of(slow);
        draining.add(provider, Map.of());
        var handler = draining.find("slow").orElseThrow().handler();
        var answered = handler.handle(null);
        var abandoned = handler.handle(null);

        draining.remove(provider);
        answers.getFirst().complete(Payload.of(1));
        afterDrain.forEach(Runnable::run);

        assertThat(answered).isCompleted();
        assertThat(abandoned.toCompletableFuture().exceptionNow())
                .hasMessageContaining("unavailable");
    }

    @Test
    void plugInCannotReplaceBuiltInProcedure() {
        ManagementProcedure early = procedure("user.add", "early");
        ManagementProcedure builtIn = procedure("user.add", "built-in");

        registry.add(() -> List.of(early), Map.of("service.ranking", Long.MAX_VALUE));
        registry.addBuiltIn(() -> List.of(builtIn), Map.of());
        registry.add(() -> List.of(procedure("user.add", "late")), Map.of());

        assertThat(registry.find("user.add").orElseThrow().operation())
                .isEqualTo(builtIn.operation())
                .isIn(registry.operations());
        assertThat(registry.isBuiltIn(builtIn.operation())).isTrue();
        assertThat(registry.isBuiltIn(early.operation())).isFalse();
    }

    @Test
    void prefersNewestProviderUntilItIsRemoved() {
        ManagementProcedures newest = () -> List.of(procedure("weather.get", "newest"));
        ManagementProcedures older =
                () -> List.of(procedure("weather.get", "older"), procedure("ping", "older"));

        registry.add(older, Map.of());
        registry.add(newest, Map.of());
        assertThat(registry.find("weather.get").orElseThrow().operation().summary())
                .isEqualTo("newest");
        assertThat(registry.find("ping").orElseThrow().operation().summary()).isNotEqualTo("older");

        registry.remove(newest);
        assertThat(registry.find("weather.get").orElseThrow().operation().summary())
                .isEqualTo("older");
    }
}
