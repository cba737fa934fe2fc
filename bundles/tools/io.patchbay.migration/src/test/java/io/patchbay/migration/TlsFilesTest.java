package io.patchbay.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.testsupport.TestCertificate;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;

class TlsFilesTest {
    /** The length of the PKCS#8 structure that precedes a 2048-bit RSA key. */
    private static final int PKCS8_HEADER_BYTES = 26;

    @TempDir private Path folder;

    private static String report(Path certificate, Path key) {
        var result = new ImportResult();
        TlsFiles.configure(new HashMap<>(), certificate, key, result);
        return result.report();
    }

    @Test
    void acceptsPkcs1Key() throws IOException {
        var identity = TestCertificate.create(folder, "server", "localhost", "RSA");
        byte[] pkcs8 =
                Base64.getMimeDecoder()
                        .decode(Files.readString(identity.key()).replaceAll("-----.*-----", ""));
        byte[] pkcs1 = Arrays.copyOfRange(pkcs8, PKCS8_HEADER_BYTES, pkcs8.length);
        Files.writeString(
                identity.key(),
                "-----BEGIN RSA PRIVATE KEY-----\n%s\n-----END RSA PRIVATE KEY-----\n"
                        .formatted(Base64.getMimeEncoder().encodeToString(pkcs1)));

        assertThat(report(identity.certificate(), identity.key()))
                .isEqualTo("All settings were translated.\n");
    }

    @Test
    void reportsKeyOfAnotherCertificate() {
        var server = TestCertificate.create(folder, "server");
        var other = TestCertificate.create(folder, "other");

        assertThat(report(server.certificate(), other.key()))
                .contains("other.key", "does not match");
    }
}
