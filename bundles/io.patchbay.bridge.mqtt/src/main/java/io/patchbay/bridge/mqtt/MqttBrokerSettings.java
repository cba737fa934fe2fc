package io.patchbay.bridge.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.outbound.ConnectionSettings;
import io.patchbay.api.outbound.OutboundClient;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The settings of a link.
 *
 * @param clientIdPrefix the prefix of generated client IDs
 * @param isMqtt5 whether to use MQTT 5 instead of 3.1.1
 * @param client opens the sockets; the link owns it
 * @param maxPacketBytes the size of the largest packet that may be sent
 * @param hasMonitor whether the link has a connection of its own, which also registers the will
 */
record MqttBrokerSettings(
        String clientIdPrefix,
        boolean isMqtt5,
        FailoverEndpoints endpoints,
        ConnectionSettings connection,
        OutboundClient client,
        @Nullable String username,
        byte[] password,
        int keepAliveSeconds,
        int maxPacketBytes,
        boolean hasMonitor,
        MqttSessionOptions.@Nullable Will will) {
    /** The largest Remaining Length that MQTT can encode. */
    static final int MAX_PACKET_BYTES = 268_435_455;

    private static final int MIN_PACKET_BYTES = 64;
    private static final int MAX_KEEP_ALIVE_S = 65_535;
    private static final String ENDPOINT = "endpoint";

    static MqttBrokerSettings of(String name, ConfigReader settings, OutboundClient client) {
        ConnectionSettings connection = ConnectionSettings.read(settings);
        List<MqttEndpoint> endpoints =
                readEndpoints(settings, settings.getBoolean("tls", connection.hasTlsFiles()));
        requireUsableCredentials(settings, connection, endpoints);
        boolean hasMonitor = settings.getBoolean("monitor", true);
        MqttSessionOptions.Will will = readWill(settings.getSection("will"));
        if (will != null && !hasMonitor) {
            throw settings.invalid("monitor", "true, because that connection registers the will");
        }
        long keepAlive = settings.getDuration("keep_alive", Duration.ofSeconds(30)).toSeconds();
        if (keepAlive > MAX_KEEP_ALIVE_S) {
            throw settings.invalid("keep_alive", "at most " + MAX_KEEP_ALIVE_S + "s");
        }
        byte[] password = settings.getString("password", "").getBytes(UTF_8);
        if (password.length > MqttStringValidator.MAX_BYTES) {
            throw settings.get("password").invalidSecret("at most 65535 bytes");
        }
        return new MqttBrokerSettings(
                readClientIdPrefix(name, settings),
                settings.getChoice("version", "5", "3.1.1").equals("5"),
                new FailoverEndpoints(endpoints),
                connection,
                client,
                MqttStringValidator.read(settings, "username"),
                password,
                (int) keepAlive,
                (int)
                        settings.getSize(
                                "packet_bytes_max",
                                MAX_PACKET_BYTES,
                                MIN_PACKET_BYTES,
                                MAX_PACKET_BYTES),
                hasMonitor,
                will);
    }

    private static void requireUsableCredentials(
            ConfigReader settings, ConnectionSettings connection, List<MqttEndpoint> endpoints) {
        if (endpoints.stream().anyMatch(MqttEndpoint::isWebSocket)) {
            return;
        }
        if (!connection.headers().isEmpty()) {
            throw settings.get(ConnectionSettings.HEADERS)
                    .error("needs a ws:// or wss:// endpoint");
        }
        if (connection.oauth().isEnabled()
                && (!settings.has("username") || settings.has("password"))) {
            throw settings.get(ConnectionSettings.OAUTH)
                    .error("needs a username and no password, or a ws:// or wss:// endpoint");
        }
    }

    private static String readClientIdPrefix(String link, ConfigReader settings) {
        return Objects.requireNonNullElse(
                MqttStringValidator.read(settings, "client_id"), "patchbay-" + link);
    }

    /** Like {@link #clientId(String, String)}, but reads only the setting that it needs. */
    static String clientId(
            String link, ConfigReader settings, @Nullable String exact, String name) {
        return exact == null ? readClientIdPrefix(link, settings) + "-" + name : exact;
    }

    /** Returns the client ID combined with each address. Reads no TLS files. */
    static Set<String> qualifiedClientIds(
            String link, ConfigReader settings, @Nullable String exact, String name) {
        String id = clientId(link, settings, exact, name);
        return addresses(settings).stream()
                .map(address -> id + "@" + address)
                .collect(Collectors.toSet());
    }

    /** Returns the host and port of each endpoint, sorted. */
    static List<String> addresses(ConfigReader settings) {
        return readEndpoints(settings, false).stream()
                .map(MqttEndpoint::normalizedAddress)
                .sorted()
                .toList();
    }

    private static List<MqttEndpoint> readEndpoints(ConfigReader settings, boolean requiresTls) {
        var endpoints = new ArrayList<MqttEndpoint>();
        for (String address : settings.getStringList(ENDPOINT)) {
            MqttEndpoint endpoint =
                    MqttEndpoint.parse(address, requiresTls)
                            .orElseThrow(() -> invalidEndpoint(settings));
            if (requiresTls && !endpoint.isSecure()) {
                throw settings.get(ENDPOINT)
                        .invalidSecret("mqtts:// or wss://, because TLS is configured");
            }
            endpoints.add(endpoint);
        }
        if (endpoints.isEmpty()) {
            throw invalidEndpoint(settings);
        }
        return endpoints;
    }

    /** Does not quote the value, which may contain credentials. */
    private static ConfigException invalidEndpoint(ConfigReader settings) {
        return settings.get(ENDPOINT)
                .invalidSecret(
                        "broker addresses without credentials, such as mqtt.example.com:1883 or"
                                + " wss://mqtt.example.com/mqtt");
    }

    private static MqttSessionOptions.@Nullable Will readWill(ConfigReader will) {
        String topic = MqttStringValidator.read(will, "topic");
        if (topic == null) {
            return null;
        }
        if (!TopicFilters.isValidName(topic)) {
            throw will.invalid("topic", "a topic name without wildcards");
        }
        byte[] payload = will.getString("payload", "").getBytes(UTF_8);
        if (payload.length > MqttStringValidator.MAX_BYTES) {
            throw will.get("payload").error("is longer than 65535 bytes");
        }
        return new MqttSessionOptions.Will(
                topic, payload, will.getInt("qos", 1, 0, 2), will.getBoolean("retain", false));
    }

    /** Returns whether each connection needs an OAuth token as its password. */
    boolean needsTokenAsPassword() {
        return connection.oauth().isEnabled() && username != null && password.length == 0;
    }

    MqttBrokerSettings withPassword(String token) {
        return new MqttBrokerSettings(
                clientIdPrefix,
                isMqtt5,
                endpoints,
                connection,
                client,
                username,
                token.getBytes(UTF_8),
                keepAliveSeconds,
                maxPacketBytes,
                hasMonitor,
                will);
    }

    /** Returns the exact client ID if there is one, and otherwise generates one from the name. */
    String clientId(@Nullable String exact, String name) {
        return exact == null ? clientIdPrefix + "-" + name : exact;
    }
}
