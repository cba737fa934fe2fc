package io.patchbay.gateway.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.config.SettingsBinder;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

class GatewaySettingsTest {
    @TempDir Path base;

    private void require(String file) {
        new GatewaySettings(base.resolve(file), List.of(), Duration.ZERO, List.of())
                .requireApisFile(base);
    }

    @Test
    void onlyDefaultApiFileMayBeAbsent() {
        assertThatCode(() -> require("etc/apis.json")).doesNotThrowAnyException();
        assertThatThrownBy(() -> require("etc/api.json"))
                .hasMessageContainingAll("api.json: no such file", "apis.file");
    }

    @Test
    void checkOnlyWarnsOfActionTypesThatAPluginMayProvide() throws Exception {
        Path file = Files.createDirectory(base.resolve("etc")).resolve("apis.json");
        String api =
                """
                {"id": "shop", "realm_uri": "shop", "versions": {"1": {"base_path": "/shop",
                  "paths": {"/x": {"get": {"action": {"type": "grpc"}}}}}}}
                """;
        Files.writeString(file, api);
        assertThat(SettingsBinder.bind(GatewaySettings.class, Map.of(), base).check(base))
                .singleElement()
                .asString()
                .contains("apis.json", "API shop", "grpc", "unless a plug-in provides");

        Files.writeString(file, "[" + api + ", {\"id\": \"broken\"}]");
        assertThatThrownBy(
                        () ->
                                SettingsBinder.bind(GatewaySettings.class, Map.of(), base)
                                        .check(base))
                .hasMessageContaining("API broken");
    }
}
