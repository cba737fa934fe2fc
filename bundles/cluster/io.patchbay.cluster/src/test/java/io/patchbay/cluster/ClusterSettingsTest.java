package io.patchbay.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.SettingsBinder;
import io.patchbay.cluster.config.ClusterSettings;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

class ClusterSettingsTest {
    private static ClusterSettings bind(Map<String, Object> properties) {
        return SettingsBinder.bind(ClusterSettings.class, properties);
    }

    @Test
    void advertisesReachableAddress() {
        assertThat(bind(Map.of()).address()).isEqualTo("127.0.0.1");
        assertThat(bind(Map.of("advertised.address", "n1")).address()).isEqualTo("n1");
        assertThat(ClusterSettings.defaultAddress("0.0.0.0", List.of("10.0.0.1")))
                .isEqualTo("10.0.0.1");
        assertThatThrownBy(
                        () ->
                                ClusterSettings.defaultAddress(
                                        "0.0.0.0", List.of("10.0.0.1", "10.0.0.2")))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("advertised.address", "10.0.0.1", "10.0.0.2");
    }

    @Test
    void rejectsTlsFilesWithoutCertificate() {
        for (String key : List.of("tls.key.file", "tls.client.ca.file")) {
            assertThatThrownBy(() -> bind(Map.of(key, "a.pem")))
                    .hasMessageContaining("because " + key + " is set");
        }
    }

    @Test
    void requiresCaWithCertificate() {
        assertThatThrownBy(() -> bind(Map.of("tls.certificate.file", "a", "tls.key.file", "b")))
                .hasMessageContaining("tls.client.ca.file");
    }

    @Test
    void requiresCertificateUnlessBoundToLoopback() {
        assertThatThrownBy(() -> bind(Map.of("host", "0.0.0.0", "advertised.address", "n1")))
                .hasMessageContaining("because tls.certificate.file is not set");
    }
}
