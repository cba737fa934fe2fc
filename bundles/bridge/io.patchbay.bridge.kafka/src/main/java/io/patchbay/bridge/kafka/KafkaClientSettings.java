package io.patchbay.bridge.kafka;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.outbound.ConnectionSettings;
import io.patchbay.bridge.kafka.KafkaLinkSettings.Cluster;

import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.security.oauthbearer.ClientJwtValidator;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.ScramLoginModule;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;

/**
 * Builds the Kafka configuration shared by producers, consumers and admin clients: bootstrap
 * servers, TLS and SASL.
 */
final class KafkaClientSettings {
    /** Clients reconnect indefinitely, so a long backoff limits the load. */
    private static final int RECONNECT_BACKOFF_MAX_MS = 5000;

    /** The property under which the client's plug-ins find the link's {@code OutboundClient}. */
    static final String OUTBOUND_CLIENT = "patchbay.outbound.client";

    private KafkaClientSettings() {}

    /** Returns the configuration, to which the caller adds the {@link #OUTBOUND_CLIENT}. */
    static Map<String, Object> of(String name, ConfigReader settings) {
        Cluster cluster = Cluster.of(settings);
        var config = new HashMap<String, Object>();
        config.put(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG, cluster.endpoints());
        config.put(CommonClientConfigs.CLIENT_ID_CONFIG, "patchbay-" + name);
        config.put(CommonClientConfigs.RECONNECT_BACKOFF_MAX_MS_CONFIG, RECONNECT_BACKOFF_MAX_MS);
        ConnectionSettings connection = cluster.connection();
        configureConnection(settings, connection, config);
        boolean tls = configureTls(settings, cluster, config);
        boolean sasl = configureSasl(cluster, config);
        if (ownTokenUrl(cluster).isPresent()) {
            useClientJwtValidator(config);
        }
        config.put(
                CommonClientConfigs.SECURITY_PROTOCOL_CONFIG,
                (sasl ? "SASL_" : "") + (tls ? "SSL" : "PLAINTEXT"));
        config.putAll(properties(cluster));
        return Map.copyOf(config);
    }

    /** Converts numbers to text, because Kafka accepts only one number class per property. */
    static Map<String, Object> properties(Cluster cluster) {
        var properties = new HashMap<>(cluster.properties());
        properties.values().removeIf(Objects::isNull);
        properties.replaceAll((name, value) -> value instanceof Number ? value.toString() : value);
        return properties;
    }

    private static void configureConnection(
            ConfigReader settings, ConnectionSettings connection, Map<String, Object> config) {
        if (settings.has(ConnectionSettings.CONNECT_TIMEOUT)) {
            long millis = connection.connectTimeout().toMillis();
            config.put(CommonClientConfigs.SOCKET_CONNECTION_SETUP_TIMEOUT_MS_CONFIG, millis);
            config.put(CommonClientConfigs.SOCKET_CONNECTION_SETUP_TIMEOUT_MAX_MS_CONFIG, millis);
        }
        if (connection.timeout().isPresent()) {
            int millis = (int) connection.timeout().get().toMillis();
            config.put(CommonClientConfigs.REQUEST_TIMEOUT_MS_CONFIG, millis);
        }
    }

    /** Properties such as key stores need Kafka's own TLS setup, which reloads nothing. */
    private static boolean configureTls(
            ConfigReader settings, Cluster cluster, Map<String, Object> config) {
        ConnectionSettings connection = cluster.connection();
        Optional<String> ownSetup =
                properties(cluster).keySet().stream()
                        .filter(name -> name.startsWith("ssl."))
                        .filter(
                                name ->
                                        !OutboundSslEngineFactory.SUPPORTED_PROPERTIES.contains(
                                                name))
                        .findFirst();
        if (ownSetup.isEmpty()) {
            config.put(SslConfigs.SSL_ENGINE_FACTORY_CLASS_CONFIG, OutboundSslEngineFactory.class);
        } else if (connection.hasTlsFiles()) {
            throw settings.getSection("properties")
                    .get(ownSetup.get())
                    .error("cannot be combined with tls_ca_file or tls_certificate_file");
        }
        return cluster.tls().orElse(connection.hasTlsFiles());
    }

    private static boolean configureSasl(Cluster settings, Map<String, Object> config) {
        boolean hasOAuth = settings.connection().oauth().isEnabled();
        String mechanism = settings.mechanism();
        if (mechanism.equals("none")) {
            return false;
        }
        String jaasConfig =
                switch (mechanism) {
                    case "plain" -> passwordJaasConfig(PlainLoginModule.class, settings);
                    case "oauthbearer" ->
                            hasOAuth
                                    ? configureClientCredentials(config)
                                    : unsignedJaasConfig(settings);
                    default -> passwordJaasConfig(ScramLoginModule.class, settings);
                };
        config.put(SaslConfigs.SASL_MECHANISM, mechanism.toUpperCase(Locale.ROOT));
        config.put(SaslConfigs.SASL_JAAS_CONFIG, jaasConfig);
        return true;
    }

    private static String passwordJaasConfig(Class<?> module, Cluster settings) {
        String username = quote(settings.username().orElseThrow());
        String password = quote(settings.password().orElseThrow());
        return module.getName() + " required username=" + username + " password=" + password + ";";
    }

    /** Uses unsigned tokens, for brokers on a trusted network. */
    private static String unsignedJaasConfig(Cluster settings) {
        String subject = quote(settings.username().orElseThrow());
        return OAuthBearerLoginModule.class.getName()
                + " required unsecuredLoginStringClaim_sub="
                + subject
                + ";";
    }

    /** Returns the JAAS configuration. */
    private static String configureClientCredentials(Map<String, Object> config) {
        config.put(SaslConfigs.SASL_OAUTHBEARER_JWT_RETRIEVER_CLASS, OutboundJwtRetriever.class);
        config.put(
                SaslConfigs.SASL_LOGIN_CALLBACK_HANDLER_CLASS,
                "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler");
        useClientJwtValidator(config);
        // Kafka shares a login, and thereby its token, between clients with equal configurations.
        String id = quote(UUID.randomUUID().toString());
        return OAuthBearerLoginModule.class.getName() + " required link=" + id + ";";
    }

    /** The default verifies signatures, which is the broker's task and needs another library. */
    private static void useClientJwtValidator(Map<String, Object> config) {
        config.put(
                SaslConfigs.SASL_OAUTHBEARER_JWT_VALIDATOR_CLASS,
                ClientJwtValidator.class.getName());
    }

    /** Returns the token URL in {@code properties}, which Kafka's own retrievers use. */
    static Optional<String> ownTokenUrl(Cluster cluster) {
        return Optional.ofNullable(
                        properties(cluster).get(SaslConfigs.SASL_OAUTHBEARER_TOKEN_ENDPOINT_URL))
                .map(url -> url.toString().strip());
    }

    private static String quote(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }
}
