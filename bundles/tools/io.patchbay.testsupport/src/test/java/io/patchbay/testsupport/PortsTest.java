package io.patchbay.testsupport;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.ServerSocket;

class PortsTest {
    @Test
    void keepsPortReservedWhileItsServerIsDown() throws IOException {
        int port = Ports.reserve();
        new ServerSocket(port).close();

        assertThat(Ports.tryReserve(port)).isFalse();
    }

    @Test
    void skipsPortOfAnotherServer() throws IOException {
        try (var server = new ServerSocket(0)) {
            assertThat(Ports.tryReserve(server.getLocalPort())).isFalse();
        }
    }
}
