package io.patchbay.gateway.outbound;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.util.Map;

class RpcGatewaySettingsTest {
    @ParameterizedTest
    @ValueSource(strings = {"billing.timout", "billing.pool.size"})
    void namesTheFullKeyOfAMistake(String key) {
        var settings = new RpcGatewaySettings(Map.of("billing.base_url", "http://a", key, "x"));

        assertThatThrownBy(() -> settings.check(Path.of("")))
                .hasMessageStartingWith(RpcGateway.PID + ".cfg: services." + key + " is ");
    }
}
