package io.patchbay.itests.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.testsupport.TestCertificate;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;

import javax.net.ssl.SSLSocket;

/** Tests how the native TLS library is loaded inside the OSGi framework. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "BoringSSL is included only for Linux")
class TlsProviderIT {
    private static final String LIBRARY = "netty_tcnative";

    @TempDir private static Path keys;
    private static TestCertificate server;

    @TempDir private Path folder;

    @BeforeAll
    static void createCertificate() throws Exception {
        server = TestCertificate.create(keys, "router");
    }

    @Test
    void loadsBoringSslOnlyWhenListenerNeedsIt() throws Exception {
        try (RouterProcess router = RouterProcess.in(folder).start()) {
            Path maps = Path.of("/proc/" + router.handle().pid() + "/maps");
            addListenerAndConnect(router, "jdk", "jdk");
            assertThat(Files.readString(maps)).doesNotContain(LIBRARY);

            addListenerAndConnect(router, "native", "auto");
            assertThat(Files.readString(maps)).contains(LIBRARY);
            assertThat(router.log()).contains("native.cfg: using the BoringSSL TLS provider");
        }
    }

    @Test
    void fallsBackToJdkWithOneWarning() throws Exception {
        // Netty cannot extract its libraries to this directory.
        try (RouterProcess router =
                RouterProcess.in(folder, "-Dio.netty.native.workdir=/proc").start()) {
            addListenerAndConnect(router, "first", "auto");
            addListenerAndConnect(router, "second", "auto");

            assertThat(router.log()).containsOnlyOnce("BoringSSL").contains("falling back");
        }
    }

    private void addListenerAndConnect(RouterProcess router, String name, String provider)
            throws Exception {
        String settings =
                """
                host = 127.0.0.1
                port = 0
                tls.certificate.file = %s
                tls.key.file = %s
                tls.provider = %s
                """
                        .formatted(server.certificate(), server.key(), provider);
        Path complete = Files.writeString(router.base().resolve(name), settings);
        Files.move(complete, router.etc("io.patchbay.transport.rawsocket-" + name + ".cfg"));
        router.awaitLog("rawsocket-" + name, "listens on");
        var sockets = server.trusting(server).getSocketFactory();
        try (var socket =
                (SSLSocket) sockets.createSocket("127.0.0.1", router.port("rawsocket-" + name))) {
            socket.startHandshake();
        }
    }
}
