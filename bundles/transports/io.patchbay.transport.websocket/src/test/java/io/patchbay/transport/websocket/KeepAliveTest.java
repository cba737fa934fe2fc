package io.patchbay.transport.websocket;

import static io.patchbay.transport.websocket.WsClient.FIN;
import static io.patchbay.transport.websocket.WsClient.PING;
import static io.patchbay.transport.websocket.WsClient.PONG;
import static io.patchbay.transport.websocket.WsClient.frame;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.testkit.RecordingConnectionHandler;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;

class KeepAliveTest extends WsTest {
    @Test
    @Timeout(30) // without the setting, the default would have the same effect later
    void pingsIdlePeer() throws IOException {
        configure("ping.interval", "50ms", "ping.timeout", "1m");
        try (WsClient client = connect("json")) {
            for (int i = 0; i < 5; i++) {
                assertThat(client.readFrame().bits()).isEqualTo(FIN | PING);
                client.write(frame(FIN | PONG, ""));
            }
            assertThat(router.nextHandler().isClosed()).isFalse();
        }
    }

    @Test
    @Timeout(30) // without the setting, the default would have the same effect later
    void closesConnectionOnPingTimeout() throws IOException {
        configure("ping.interval", "50ms", "ping.timeout", "50ms");
        try (WsClient client = connect("json")) {
            assertThat(client.readFrame().bits()).isEqualTo(FIN | PING);

            assertThat(client.assertCloses(CloseCode.POLICY_VIOLATION)).contains("ping");
            RecordingConnectionHandler peer = router.nextHandler();
            client.disconnect();
            peer.awaitClosed();
        }
    }
}
