package io.patchbay.bridge.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.testsupport.TestCertificate;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Map;

import javax.net.ssl.SSLContext;

class MqttTlsFilesTest {
    @Test
    void rejectsKeyOfAnotherCertificate(@TempDir Path directory) throws Exception {
        var own = TestCertificate.create(directory, "own");
        var other = TestCertificate.create(directory, "other");

        assertThat(tls(own.certificate(), own.key())).isNotNull();
        assertThatThrownBy(() -> tls(own.certificate(), other.key()))
                .hasMessageEndingWith("the private key does not match the certificate");
    }

    private static SSLContext tls(Path certificate, Path key) {
        return MqttBrokerSettings.of(
                        "link",
                        ConfigReader.of(
                                Map.of(
                                        "endpoint",
                                        "a:1",
                                        "tls_certificate_file",
                                        certificate.toString(),
                                        "tls_key_file",
                                        key.toString())))
                .tls();
    }
}
