package io.patchbay.transport.rawsocket;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/** Runs the transport contract over a Unix domain socket, plus tests of the socket file. */
@DisabledOnOs(OS.WINDOWS)
@Tag("slow")
class OverUnixSocketTest extends RawSocketTransportTest {
    @TempDir Path directory;
    private int serverCount;

    @Override
    String[] settings() {
        return settings("auto", "contract" + serverCount++ + ".sock");
    }

    @ParameterizedTest
    @ValueSource(strings = {"auto", "nio"})
    void setsPermissionsAndDeletesFileOnClose(String io) throws IOException {
        Path file = directory.resolve("own.sock");
        try (var server = new RawSocketTestServer(router, settings(io, "own.sock"));
                RawClient client = RawClient.connectAndHandshake(server.address())) {
            assertThat(server.address()).isEqualTo(UnixDomainSocketAddress.of(file));
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                    .isEqualTo("rw-rw----");
            var info = router.nextHandler().connection().info();
            assertThat(info.remote()).isInstanceOf(UnixDomainSocketAddress.class);
            assertThat(info.address()).isEmpty();
            assertThat(client).isNotNull();
        }
        assertThat(file).doesNotExist();
    }

    @Test
    void replacesStaleSocketFile() throws IOException {
        Path file = directory.resolve("stale.sock");
        try (var stale = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            stale.bind(UnixDomainSocketAddress.of(file));
        }
        assertThat(file).exists();

        try (var server = new RawSocketTestServer(router, settings("auto", "stale.sock"));
                RawClient client = RawClient.connectAndHandshake(server.address())) {
            assertThat(client).isNotNull();
        }
    }

    @Test
    void preservesSocketFileInUse() throws IOException {
        Path file = directory.resolve("busy.sock");
        try (var other = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            other.bind(UnixDomainSocketAddress.of(file));

            assertThat(RawSocketTestServer.startupError(router, settings("auto", "busy.sock")))
                    .contains("unix.path = " + file)
                    .contains("already in use");
            assertThat(file).exists();
        }
    }

    @Test
    void preservesRegularFileAtSocketPath() throws IOException {
        Path file = Files.writeString(directory.resolve("note.sock"), "precious");

        assertThat(RawSocketTestServer.startupError(router, settings("auto", "note.sock")))
                .contains("not a socket");
        assertThat(file).hasContent("precious");
    }

    @Test
    void listensOnTcpAndUnixSocketTogether() throws IOException {
        String path = directory.resolve("both.sock").toString();
        try (var server = new RawSocketTestServer(router, "unix.path", path);
                RawClient tcp =
                        RawClient.connectAndHandshake(server.transport().addresses().get(0));
                RawClient unix =
                        RawClient.connectAndHandshake(server.transport().addresses().get(1))) {
            assertThat(tcp).isNotNull();
            assertThat(unix).isNotNull();
        }
    }

    private String[] settings(String io, String file) {
        return new String[] {
            "io.transport", io, "port", "-1", "unix.path", directory.resolve(file).toString()
        };
    }
}
