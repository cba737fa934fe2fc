package io.patchbay.gateway.rest;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

class GatewaySettingsTest {
    @TempDir Path base;

    private void require(String file) {
        new GatewayConfiguration.Settings(file, List.of(), Duration.ZERO, List.of())
                .requireApisFile(base);
    }

    @Test
    void onlyDefaultApiFileMayBeAbsent() {
        assertThatCode(() -> require("etc/apis.json")).doesNotThrowAnyException();
        assertThatThrownBy(() -> require("etc/api.json"))
                .hasMessageContainingAll("api.json: no such file", "apis.file");
    }
}
