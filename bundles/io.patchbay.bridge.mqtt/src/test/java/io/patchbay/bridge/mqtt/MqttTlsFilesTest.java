package io.patchbay.bridge.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.testkit.TestCertificate;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Optional;

class PemFilesTest {
    @Test
    void rejectsKeyOfAnotherCertificate(@TempDir Path directory) throws Exception {
        var own = TestCertificate.create(directory, "own");
        var other = TestCertificate.create(directory, "other");

        assertThat(files(own.certificate(), own.key()).keyManagerFactory()).isNotNull();
        assertThatThrownBy(files(own.certificate(), other.key())::keyManagerFactory)
                .hasMessage("the private key does not match the certificate");
    }

    private static PemFiles files(Path certificate, Path key) {
        return new PemFiles(Optional.empty(), Optional.of(certificate), Optional.of(key));
    }
}
