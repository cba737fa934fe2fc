package io.patchbay.net;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.config.ConfigReader;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Map;

class TlsSettingsTest {
    @ParameterizedTest
    @CsvSource({"tls.client.auth, need", "tls.client.ca.file, ca.pem", "tls.protocols, TLSv1.3"})
    void rejectsOptionWithoutCertificate(String key, String value) {
        assertThatThrownBy(() -> TlsSettings.of(ConfigReader.of(Map.of(key, value))))
                .hasMessageContainingAll("tls.certificate.file", "because " + key + " is set");
    }
}
