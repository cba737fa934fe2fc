package io.patchbay.api.bridge;

import static org.assertj.core.api.Assertions.assertThatIOException;

import io.patchbay.api.config.ConfigReader;

import org.junit.jupiter.api.Test;

import java.util.Map;

class BridgeConnectorTest {
    @Test
    void reportsNoSuccessWithoutConnectionCheck() {
        BridgeConnector connector = (name, settings) -> () -> {};

        assertThatIOException()
                .isThrownBy(() -> connector.test("db", ConfigReader.of(Map.of())))
                .withMessageContaining("nothing was tested");
    }
}
