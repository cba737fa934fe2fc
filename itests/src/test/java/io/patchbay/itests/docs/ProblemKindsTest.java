package io.patchbay.itests.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.support.health.ProblemKind;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.nio.file.Path;

class ProblemKindsTest {
    @ParameterizedTest
    @EnumSource
    void observabilityGuideListsKindWithItsSeverity(ProblemKind kind) {
        assertThat(Path.of("../distribution/docs/guides/observability.md"))
                .content()
                .contains("| `%s` | %s |".formatted(kind.label(), kind.severity().label()));
    }
}
