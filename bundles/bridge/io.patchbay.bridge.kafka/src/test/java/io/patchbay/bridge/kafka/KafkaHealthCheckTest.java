package io.patchbay.bridge.kafka;

import static io.patchbay.testsupport.Timeouts.await;

import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;

class KafkaHealthCheckTest {
    @Test
    void replacesAdminClientWhoseThreadHasEnded() {
        Map<String, Object> config = Map.of("bootstrap.servers", "127.0.0.1:1");
        Admin ended = Admin.create(config);
        ended.close();
        var clients = new ArrayDeque<>(List.of(ended));

        try (var check =
                new KafkaHealthCheck(
                        () -> clients.isEmpty() ? Admin.create(config) : clients.remove(),
                        1,
                        Duration.ofSeconds(10),
                        KafkaErrorClassifier::describe)) {
            await().until(() -> check.admin() != ended);
        }
    }
}
