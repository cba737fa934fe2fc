package io.patchbay.net;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.config.SettingsBinder;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.util.Map;

class ListenerOptionsTest {
    @ParameterizedTest
    @CsvSource({
        "tls.key.file, a.key",
        "tls.client.auth, need",
        "tls.client.ca.file, ca.pem",
        "tls.protocols, TLSv1.3"
    })
    void rejectsOptionWithoutCertificate(String key, String value) {
        assertThatThrownBy(
                        () ->
                                SettingsBinder.bind(
                                        ListenerOptions.class,
                                        "test",
                                        Map.of(key, value),
                                        Path.of("")))
                .hasMessageContainingAll("tls.certificate.file", "because " + key + " is set");
    }
}
