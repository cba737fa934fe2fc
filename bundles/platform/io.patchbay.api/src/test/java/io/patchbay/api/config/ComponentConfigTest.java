package io.patchbay.api.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Map;

class ComponentConfigTest {
    private static final String PID = "com.example.thing";
    private static final String FILE = "patchbay.config.file";

    @ParameterizedTest
    @CsvSource({
        "file:/etc/com.example.thing-public.cfg, public",
        "file:/etc/com.example.thing-a-b.cfg, a-b",
        "file:/etc/com.example.thing~c.config, c",
        "file:/etc/com.example.thing.cfg, default"
    })
    void derivesInstanceNameFromFileName(String file, String name) {
        assertThat(ComponentConfig.instanceName(PID, Map.of(FILE, file))).isEqualTo(name);
    }

    @Test
    void derivesInstanceNameFromPidWithoutFile() {
        assertThat(ComponentConfig.instanceName(PID, Map.of("service.pid", "com.example.thing~d")))
                .isEqualTo("d");
        assertThat(ComponentConfig.instanceName(PID, Map.of())).isEqualTo("default");
    }
}
