package io.patchbay.bridge.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.clients.producer.Producer;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.Properties;

class KafkaClientVersionTest {
    @Test
    void clientIsTheReviewedVersion() throws IOException {
        var properties = new Properties();
        try (var input = Producer.class.getResourceAsStream("/kafka/kafka-version.properties")) {
            properties.load(input);
        }

        assertThat(properties.getProperty("version"))
                .as("compare NetworkReceive and FetchLimits with the new client; see README.md")
                .isEqualTo("4.4.0");
    }
}
