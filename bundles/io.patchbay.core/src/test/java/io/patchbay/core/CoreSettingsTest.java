package io.patchbay.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.config.ConfigException;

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
                CoreSettings.of(
                        Map.of(
                                "hello.timeout.ms", " 250 ",
                                "shutdown.grace.ms", 0,
                                "request.ids", "strict"));

        assertThat(config.limits().helloTimeout()).isEqualTo(Duration.ofMillis(250));
        assertThat(config.limits().sequentialIds()).isTrue();
        assertThat(config.shutdownGrace()).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "hello.timeout.ms,     soon,       an integer from 1",
        "hello.timeout.ms,     0,          an integer from 1",
        "call.timeout.ms,      -1,         an integer from 0",
        "call.timeout.max.ms,  never,      an integer from 0",
        "registrations.max,    0,          an integer from 1",
        "outbound.limit.bytes, 4095,       an integer from 4096",
        "connections.max,      2147483648, an integer from 1 to 2147483647",
        "request.ids,          random,     'one of strict, loose'"
    })
    void reportsFileKeyValueAndConstraintForInvalidValue(
            String key, String value, String expected) {
        assertThatThrownBy(() -> CoreSettings.of(Map.of(key, value)))
                .isInstanceOf(ConfigException.class)
                .hasMessageStartingWith("io.patchbay.core: " + key + " = " + value + ": ")
                .hasMessageContaining("expected " + expected);
    }
}
