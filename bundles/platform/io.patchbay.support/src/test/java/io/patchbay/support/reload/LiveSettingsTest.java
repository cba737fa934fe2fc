package io.patchbay.support.reload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.Setting;
import io.patchbay.api.config.SettingsFile;
import io.patchbay.support.health.NodeHealth;
import io.patchbay.support.health.Problem;
import io.patchbay.support.health.ProblemKind;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;

class LiveSettingsTest {
    @SettingsFile(pid = "com.example")
    record Example(@Setting(key = "items.max", byDefault = "1") int items) {}

    private final String file = "com.example-" + UUID.randomUUID();
    private final LiveSettings<Example> settings = new LiveSettings<>(Example.class);
    private final List<Example> applied = new ArrayList<>();

    @AfterEach
    void close() {
        settings.close();
    }

    @Test
    void failsActivationWithInvalidFile() {
        assertThatThrownBy(() -> settings.load(items("many"))).isInstanceOf(ConfigException.class);
    }

    @Test
    void keepsPreviousSettingsAndReportsFileUntilItIsCorrected() {
        settings.load(items("2"));

        assertThat(settings.update(items("many"), applied::add)).isFalse();
        assertThat(settings.get().items()).isEqualTo(2);
        assertThat(problems()).containsExactly(ProblemKind.CONFIG_REJECTED);

        assertThat(settings.update(items("3"), applied::add)).isTrue();
        assertThat(applied).containsExactly(new Example(3)).containsExactly(settings.get());
        assertThat(problems()).isEmpty();
    }

    @Test
    void reportsInvalidFirstFileAsFatalUntilItIsCorrected() {
        settings.update(items("many"), applied::add);
        assertThat(settings.find()).isEmpty();
        assertThat(problems()).containsExactly(ProblemKind.CONFIG_INVALID);

        settings.update(items("3"), applied::add);
        assertThat(problems()).isEmpty();
    }

    @Test
    void letsComponentRejectValidSettings() {
        settings.load(items("2"));

        settings.update(
                items("3"),
                changed -> {
                    throw new ConfigException("too many");
                });

        assertThat(settings.get().items()).isEqualTo(2);
        assertThat(settings.error()).contains(file + ": too many");
    }

    @Test
    void withdrawsProblemOnDeactivation() {
        settings.update(items("many"), applied::add);

        settings.close();

        assertThat(problems()).isEmpty();
    }

    private Map<String, Object> items(String value) {
        return Map.of("service.pid", file, "items.max", value);
    }

    private List<ProblemKind> problems() {
        return NodeHealth.problems().stream()
                .filter(problem -> problem.subject().equals(file))
                .map(Problem::kind)
                .toList();
    }
}
