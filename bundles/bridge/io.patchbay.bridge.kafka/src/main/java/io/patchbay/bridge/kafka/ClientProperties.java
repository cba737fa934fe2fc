package io.patchbay.bridge.kafka;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.bridge.kafka.KafkaLinkSettings.Cluster;

import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.SecurityConfig;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.JaasContext;
import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Validates the {@code properties} of a link. A link may select code that the operator has
 * deployed, but must not be able to run any other.
 */
final class ClientProperties {
    private static final String EXTENSION =
            "a class of the Kafka client, or an extension of it that a deployed bundle exports";

    /** The properties that list classes, although their type does not say so. */
    private static final Set<String> CLASS_LISTS =
            Set.of(
                    ProducerConfig.INTERCEPTOR_CLASSES_CONFIG,
                    CommonClientConfigs.METRIC_REPORTER_CLASSES_CONFIG,
                    ConsumerConfig.PARTITION_ASSIGNMENT_STRATEGY_CONFIG,
                    SecurityConfig.SECURITY_PROVIDERS_CONFIG);

    private ClientProperties() {}

    /**
     * Checks the properties that Kafka defines, and makes the classes that they name available.
     * Other properties may belong to an extension.
     */
    static void validate(Cluster cluster, ConfigReader settings) {
        Map<String, Object> properties = KafkaClientSettings.properties(cluster);
        ConfigReader section = settings.getSection("properties");
        for (String name : properties.keySet()) {
            if (name.startsWith(AbstractConfig.CONFIG_PROVIDERS_CONFIG)) {
                throw section.invalid(name, "no config provider; use a secret reference");
            }
            if (name.equals(SaslConfigs.SASL_KERBEROS_KINIT_CMD)) {
                throw section.invalid(name, "no command; use a keytab");
            }
        }
        if (properties.get(SaslConfigs.SASL_JAAS_CONFIG) instanceof String jaas) {
            validateJaas(jaas, section.get(SaslConfigs.SASL_JAAS_CONFIG));
        }
        if (!properties.isEmpty()) {
            // Kafka loads default and configured classes through the context class loader.
            KafkaClientFactory.run(() -> validateDefined(properties, section));
        }
    }

    private static void validateDefined(Map<String, Object> properties, ConfigReader section) {
        Stream.of(
                        AdminClientConfig.configDef(),
                        ProducerConfig.configDef(),
                        ConsumerConfig.configDef())
                .flatMap(definition -> definition.configKeys().values().stream())
                .filter(key -> properties.containsKey(key.name))
                .forEach(
                        key ->
                                validateProperty(
                                        key, properties.get(key.name), section.get(key.name)));
    }

    private static void validateJaas(String jaas, ConfigReader property) {
        String module;
        try {
            var config = Map.of(SaslConfigs.SASL_JAAS_CONFIG, new Password(jaas));
            module =
                    JaasContext.loadClientContext(config)
                            .configurationEntries()
                            .getFirst()
                            .getLoginModuleName();
        } catch (IllegalArgumentException | KafkaException e) {
            // The message of the exception may quote a part of the password.
            throw property.invalidSecret(
                    "one permitted login module in the form: Module required option=\"value\";");
        }
        if (!ClientClassLoader.SHARED.admit(module)) {
            throw property.invalidSecret("a login module that is " + EXTENSION);
        }
    }

    private static void validateProperty(
            ConfigDef.ConfigKey key, @Nullable Object value, ConfigReader property) {
        try {
            // This precedes parsing, which initializes the class.
            if (key.type == ConfigDef.Type.CLASS || CLASS_LISTS.contains(key.name)) {
                admitClasses(
                        (List<?>) ConfigDef.parseType(key.name, value, ConfigDef.Type.LIST),
                        property);
            }
            Object parsed = ConfigDef.parseType(key.name, value, key.type);
            if (key.validator != null) {
                key.validator.ensureValid(key.name, parsed);
            }
        } catch (ConfigException e) {
            String type = "a value of type " + key.type.name().toLowerCase(Locale.ROOT);
            String expected = key.validator == null ? type : type + ": " + key.validator;
            throw key.type.isSensitive()
                    ? property.invalidSecret(expected)
                    : property.invalid(expected);
        }
    }

    private static void admitClasses(List<?> names, ConfigReader property) {
        if (!names.stream().map(String::valueOf).allMatch(ClientClassLoader.SHARED::admit)) {
            throw property.invalid(EXTENSION);
        }
    }
}
