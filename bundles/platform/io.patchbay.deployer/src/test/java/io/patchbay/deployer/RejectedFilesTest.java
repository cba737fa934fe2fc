package io.patchbay.deployer;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.support.health.ProblemKind;
import io.patchbay.support.health.ProblemReporter;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;

class RejectedFilesTest {
    @ParameterizedTest
    @CsvSource({
        "CONFIG_REJECTED, acme.cache.cfg, true, true",
        "CONFIG_REJECTED, acme.cache-second.cfg, true, true",
        "CONFIG_REJECTED, acme.cache.other.cfg, false, true",
        "CONFIG_REJECTED, bridges.json, false, true",
        "CONFIG_REJECTED, logging.properties, false, false",
        "CONFIG_INVALID, acme.cache.cfg, false, false"
    })
    void findsFilesWhoseValidContentAnUpdateWouldLose(
            ProblemKind kind, String file, boolean isOwn, boolean isAny) {
        try (var reporter = new ProblemReporter()) {
            reporter.raise(kind, file, "unknown key");

            assertThat(RejectedFiles.current().find(List.of("acme.cache")).isPresent())
                    .isEqualTo(isOwn);
            assertThat(RejectedFiles.current().findAny().isPresent()).isEqualTo(isAny);
        }
    }
}
