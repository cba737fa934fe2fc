package io.patchbay.bridge.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.testkit.TestCertificate;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Optional;

class MqttTlsFilesTest {
    @Test
    void rejectsKeyOfAnotherCertificate(@TempDir Path directory) throws Exception {
        var own = TestCertificate.create(directory, "own");
        var other = TestCertificate.create(directory, "other");

        assertThat(files(own.certificate(), own.key()).keyManagers()).isNotNull();
        assertThatThrownBy(files(own.certificate(), other.key())::keyManagers)
                .hasMessage("the private key does not match the certificate");
    }

    private static MqttTlsFiles files(Path certificate, Path key) {
        return new MqttTlsFiles(Optional.empty(), Optional.of(certificate), Optional.of(key));
    }
}
