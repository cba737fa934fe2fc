package io.patchbay.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.config.ComponentConfig;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.cluster.config.ClusterSettings;

import org.junit.jupiter.api.Test;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

class ClusterSettingsTest {
    private static String address(Map<String, Object> properties, String... localAddresses) {
        ConfigReader settings =
                ComponentConfig.read(
                        ClusterComponent.PID, ClusterComponent.Config.class, properties);
        return ClusterSettings.advertisedAddress(settings, List.of(localAddresses));
    }

    @Test
    void advertisesReachableAddress() {
        Map<String, Object> wildcardHost = Map.of("host", "0.0.0.0");

        assertThat(address(Map.of("host", "127.0.0.1"), "10.0.0.1")).isEqualTo("127.0.0.1");
        assertThat(address(wildcardHost, "10.0.0.1")).isEqualTo("10.0.0.1");
        assertThat(
                        address(
                                Map.of("host", "0.0.0.0", "advertised.address", "n1"),
                                "10.0.0.1",
                                "10.0.0.2"))
                .isEqualTo("n1");
        assertThatThrownBy(() -> address(wildcardHost, "10.0.0.1", "10.0.0.2"))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("advertised.address", "10.0.0.1", "10.0.0.2");
    }

    @Test
    void rejectsTlsFilesWithoutCertificate() {
        for (String key : List.of("tls.key.file", "tls.client.ca.file")) {
            ConfigReader settings =
                    ComponentConfig.read(
                            ClusterComponent.PID,
                            ClusterComponent.Config.class,
                            Map.of("port", "0", key, "a.pem"));

            assertThatThrownBy(() -> ClusterSettings.of(settings, Path.of(".")))
                    .hasMessageContaining("because " + key + " is set");
        }
    }

    @Test
    void requiresCertificateUnlessBoundToLoopback() {
        ConfigReader settings =
                ComponentConfig.read(
                        ClusterComponent.PID,
                        ClusterComponent.Config.class,
                        Map.of("port", "0", "host", "0.0.0.0", "advertised.address", "n1"));

        assertThatThrownBy(() -> ClusterSettings.of(settings, Path.of(".")))
                .hasMessageContaining("because tls.certificate.file is not set");
    }
}
