package io.patchbay.bridge.kafka;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.outbound.ConnectionSettings;

import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.security.oauthbearer.ClientJwtValidator;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.ScramLoginModule;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Builds the Kafka configuration shared by producers, consumers and admin clients: bootstrap
 * servers, TLS and SASL.
 */
final class KafkaClientSettings {
    /** Clients reconnect indefinitely, so a long backoff limits the load. */
    private static final int RECONNECT_BACKOFF_MAX_MS = 5000;

    private static final Pattern ENDPOINT = Pattern.compile("[^\\s@]+:([0-9]{1,5})");

    private static final int MAX_PORT = 65_535;

    /** Matches an endpoint in Bondy's syntax, for example {@code [{"127.0.0.1", 9092}]}. */
    private static final Pattern BONDY_ENDPOINT =
            Pattern.compile("\\{\\s*\"([^\"]+)\"\\s*,\\s*([0-9]{1,5})\\s*}");

    /** The property under which the client's plug-ins find the link's {@code OutboundClient}. */
    static final String OUTBOUND_CLIENT = "patchbay.outbound.client";

    private KafkaClientSettings() {}

    /** Returns the configuration, to which the caller adds the {@link #OUTBOUND_CLIENT}. */
    static Map<String, Object> of(String name, ConfigReader settings) {
        var config = new HashMap<String, Object>();
        config.put(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG, endpoints(settings));
        config.put(CommonClientConfigs.CLIENT_ID_CONFIG, "patchbay-" + name);
        config.put(CommonClientConfigs.RECONNECT_BACKOFF_MAX_MS_CONFIG, RECONNECT_BACKOFF_MAX_MS);
        ConnectionSettings connection = ConnectionSettings.read(settings);
        configureConnection(settings, connection, config);
        boolean tls = configureTls(settings, connection, config);
        boolean sasl = configureSasl(settings, connection, config);
        if (ownTokenUrl(settings).isPresent()) {
            useClientJwtValidator(config);
        }
        config.put(
                CommonClientConfigs.SECURITY_PROTOCOL_CONFIG,
                (sasl ? "SASL_" : "") + (tls ? "SSL" : "PLAINTEXT"));
        config.putAll(properties(settings));
        return Map.copyOf(config);
    }

    /** Converts numbers to text, because Kafka accepts only one number class per property. */
    static Map<String, Object> properties(ConfigReader settings) {
        var properties = new HashMap<>(settings.getSection("properties").asMap());
        properties.values().removeIf(Objects::isNull);
        properties.replaceAll((name, value) -> value instanceof Number ? value.toString() : value);
        return properties;
    }

    static List<String> endpoints(ConfigReader settings) {
        List<String> endpoints = settings.getStringList("endpoints");
        if (settings.value("endpoints") instanceof String text && text.startsWith("[")) {
            Stream<MatchResult> matches = BONDY_ENDPOINT.matcher(text).results();
            endpoints = matches.map(match -> match.group(1) + ":" + match.group(2)).toList();
        }
        if (endpoints.isEmpty() || !endpoints.stream().allMatch(KafkaClientSettings::isEndpoint)) {
            String expected = "broker addresses such as kafka.example.com:9092";
            throw String.valueOf(settings.value("endpoints")).contains("@")
                    ? settings.get("endpoints").invalidSecret(expected + ", without credentials")
                    : settings.invalid("endpoints", expected);
        }
        return endpoints;
    }

    private static boolean isEndpoint(String text) {
        Matcher matcher = ENDPOINT.matcher(text);
        return matcher.matches() && Integer.parseInt(matcher.group(1)) <= MAX_PORT;
    }

    private static void configureConnection(
            ConfigReader settings, ConnectionSettings connection, Map<String, Object> config) {
        if (!connection.headers().isEmpty()) {
            throw settings.get(ConnectionSettings.HEADERS).error("does not apply to Kafka");
        }
        if (connection.proxy().isPresent() && !connection.oauth().isEnabled()) {
            throw settings.get(ConnectionSettings.PROXY)
                    .error(
                            "applies only to the oauth endpoint; the Kafka client cannot use a proxy");
        }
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
            ConfigReader settings, ConnectionSettings connection, Map<String, Object> config) {
        Optional<String> ownSetup =
                properties(settings).keySet().stream()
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
        return settings.getBoolean("tls", connection.hasTlsFiles());
    }

    private static boolean configureSasl(
            ConfigReader settings, ConnectionSettings connection, Map<String, Object> config) {
        boolean hasOAuth = connection.oauth().isEnabled();
        String mechanism =
                hasOAuth
                        ? settings.getChoice("sasl", "oauthbearer")
                        : settings.getChoice(
                                "sasl",
                                "none",
                                "plain",
                                "scram-sha-256",
                                "scram-sha-512",
                                "oauthbearer");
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

    private static String passwordJaasConfig(Class<?> module, ConfigReader settings) {
        String username = quote(settings.getString("username"));
        String password = quote(settings.getString("password"));
        return module.getName() + " required username=" + username + " password=" + password + ";";
    }

    /** Uses unsigned tokens, for brokers on a trusted network. */
    private static String unsignedJaasConfig(ConfigReader settings) {
        String subject = quote(settings.getString("username"));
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
    static Optional<String> ownTokenUrl(ConfigReader settings) {
        return Optional.ofNullable(
                        properties(settings).get(SaslConfigs.SASL_OAUTHBEARER_TOKEN_ENDPOINT_URL))
                .map(url -> url.toString().strip());
    }

    private static String quote(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }
}
