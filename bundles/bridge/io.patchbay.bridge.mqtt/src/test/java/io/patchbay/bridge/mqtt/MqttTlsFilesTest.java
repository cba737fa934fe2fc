package io.patchbay.bridge.mqtt;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.net.outbound.OutboundService;
import io.patchbay.testsupport.TestCertificate;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Map;

class MqttTlsFilesTest {
    @Test
    void rejectsKeyOfAnotherCertificate(@TempDir Path directory) throws Exception {
        var own = TestCertificate.create(directory, "own");
        var other = TestCertificate.create(directory, "other");

        validate(own.certificate(), own.key());
        assertThatThrownBy(() -> validate(own.certificate(), other.key()))
                .hasMessageContaining("the private key does not match the certificate");
    }

    private static void validate(Path certificate, Path key) {
        new MqttConnector(OutboundService.standalone())
                .validateSettings(
                        ConfigReader.of(
                                Map.of(
                                        "endpoint",
                                        "a:1",
                                        "tls_certificate_file",
                                        certificate.toString(),
                                        "tls_key_file",
                                        key.toString())));
    }
}
