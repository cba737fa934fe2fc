package io.patchbay.net;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.ReferenceCountedOpenSslContext;
import io.netty.handler.ssl.SslContext;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.transport.ConnectionInfo;
import io.patchbay.support.health.NodeHealth;
import io.patchbay.support.health.Problem;
import io.patchbay.support.health.ProblemKind;
import io.patchbay.testsupport.TestCertificate;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.security.Provider;
import java.security.Security;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;

import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.KeyManager;
import javax.net.ssl.ManagerFactoryParameters;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.TrustManagerFactorySpi;
import javax.net.ssl.X509ExtendedTrustManager;

/** Runs each TLS feature of a listener on both providers, with a JDK client. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "BoringSSL is included only for Linux")
@Tag("slow")
class ServerTlsContextTest {
    @TempDir static Path directory;
    private static TestCertificate first;
    private static TestCertificate second;

    @TempDir Path live;
    private final EventLoops loops = new EventLoops(Map.of("io.threads", 1));
    private final BlockingQueue<ConnectionInfo> served = new LinkedBlockingQueue<>();
    private ServerTlsContext context;
    private SocketListener listener;

    @BeforeAll
    static void createCertificates() throws Exception {
        first = TestCertificate.create(directory, "first", "one.example.com");
        second = TestCertificate.create(directory, "second", "*.example.org");
    }

    @AfterEach
    void close() {
        if (listener != null) {
            listener.close();
            context.close();
        }
        loops.close();
    }

    static Stream<Object[]> variants() {
        return Stream.of(TlsProvider.BORINGSSL, TlsProvider.JDK)
                .flatMap(p -> Stream.of("TLSv1.3", "TLSv1.2").map(v -> new Object[] {p, v}));
    }

    @ParameterizedTest
    @MethodSource("variants")
    void selectsCertificateBySniAndProtocolByAlpn(TlsProvider provider, String version)
            throws Exception {
        listen(provider, version, ClientAuth.NONE, files(first), files(second));

        for (var host : Map.of("a.example.org", second, "a.example.net", first).entrySet()) {
            try (SSLSocket socket = new Client(null).connect(host.getKey(), "other", "h2")) {
                assertThat(socket.getSession().getPeerCertificates())
                        .containsExactly(certificate(host.getValue()));
                assertThat(socket.getApplicationProtocol()).isEqualTo("h2");
            }
        }
    }

    @ParameterizedTest
    @MethodSource("variants")
    void keepsClientCertificateAndEndPointBindingOnResumption(TlsProvider provider, String version)
            throws Exception {
        listen(provider, version, ClientAuth.REQUIRE, files(second));
        byte[] hash = MessageDigest.getInstance("SHA-384").digest(certificate(second).getEncoded());
        var client = new Client(first);

        for (int i = 0; i < 2; i++) {
            ConnectionInfo info = client.exchange();
            assertThat(info.peerCertificates()).containsExactly(certificate(first));
            assertThat(info.channelBinding("tls-server-end-point")).hasValue(hash);
            assertThat(client.trust.checks).as("full handshakes").isOne();
        }
    }

    @ParameterizedTest
    @MethodSource("variants")
    void rejectsMissingAndUntrustedClientCertificates(TlsProvider provider, String version)
            throws Exception {
        listen(provider, version, ClientAuth.REQUIRE, files(second));

        assertRejected(new Client(null));
        assertRejected(new Client(second));
    }

    @ParameterizedTest
    @MethodSource("variants")
    void resumesAnonymousSessionIfCertificateIsOptional(TlsProvider provider, String version)
            throws Exception {
        listen(provider, version, ClientAuth.OPTIONAL, files(second));
        var client = new Client(null);
        client.exchange();

        assertThat(client.exchange().peerCertificates()).isEmpty();
        assertThat(client.trust.checks).as("full handshakes").isOne();
    }

    @ParameterizedTest
    @MethodSource("variants")
    void doesNotResumeAfterClientCaChange(TlsProvider provider, String version) throws Exception {
        listen(provider, version, ClientAuth.REQUIRE, files(second));
        var client = new Client(first);
        client.exchange();

        copy(second.certificate(), "ca.crt");
        context.refresh();

        assertRejected(client);
        assertThat(client.trust.checks).as("full handshakes").isEqualTo(2);
        assertThat(new Client(second).exchange().peerCertificates()).hasSize(1);
    }

    /** A replaced trust manager stands in for a certificate that expires between connections. */
    @ParameterizedTest
    @MethodSource("variants")
    void revalidatesClientCertificateOnResumption(TlsProvider provider, String version)
            throws Exception {
        var serverTrust = new RecordingTrustManager();
        Provider override = serverTrust.asProvider();
        Security.insertProviderAt(override, 1);
        try {
            listen(provider, version, ClientAuth.REQUIRE, files(second));
        } finally {
            Security.removeProvider(override.getName());
        }
        var client = new Client(first);
        client.exchange();

        serverTrust.rejects = true;

        assertRejected(client);
        assertThat(client.trust.checks).as("full handshakes").isOne();
    }

    @ParameterizedTest
    @MethodSource("variants")
    void reloadsCertificateForNewConnections(TlsProvider provider, String version)
            throws Exception {
        listen(provider, version, ClientAuth.NONE, publish(first));
        var client = new Client(null);
        try (SSLSocket established = client.connect("localhost")) {
            copy(second.certificate(), "server.crt");
            context.refresh();
            try (SSLSocket socket = new Client(null).connect("localhost")) {
                assertThat(socket.getSession().getPeerCertificates())
                        .as("a certificate without its key")
                        .containsExactly(certificate(first));
            }

            publish(second);
            context.refresh();

            try (SSLSocket socket = client.connect("localhost")) {
                assertThat(socket.getSession().getPeerCertificates())
                        .containsExactly(certificate(second));
            }
            echo(established);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {-31, 1})
    void keepsValidCertificateIfTheNewOneIsExpiredOrNotYetValid(int startDay) throws Exception {
        listen(TlsProvider.AUTO, "TLSv1.3", ClientAuth.NONE, publish(first));
        SslContext valid = context.context();

        publish(validFrom(startDay));
        context.refresh();
        assertThat(context.context()).isSameAs(valid);
        assertThat(NodeHealth.problems())
                .extracting(Problem::kind)
                .contains(ProblemKind.CERTIFICATE_REJECTED);

        publish(second);
        context.refresh();
        assertThat(context.context()).isNotSameAs(valid);
        assertThat(NodeHealth.problems()).isEmpty();
    }

    @Test
    void renewsOneCertificateWhileAnotherIsExpired() throws Exception {
        listen(TlsProvider.AUTO, "TLSv1.3", ClientAuth.NONE, publish(first), files(validFrom(-31)));
        SslContext before = context.context();

        publish(second);
        context.refresh();

        assertThat(context.context()).isNotSameAs(before);
        assertThat(NodeHealth.problems())
                .extracting(Problem::kind)
                .containsExactly(ProblemKind.CERTIFICATE_EXPIRING);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void acceptsCertificateAndKeyInOneFile(boolean isKeyFirst) throws Exception {
        Path combined =
                isKeyFirst
                        ? concat(first.key(), first.certificate())
                        : concat(first.certificate(), first.key());

        listen(
                TlsProvider.AUTO,
                "TLSv1.3",
                ClientAuth.NONE,
                new CertificateKeyFiles(combined, combined));

        assertThat(new Client(null).exchange().secure()).isTrue();
    }

    @Test
    void reportsExpiringIntermediateCertificate() throws Exception {
        Path chain = concat(first.certificate(), validFrom(-20).certificate());

        listen(
                TlsProvider.AUTO,
                "TLSv1.3",
                ClientAuth.NONE,
                new CertificateKeyFiles(chain, first.key()));

        assertThat(NodeHealth.problems())
                .singleElement()
                .extracting(Problem::message)
                .asString()
                .startsWith("the intermediate certificate of listener test expires");
    }

    private Path concat(Path head, Path tail) throws IOException {
        return Files.writeString(
                live.resolve("combined.pem"), Files.readString(head) + Files.readString(tail));
    }

    private TestCertificate validFrom(int day) {
        return TestCertificate.validFrom(live, "dated", Instant.now().plus(Duration.ofDays(day)));
    }

    @Test
    void freesNativeContextsAfterTheirLastConnection() throws Exception {
        listen(TlsProvider.AUTO, "TLSv1.3", ClientAuth.REQUIRE, publish(first));
        var replaced = (ReferenceCountedOpenSslContext) context.context();
        try (SSLSocket established = new Client(first).connect("localhost")) {
            assertThatThrownBy(new Client(null)::exchange).isInstanceOf(IOException.class);
            publish(second);
            context.refresh();
            echo(established);
            assertThat(replaced.refCnt()).isPositive();
        }
        await().until(() -> replaced.refCnt() == 0);

        var last = (ReferenceCountedOpenSslContext) context.context();
        context.close();
        assertThat(last.refCnt()).isZero();
    }

    @ParameterizedTest
    @EnabledForJreRange(minVersion = 25, disabledReason = "The client needs the exporter API")
    @ValueSource(strings = {"TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384"})
    void agreesWithClientOnExporterBinding(String cipher) throws Exception {
        listen(TlsProvider.JDK, "TLSv1.3", ClientAuth.NONE, files(first));
        var export =
                ExtendedSSLSession.class.getMethod(
                        "exportKeyingMaterialData", String.class, byte[].class, int.class);
        var client = new Client(null);
        client.ciphers = new String[] {cipher};

        for (int i = 0; i < 2; i++) {
            try (SSLSocket socket = client.connect("localhost")) {
                Object expected =
                        export.invoke(
                                socket.getSession(), "EXPORTER-Channel-Binding", new byte[0], 32);
                assertThat(served.take().channelBinding("tls-exporter"))
                        .hasValue((byte[]) expected);
            }
        }
        assertThat(client.trust.checks).as("full handshakes").isOne();
    }

    @Test
    void usesJdkForKeysThatBoringSslDoesNotSupport() throws Exception {
        var edwards = TestCertificate.create(directory, "edwards", "localhost", "Ed25519");
        assertThatThrownBy(
                        () ->
                                listen(
                                        TlsProvider.BORINGSSL,
                                        "TLSv1.3",
                                        ClientAuth.NONE,
                                        files(edwards)))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("BoringSSL does not support the key type of CN=edwards");

        listen(TlsProvider.AUTO, "TLSv1.3", ClientAuth.NONE, files(edwards));

        assertThat(context.context()).isInstanceOf(JdkSslContext.class);
        assertThat(new Client(null).exchange().secure()).isTrue();
    }

    @Test
    void servesRsaAndEcCertificatesForOneHost() throws Exception {
        var rsa = TestCertificate.create(directory, "rsa", "one.example.com", "RSA");
        listen(TlsProvider.AUTO, "TLSv1.2", ClientAuth.NONE, files(first), files(rsa));

        for (var type : Map.of("RSA", rsa, "ECDSA", first).entrySet()) {
            var client = new Client(null);
            client.ciphers =
                    new String[] {"TLS_ECDHE_" + type.getKey() + "_WITH_AES_128_GCM_SHA256"};
            try (SSLSocket socket = client.connect("one.example.com")) {
                assertThat(socket.getSession().getPeerCertificates())
                        .containsExactly(certificate(type.getValue()));
            }
        }
    }

    private void assertRejected(Client client) {
        assertThatThrownBy(client::exchange).isInstanceOf(IOException.class);
        await().until(() -> listener.connections() == 0);
        assertThat(served).isEmpty();
    }

    private static CertificateKeyFiles files(TestCertificate identity) {
        return new CertificateKeyFiles(identity.certificate(), identity.key());
    }

    private CertificateKeyFiles publish(TestCertificate identity) throws IOException {
        return new CertificateKeyFiles(
                copy(identity.certificate(), "server.crt"), copy(identity.key(), "server.key"));
    }

    private Path copy(Path source, String name) throws IOException {
        Path copy = Files.copy(source, live.resolve("new"));
        return Files.move(copy, live.resolve(name), StandardCopyOption.ATOMIC_MOVE);
    }

    private static X509Certificate certificate(TestCertificate identity) throws Exception {
        KeyStore store = identity.store();
        return (X509Certificate) store.getCertificate(store.aliases().nextElement());
    }

    /** Opens an echo server that trusts {@link #first} as a client. */
    private void listen(
            TlsProvider provider, String version, ClientAuth auth, CertificateKeyFiles... keys)
            throws IOException {
        Optional<Path> ca = Optional.of(copy(first.certificate(), "ca.crt"));
        var tls =
                new TlsSettings(List.of(keys), ca, auth, List.of(version), List.of("h2"), provider);
        context = new ServerTlsContext("test", "test.cfg", tls, Optional.empty());
        listener = new SocketListener(loops, (by, channel, excess) -> serve(channel));
        listener.configure(SocketListenerTest.settings(0, Map.of()));
        listener.open();
    }

    private void serve(Channel channel) {
        context.install(channel);
        channel.pipeline()
                .addLast(
                        new ChannelInboundHandlerAdapter() {
                            @Override
                            public void channelRead(ChannelHandlerContext ctx, Object message) {
                                served.add(listener.connectionInfo(channel, "echo"));
                                ctx.writeAndFlush(message);
                            }

                            @Override
                            public void exceptionCaught(ChannelHandlerContext ctx, Throwable e) {
                                ctx.close();
                            }
                        });
    }

    private static void echo(SSLSocket socket) throws IOException {
        socket.getOutputStream().write('x');
        if (socket.getInputStream().read() != 'x') {
            throw new IOException("Closed by the server");
        }
    }

    /** A client with its own session cache. */
    private final class Client {
        final RecordingTrustManager trust = new RecordingTrustManager();
        private final SSLContext tls = SSLContext.getInstance("TLS");
        String[] ciphers;

        Client(TestCertificate identity) throws Exception {
            KeyManager[] keys = identity == null ? null : identity.keyManagers();
            tls.init(keys, new TrustManager[] {trust}, null);
        }

        /** Connects and exchanges a byte, which also receives the session ticket. */
        SSLSocket connect(String host, String... protocols) throws IOException {
            var address = (InetSocketAddress) listener.addresses().getFirst();
            var socket =
                    (SSLSocket)
                            tls.getSocketFactory()
                                    .createSocket(address.getAddress(), address.getPort());
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setServerNames(List.of(new SNIHostName(host)));
            parameters.setApplicationProtocols(protocols);
            parameters.setCipherSuites(ciphers);
            socket.setSSLParameters(parameters);
            try {
                echo(socket);
            } catch (IOException e) {
                socket.close();
                throw e;
            }
            return socket;
        }

        ConnectionInfo exchange() throws Exception {
            connect("localhost").close();
            return served.take();
        }
    }

    /** Counts the checks of server certificates, which a resumed handshake skips. */
    private static final class RecordingTrustManager extends X509ExtendedTrustManager {
        int checks;
        volatile boolean rejects;

        /** Returns a provider whose default trust manager factory returns this trust manager. */
        Provider asProvider() {
            var factory =
                    new TrustManagerFactorySpi() {
                        @Override
                        protected void engineInit(KeyStore store) {}

                        @Override
                        protected void engineInit(ManagerFactoryParameters parameters) {}

                        @Override
                        protected TrustManager[] engineGetTrustManagers() {
                            return new TrustManager[] {RecordingTrustManager.this};
                        }
                    };
            String algorithm = TrustManagerFactory.getDefaultAlgorithm();
            return new Provider("test-trust", "1", "") {
                {
                    putService(
                            new Service(this, "TrustManagerFactory", algorithm, "", null, null) {
                                @Override
                                public Object newInstance(Object parameter) {
                                    return factory;
                                }
                            });
                }
            };
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type)
                throws CertificateException {
            if (rejects) {
                throw new CertificateException("expired");
            }
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            checkClientTrusted(chain, type);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            checkClientTrusted(chain, type);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) {
            checks++;
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) {
            checks++;
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) {
            checks++;
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
