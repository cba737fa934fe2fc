package io.patchbay.http.server;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.testsupport.TestCertificate;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.util.List;

import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/** Tests server certificate selection and reloading. */
class HttpTlsTest {
    @TempDir static Path directory;
    private static TestCertificate first;
    private static TestCertificate other;

    @BeforeAll
    static void createIdentities() throws Exception {
        first = TestCertificate.create(directory, "first", "one.example.com");
        other = TestCertificate.create(directory, "other", "*.example.org");
    }

    /** Returns the common name of the certificate presented for the given SNI host. */
    private static String serverCommonName(ListenerFixture fixture, String host) throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, new TrustManager[] {new TrustAllCertificates()}, new SecureRandom());
        try (SSLSocket socket =
                (SSLSocket)
                        context.getSocketFactory()
                                .createSocket(InetAddress.getLoopbackAddress(), fixture.port())) {
            var parameters = socket.getSSLParameters();
            parameters.setServerNames(host.isEmpty() ? List.of() : List.of(new SNIHostName(host)));
            socket.setSSLParameters(parameters);
            socket.startHandshake();
            var certificate = (X509Certificate) socket.getSession().getPeerCertificates()[0];
            return certificate.getSubjectX500Principal().getName().replace("CN=", "");
        }
    }

    @Test
    void selectsCertificateBySni() throws Exception {
        try (var fixture =
                new ListenerFixture(
                        "tls.certificate.file",
                        first.certificate() + ", " + other.certificate(),
                        "tls.key.file",
                        first.key() + "," + other.key())) {
            fixture.mountEcho("/echo");

            assertThat(serverCommonName(fixture, "one.example.com")).isEqualTo("first");
            assertThat(serverCommonName(fixture, "a.example.org")).isEqualTo("other");
            assertThat(serverCommonName(fixture, "A.EXAMPLE.ORG")).isEqualTo("other");
            assertThat(serverCommonName(fixture, "a.b.example.org")).isEqualTo("first");
            assertThat(serverCommonName(fixture, "else.example.com")).isEqualTo("first");
            assertThat(serverCommonName(fixture, "")).isEqualTo("first");
        }
    }

    @Test
    void reloadsCertificateWithoutRestart() throws Exception {
        Path certificate = directory.resolve("live.crt");
        Path key = directory.resolve("live.key");
        Files.copy(first.certificate(), certificate);
        Files.copy(first.key(), key);
        try (var fixture =
                new ListenerFixture(
                        "tls.certificate.file",
                        certificate.toString(),
                        "tls.key.file",
                        key.toString())) {
            fixture.mountEcho("/echo");
            int port = fixture.port();
            assertThat(serverCommonName(fixture, "")).isEqualTo("first");

            replace(other.certificate(), certificate);
            assertThat(serverCommonName(fixture, ""))
                    .as("a certificate without its key")
                    .isEqualTo("first");
            replace(other.key(), key);

            await().until(() -> serverCommonName(fixture, "").equals("other"));
            assertThat(fixture.port()).isEqualTo(port);
            assertThat(
                            new MetricSnapshot(fixture.listener())
                                    .get("patchbay_listener_certificate_expiry_seconds"))
                    .isPositive();
        }
    }

    private static void replace(Path source, Path file) throws IOException {
        Files.copy(source, file, StandardCopyOption.REPLACE_EXISTING);
    }

    @Test
    void reportsMismatchedKeyAndCertificate() throws Exception {
        try (var fixture =
                new ListenerFixture(
                        "tls.certificate.file",
                        first.certificate().toString(),
                        "tls.key.file",
                        other.key().toString())) {
            fixture.mountEcho("/echo");

            assertThat(fixture.listener().unmetCondition())
                    .hasValueSatisfying(
                            text ->
                                    assertThat(text)
                                            .contains("tls.key.file = " + other.key())
                                            .contains("does not match the certificate"));
        }
    }

    private static final class TrustAllCertificates implements X509TrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
