package io.patchbay.cluster.pki;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

class CertificateToolTest {
    @TempDir Path base;
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();

    private int run(String... arguments) {
        output.reset();
        var out = new PrintStream(output, true, StandardCharsets.UTF_8);
        return new CertificateTool(base, out, out).run(List.of(arguments));
    }

    @Test
    void signsNodeCertificateWithClusterCa() throws Exception {
        assertThat(run("ca")).isZero();
        assertThat(run("cert", "n1")).isZero();
        Path directory = base.resolve("etc/tls");

        KeyPairFiles authority = KeyPairFiles.in(directory, "cluster-ca");
        KeyPairFiles node = KeyPairFiles.in(directory, "n1");

        node.readCertificate().verify(authority.readCertificate().getPublicKey());
        assertThat(node.readCertificate().getSubjectX500Principal().getName()).isEqualTo("CN=n1");
        assertThat(node.readCertificate().getBasicConstraints()).isEqualTo(-1);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(node.key())))
                .isEqualTo("rw-------");
        assertThat(output.toString(StandardCharsets.UTF_8))
                .contains("tls.certificate.file = etc/tls/n1.crt");
    }

    @Test
    void issuesWildcardCertificate() throws Exception {
        run("ca");

        assertThat(run("cert", "*")).isZero();

        KeyPairFiles wildcard = KeyPairFiles.in(base.resolve("etc/tls"), "any-node");
        assertThat(wildcard.readCertificate().getSubjectX500Principal().getName())
                .isEqualTo("CN=*");
    }

    @Test
    void doesNotOverwriteExistingFiles() throws Exception {
        run("ca");
        byte[] key = Files.readAllBytes(base.resolve("etc/tls/cluster-ca.key"));

        assertThat(run("ca")).isEqualTo(1);
        assertThat(output.toString(StandardCharsets.UTF_8)).contains("already exists");
        assertThat(base.resolve("etc/tls/cluster-ca.key")).hasBinaryContent(key);
    }

    @Test
    void failsWithoutCaOrWithInvalidArguments() {
        assertThat(run("cert", "n1")).isEqualTo(1);
        assertThat(output.toString(StandardCharsets.UTF_8)).contains("patchbay cluster ca");
        assertThat(run("cert", "a,b=c")).isEqualTo(2);
        assertThat(run()).isEqualTo(2);
    }
}
