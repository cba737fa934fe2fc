package io.patchbay.transport.websocket;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.support.health.NodeHealth;
import io.patchbay.support.health.Problem;
import io.patchbay.support.health.ProblemKind;
import io.patchbay.testkit.RecordingConnectionHandler;
import io.patchbay.wamp.WampError;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;

class ReconfigurationTest extends WsTest {
    @Test
    void appliesNewLimitsOnlyToNewConnections() throws IOException {
        router.echo();
        try (WsClient before = connect("msgpack")) {
            server().modify("message.limit", "128B");

            before.send(new byte[1_000]);
            assertThat(before.receive()).hasSize(1_000);
            try (WsClient after = connect("msgpack")) {
                after.send(new byte[129]);
                after.assertCloses(CloseCode.TOO_BIG);
            }
        }
    }

    @Test
    void shutsDownSessionsWhenPathChanges() throws IOException {
        try (WsClient client = connect("msgpack")) {
            RecordingConnectionHandler peer = router.nextHandler();
            server().modify("path", "/wamp");

            assertThat(peer.nextShutDown()).isEqualTo(WampError.SYSTEM_SHUTDOWN);
            client.assertCloseFrame(1001);
        }
        try (WsClient client = WsClient.connect(server().address())) {
            assertThat(client.request("wamp.2.json")).startsWith("HTTP/1.1 404 ");
        }
    }

    @Test
    void closesListenerWhenEndpointIsUnmounted() {
        assertThat(server().listener().addresses()).isNotEmpty();

        server().modify("listener", "other");
        assertThat(server().listener().addresses()).isEmpty();

        server().modify("listener", "public");
        assertThat(server().listener().addresses()).isNotEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "path, ws",
        "listener, ''",
        "origins, 'loopback, http:/example.com'",
        "message.limit, 12B",
        "message.limit, lots",
        "frame.timeout, 0",
        "ping.interval, -1",
        "ping.timeout, 0",
        "compression, maybe",
        "compression.threshold, -1",
    })
    void keepsConfigurationAfterInvalidUpdate(String key, String value) throws IOException {
        router.echo();
        try (WsClient client = connect("msgpack")) {
            server().modify(key, value);

            client.send(new byte[] {1});
            assertThat(client.receive()).containsExactly(1);
        }
        assertThat(NodeHealth.problems())
                .extracting(Problem::kind)
                .containsExactly(ProblemKind.CONFIG_REJECTED);
        connect("json").close();
    }

    @Test
    void reportsInvalidInitialConfigurationAndRecovers() throws IOException {
        configure("path", "ws");
        assertThat(NodeHealth.problems())
                .singleElement()
                .satisfies(
                        problem ->
                                assertThat(problem.message())
                                        .contains(
                                                "io.patchbay.transport.websocket.cfg: path = ws"));

        server().modify("path", "/ws");

        assertThat(NodeHealth.problems()).isEmpty();
        connect("json").close();
    }

    @Test
    void countsConnectionsAndTraffic() throws IOException {
        try (WsClient client = connect("msgpack")) {
            client.send(new byte[100]);
            RecordingConnectionHandler peer = router.nextHandler();
            peer.nextMessage();
            peer.send(new byte[200]);
            client.receive();

            assertThat(metric("patchbay_transport_connections")).isEqualTo(1);
            assertThat(metric("patchbay_transport_connections_accepted_total")).isEqualTo(1);
            assertThat(metric("patchbay_transport_bytes_received_total")).isEqualTo(106);
            assertThat(metric("patchbay_transport_frames_received_total")).isEqualTo(1);
            assertThat(metric("patchbay_transport_bytes_sent_total")).isEqualTo(204);
            assertThat(metric("patchbay_transport_frames_sent_total")).isEqualTo(1);
        }
        await().untilAsserted(() -> assertThat(metric("patchbay_transport_connections")).isZero());
    }
}
