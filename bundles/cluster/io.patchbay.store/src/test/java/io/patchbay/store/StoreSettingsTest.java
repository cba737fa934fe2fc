package io.patchbay.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.SettingsBinder;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

class StoreSettingsTest {
    @TempDir Path base;

    @Test
    void usesDefaultsForMissingKeys() throws IOException {
        var settings = SettingsBinder.bind(StoreSettings.class, Map.of(), base);

        assertThat(settings.directory()).isEqualTo(base.resolve("data/store"));
        assertThat(settings.valueLimit()).isEqualTo(4 << 20);
        assertThat(settings.writeQueueLimit())
                .isEqualTo(Math.min(64 << 20, Runtime.getRuntime().maxMemory() / 64));
        assertThat(settings.backupKey()).isEmpty();
    }

    @Test
    void acceptsStringAndTypedValues() throws IOException {
        Files.writeString(base.resolve("key"), "ab".repeat(32));
        var settings =
                SettingsBinder.bind(
                        StoreSettings.class,
                        Map.of(
                                "data.dir",
                                base.resolve("elsewhere").toString(),
                                "value.limit",
                                " 2KiB ",
                                "write.queue.limit",
                                "4KiB",
                                "backup.key.file",
                                "key"),
                        base);

        assertThat(settings.directory()).isEqualTo(base.resolve("elsewhere"));
        assertThat(settings.valueLimit()).isEqualTo(2048);
        assertThat(settings.writeQueueLimit()).isEqualTo(4096);
        assertThat(settings.backupKey()).isPresent();
    }

    @ParameterizedTest
    @CsvSource({
        "data.dir,              '',            a path",
        "value.limit,       big,      a size from 1KiB to 64MiB",
        "value.limit,       1023B,    a size from 1KiB",
        "value.limit,       65MiB,    a size from 1KiB to 64MiB",
        "write.queue.limit, -1,       a size from 1KiB to 1024GiB",
        "write.queue.limit, 1025GiB,  a size from 1KiB to 1024GiB",
        "backup.key.file,     missing,       a readable file with a key: ",
    })
    void reportsInvalidValueWithKeyAndExpectation(String key, String value, String expected) {
        assertInvalid(key, value, expected);
    }

    @Test
    void rejectsInvalidPath() {
        assertInvalid("data.dir", "a\0b", "a path");
        assertInvalid("backup.key.file", "a\0b", "a path");
    }

    @Test
    void reportsInvalidKeyFileWithoutItsContent() throws IOException {
        Files.writeString(base.resolve("key"), "my password");

        assertThatThrownBy(() -> settings("backup.key.file", "key"))
                .hasMessageContaining(base.resolve("key").toString())
                .hasMessageContaining("64 hexadecimal digits")
                .hasMessageNotContaining("my password");
    }

    private void assertInvalid(String key, String value, String expected) {
        String problem = value.isEmpty() ? " is not set" : " = " + value + ": ";
        assertThatThrownBy(() -> settings(key, value))
                .isInstanceOf(ConfigException.class)
                .hasMessageStartingWith("io.patchbay.store: " + key + problem)
                .hasMessageContaining("expected " + expected);
    }

    private StoreSettings settings(String key, String value) {
        return SettingsBinder.bind(StoreSettings.class, Map.of(key, value), base);
    }
}
