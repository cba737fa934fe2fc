package io.patchbay.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.config.ConfigException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

class LauncherSettingsTest {
    @TempDir Path directory;

    @Test
    void usesDefaultsWhenFileIsMissing() {
        LauncherSettings settings = LauncherSettings.read(directory.resolve("none"), name -> null);

        assertThat(settings.drainTimeout()).isEqualTo(Duration.ofSeconds(15));
        assertThat(settings.watchInterval()).isEqualTo(Duration.ofMillis(500));
        assertThat(settings.framework()).isEmpty();
    }

    @Test
    void readsConfiguredValues() {
        LauncherSettings settings = read("drain.timeout = 0\nwatch.interval=100ms");

        assertThat(settings.drainTimeout()).isZero();
        assertThat(settings.watchInterval()).isEqualTo(Duration.ofMillis(100));
    }

    @Test
    void expandsEnvironmentVariables() {
        LauncherSettings settings =
                LauncherSettings.read(
                        write("drain.timeout = $[env:WAIT]\nport.offset = $[env:NONE;default=7]"),
                        Map.of("WAIT", "3s")::get);

        assertThat(settings.drainTimeout()).isEqualTo(Duration.ofSeconds(3));
        assertThat(settings.portOffset()).isEqualTo(7);
    }

    @Test
    void passesThroughFrameworkProperties() {
        LauncherSettings settings =
                read("felix.log.level = 4\norg.osgi.framework.bsnversion = single");

        assertThat(settings.framework())
                .containsOnly(
                        Map.entry("felix.log.level", "4"),
                        Map.entry("org.osgi.framework.bsnversion", "single"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "drain.timeout = soon | drain.timeout = soon: expected a duration from 0 to 1h",
                "drain.timeout = -1   | drain.timeout = -1: expected a duration from 0 to 1h",
                "watch.interval = 1ms  | watch.interval = 1ms: expected a duration from 50ms",
                "timeout = 1            | timeout is an unknown key",
                "port.offset = $[env:X] | port.offset refers to the unset environment variable X",
                "port.offset = \\u12    | line 1"
            })
    void reportsInvalidSetting(String line, String message) {
        assertThatThrownBy(() -> read(line))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("patchbay.properties: ")
                .hasMessageContaining(message);
    }

    private LauncherSettings read(String text) {
        return LauncherSettings.read(write(text), name -> null);
    }

    private Path write(String text) {
        try {
            return Files.writeString(directory.resolve("patchbay.properties"), text);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
