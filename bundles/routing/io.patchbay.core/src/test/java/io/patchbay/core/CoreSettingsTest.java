package io.patchbay.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.SettingsBinder;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Duration;
import java.util.Map;

class CoreSettingsTest {
    @Test
    void usesDefaultsForMissingSettings() {
        var config = CoreSettings.DEFAULT;

        assertThat(config.limits().helloTimeout()).isEqualTo(Duration.ofSeconds(10));
        assertThat(config.limits().sequentialIds()).isFalse();
        assertThat(config.shutdownGrace()).isEqualTo(Duration.ofSeconds(5));
    }

    @Test
    void acceptsStringAndTypedValues() {
        var config =
                SettingsBinder.bind(
                        CoreSettings.class,
                        Map.of(
                                "hello.timeout", " 250ms ",
                                "shutdown.grace", "0",
                                "request.ids", "strict"));

        assertThat(config.limits().helloTimeout()).isEqualTo(Duration.ofMillis(250));
        assertThat(config.limits().sequentialIds()).isTrue();
        assertThat(config.shutdownGrace()).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "hello.timeout,        soon,       a duration from 1ms",
        "hello.timeout,        0,          a duration from 1ms",
        "hello.timeout,        30,         a duration from 1ms to 24d with a unit",
        "call.timeout,         -1,         a duration from 0",
        "call.timeout.max,     never,      a duration from 0",
        "registrations.max,    0,          an integer from 1",
        "outbound.limit,       4095B,      a size from 4KiB",
        "connections.max,      2147483648, an integer from 0 to 2147483647",
        "request.ids,          random,     'one of strict, loose'"
    })
    void reportsFileKeyValueAndConstraintForInvalidValue(
            String key, String value, String expected) {
        assertThatThrownBy(() -> SettingsBinder.bind(CoreSettings.class, Map.of(key, value)))
                .isInstanceOf(ConfigException.class)
                .hasMessageStartingWith("io.patchbay.core: " + key + " = " + value + ": ")
                .hasMessageContaining("expected " + expected);
    }
}
