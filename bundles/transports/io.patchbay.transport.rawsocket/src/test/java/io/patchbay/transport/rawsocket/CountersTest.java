package io.patchbay.transport.rawsocket;

import static io.patchbay.testsupport.Timeouts.await;

import static org.assertj.core.api.Assertions.assertThat;

import io.patchbay.api.metrics.MetricSource.Sink;
import io.patchbay.testkit.RecordingAcceptor;
import io.patchbay.testkit.StubSerializer;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

class CountersTest {
    private final RecordingAcceptor router = new RecordingAcceptor(StubSerializer.MSGPACK);
    private final RawSocketTestServer server =
            new RawSocketTestServer(router, "connections.max", "2");

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void countsConnectionsTrafficAndViolations() throws IOException {
        router.echo();
        try (RawClient good = RawClient.connectAndHandshake(server.address());
                RawClient bad = RawClient.connect(server.address());
                RawClient third = RawClient.connect(server.address())) {
            good.send(new byte[] {1, 2, 3});
            good.receive();
            third.assertRefused(4);
            bad.write(0);
            bad.assertClosed();
            good.write(0xff, 0, 0, 0);
            good.assertClosed();
        }
        await().until(() -> value("connections") == 0);

        assertThat(value("connections_accepted_total")).isEqualTo(3);
        assertThat(value("connections_rejected_total not_raw_socket")).isEqualTo(1);
        assertThat(value("connections_rejected_total too_many_connections")).isEqualTo(1);
        assertThat(value("connections_rejected_total timeout")).isZero();
        assertThat(value("violations_total")).isEqualTo(1);
        assertThat(value("frames_received_total")).isEqualTo(1);
        assertThat(value("frames_sent_total")).isEqualTo(1);
        assertThat(value("bytes_received_total")).isEqualTo(11);
        assertThat(value("bytes_sent_total")).isEqualTo(7);
    }

    @Test
    void isReadyOnlyWhileListening() {
        assertThat(server.transport().unmetCondition()).isEmpty();
        server.transport().stopAccepting();

        assertThat(server.transport().unmetCondition()).contains("rawsocket-test to listen");
    }

    private double value(String name) {
        Map<String, Double> values = new ConcurrentHashMap<>();
        server.transport()
                .collect(
                        new Sink() {
                            @Override
                            public void counter(
                                    String metric, String help, double value, String... labels) {
                                put(values, metric, value, labels);
                            }

                            @Override
                            public void gauge(
                                    String metric, String help, double value, String... labels) {
                                put(values, metric, value, labels);
                            }
                        });
        return values.get(name);
    }

    private static void put(
            Map<String, Double> values, String metric, double value, String... labels) {
        if (metric.startsWith("patchbay_transport_")) {
            values.put(key(metric, labels), value);
        }
    }

    private static String key(String metric, String... labels) {
        assertThat(List.of(labels).subList(0, 4))
                .containsExactly("transport", "rawsocket", "listener", "rawsocket-test");
        String name = metric.replace("patchbay_transport_", "");
        // Prometheus treats a label with an empty value as absent.
        return labels.length == 6 && !labels[5].isEmpty() ? name + " " + labels[5] : name;
    }
}
