package io.patchbay.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;

import io.patchbay.api.config.ConfigException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.Logger;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

class LogSettingsTest {
    @TempDir Path directory;

    @Test
    void usesDefaultsWhenFileIsMissing() {
        LogSettings settings = LogSettings.read(directory.resolve("none"));

        assertThat(settings.levels()).containsOnlyKeys(Logger.ROOT_LOGGER_NAME);
        assertThat(settings.json()).isFalse();
        assertThat(settings.file()).isTrue();
        assertThat(settings.fileSizeBytes()).isEqualTo(50 << 20);
        assertThat(settings.fileCount()).isEqualTo(10);
    }

    @Test
    void readsConfiguredValues() throws IOException {
        LogSettings settings =
                read(
                        """
                        level = WARN
                        level.io.patchbay = debug
                        format = json
                        file = false
                        file.limit = 5MiB
                        files.max = 20
                        """);

        assertThat(settings.levels())
                .containsEntry(Logger.ROOT_LOGGER_NAME, Level.WARN)
                .containsEntry("io.patchbay", Level.DEBUG);
        assertThat(settings.json()).isTrue();
        assertThat(settings.file()).isFalse();
        assertThat(settings.fileSizeBytes()).isEqualTo(5 << 20);
        assertThat(settings.fileCount()).isEqualTo(20);
    }

    @ParameterizedTest
    @CsvSource({
        "level = LOUD, 'TRACE, DEBUG, INFO'",
        "level.io.patchbay = LOUD, 'TRACE, DEBUG, INFO'",
        "format = xml, 'one of text, json'",
        "file = yes, true or false",
        "file.limit = 0, file.limit",
        "files.max = 21, an integer from 1 to 20",
        "files.max = many, an integer from 1 to 20",
        "levels = INFO, closest valid key"
    })
    void rejectsInvalidValue(String line, String expectation) {
        assertThatThrownBy(() -> read(line))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("logging.properties: " + line.split(" ")[0], expectation);
    }

    private LogSettings read(String text) throws IOException {
        Files.writeString(
                Files.createDirectory(directory.resolve("etc")).resolve("logging.properties"),
                text);
        return LogSettings.read(directory);
    }
}
