package io.patchbay.bridge.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.net.outbound.OutboundService;

import org.apache.kafka.clients.admin.AdminClientConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.HashMap;
import java.util.Map;

class KafkaValidationTest {
    private final KafkaConnector connector = new KafkaConnector(OutboundService.standalone());

    @ParameterizedTest
    @CsvSource({
        "link, endpoints, a:99999",
        "link, endpoints, user:hunter2@a:9092",
        "link, endpoints, user:hunter2@a",
        "link, tls_ca_file, missing.pem",
        "property, acks, 7",
        "property, max.poll.records, 0",
        "property, request.timeout.ms, soon",
        "property, security.protocol, x",
        "property, sasl.jaas.config, PlainLoginModule hunter2",
        "property, sasl.jaas.config, PlainLoginModule required password=hunter2",
        "property, sasl.jaas.config, com.sun.security.auth.module.JndiLoginModule required;",
        "property, sasl.jaas.config, com.sun.security.auth.module.KeyStoreLoginModule required;",
        "property, sasl.jaas.config, com.example.Absent required password=\"hunter2\";",
        "property, sasl.kerberos.kinit.cmd, /bin/sh",
        "property, config.providers, file",
        "property, config.providers.file.class, a.B",
        "property, partitioner.class, java.lang.Thread",
        "property, partitioner.class, com.example.Absent",
        "property, sasl.login.class, io.patchbay.bridge.kafka.FnvHash",
        "property, interceptor.classes, java.util.Timer",
        "property, metric.reporters, 'org.apache.kafka.common.metrics.JmxReporter,java.util.Timer'",
        "property, partition.assignment.strategy, java.util.Timer",
        "property, security.providers, java.util.Timer",
        "from, topics, a b",
        "from, group, ''",
        "action, topic, a/b"
    })
    void rejectsInvalidSettingWithoutConnecting(String section, String key, String value) {
        var values = new HashMap<String, Object>(Map.of("topics", "a"));
        values.put(key, value);
        ConfigReader reader = ConfigReader.of(values);

        assertThatThrownBy(
                        () -> {
                            switch (section) {
                                case "link" ->
                                        connector.validateSettings(
                                                ConfigReader.of(Map.of(key, value)));
                                case "property" ->
                                        connector.validateSettings(link(Map.of(key, value)));
                                case "from" -> SourceOptions.of(reader);
                                default -> connector.validateTopic(reader.get(key));
                            }
                        })
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("/" + key)
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void opensNoStoredLinkThatNamesForeignCode() {
        ConfigReader link = link(Map.of("metric.reporters", "java.util.Timer"));

        assertThatThrownBy(() -> connector.open("link", link))
                .hasMessageContaining("/properties/metric.reporters");
    }

    @ParameterizedTest
    @CsvSource({
        "partitioner.class, org.apache.kafka.clients.producer.RoundRobinPartitioner",
        "partition.assignment.strategy, org.apache.kafka.clients.consumer.StickyAssignor",
        "metric.reporters, ''",
        "sasl.jaas.config, com.sun.security.auth.module.Krb5LoginModule required;"
    })
    void acceptsClassOfTheClientWithAnyContextClassLoader(String key, String value) {
        Thread thread = Thread.currentThread();
        ClassLoader previous = thread.getContextClassLoader();
        thread.setContextClassLoader(ClassLoader.getPlatformClassLoader());
        try {
            connector.validateSettings(link(Map.of(key, value)));
        } finally {
            thread.setContextClassLoader(previous);
        }
    }

    @Test
    void rejectsReplies() {
        ConfigReader options = ConfigReader.of(Map.of("topics", "a"));

        assertThatThrownBy(() -> connector.validateSource(link(Map.of()), options, 1, true))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("does not support replies");
    }

    @ParameterizedTest
    @ValueSource(strings = {"consumer", "CONSUMER"})
    void rejectsConsumerGroupProtocolOnlyForInboundMappings(String protocol) {
        ConfigReader link = link(Map.of("group.protocol", protocol));
        ConfigReader options = ConfigReader.of(Map.of("topics", "a"));

        connector.validateSettings(link);
        connector.validateSink(link, ConfigReader.of(Map.of()));
        assertThatThrownBy(() -> connector.validateSource(link, options, 1, false))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("/properties/group.protocol")
                .hasMessageContaining("expected classic");
    }

    @Test
    void acceptsNumericAndCustomProperties() {
        ConfigReader link = link(Map.of("request.timeout.ms", 5000L, "acks", 1L, "custom", "a"));

        connector.validateSettings(link);

        var config = new AdminClientConfig(KafkaClientSettings.of("link", link));
        assertThat(config.getInt("request.timeout.ms")).isEqualTo(5000);
    }

    private static ConfigReader link(Map<String, Object> properties) {
        return ConfigReader.of(Map.of("endpoints", "a:9092", "properties", properties));
    }
}
