package io.patchbay.bridge.mqtt;

import static io.patchbay.api.config.SettingsBinder.require;
import static io.patchbay.api.config.SettingsBinder.requireSecret;

import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.api.config.SettingsBinder;
import io.patchbay.api.outbound.ConnectionSettings;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The settings of a link. */
record MqttLinkSettings(
        Identity identity,
        @Setting(
                        key = "version",
                        byDefault = "5",
                        choices = {"5", "3.1.1"})
                @Description("MQTT version.")
                String version,
        @Setting(key = "username") @Description("User name at the broker.")
                Optional<String> username,
        @Setting(key = "password", secret = true) @Description("Password of the user.")
                Optional<String> password,
        @Setting(key = "tls")
                @Description(
                        "Whether all addresses must use TLS. If empty, whether a TLS file is set.")
                Optional<Boolean> tls,
        @Setting(key = "keep_alive", byDefault = "30s", max = "65535s")
                @Description("MQTT keep-alive interval.")
                Duration keepAlive,
        @Setting(
                        key = "packet_bytes_max",
                        byDefault = MqttLinkSettings.MAX_PACKET,
                        min = "64B",
                        max = MqttLinkSettings.MAX_PACKET)
                @Description("Size limit of an outbound message.")
                int maxPacketBytes,
        @Setting(key = "monitor", byDefault = "true")
                @Description("Whether the link opens a connection of its own.")
                boolean hasMonitor,
        Will will,
        Birth birth,
        ConnectionSettings connection) {
    static final String MAX_PACKET = MqttBrokerSettings.MAX_PACKET_BYTES + "B";

    private static final String ENDPOINT = "endpoint";

    /**
     * The settings that identify the sessions of a link. They are bound alone while others lack a
     * secret.
     */
    record Identity(
            @Setting(key = ENDPOINT)
                    @Description(
                            "Addresses of the broker, such as `localhost:1883` or `wss://example.com/mqtt`.")
                    List<String> endpoints,
            @Setting(key = "client_id")
                    @Description("Prefix of generated client IDs. If empty, `patchbay-<link>`.")
                    Optional<String> clientIdPrefix) {
        Identity {
            requireSecret(
                    !endpoints.isEmpty()
                            && endpoints.stream()
                                    .allMatch(it -> MqttEndpoint.parse(it, false).isPresent()),
                    ENDPOINT,
                    "broker addresses without credentials, such as mqtt.example.com:1883 or"
                            + " wss://mqtt.example.com/mqtt");
            MqttStringValidator.requireValid(clientIdPrefix, "client_id");
        }

        static Identity of(ConfigReader settings) {
            return SettingsBinder.bind(Identity.class, settings);
        }

        List<MqttEndpoint> parseEndpoints(boolean usesTls) {
            return endpoints.stream()
                    .map(it -> MqttEndpoint.parse(it, usesTls).orElseThrow())
                    .toList();
        }

        /** Returns the host and port of each endpoint, sorted. */
        List<String> addresses() {
            return parseEndpoints(false).stream()
                    .map(MqttEndpoint::normalizedAddress)
                    .sorted()
                    .toList();
        }

        String prefix(String link) {
            return clientIdPrefix.orElse("patchbay-" + link);
        }

        /**
         * Returns the exact client ID if there is one, and otherwise generates one from the name.
         */
        String clientId(String link, Optional<String> exact, String name) {
            return exact.orElse(prefix(link) + "-" + name);
        }

        /** Returns the client ID combined with each address. */
        Set<String> qualifiedClientIds(String link, Optional<String> exact, String name) {
            String id = clientId(link, exact, name);
            return addresses().stream()
                    .map(address -> id + "@" + address)
                    .collect(Collectors.toSet());
        }
    }

    /** The will message, which is unused without a topic. */
    record Will(
            @Setting(key = "will.topic") @Description("Topic of the will message.")
                    Optional<String> topic,
            @Setting(key = "will.payload") @Description("Payload of the will message.")
                    Optional<byte[]> payload,
            @Setting(key = "will.qos", byDefault = "1", max = "2")
                    @Description("QoS level of the will message.")
                    int qos,
            @Setting(key = "will.retain", byDefault = "false")
                    @Description("Whether the will message is retained.")
                    boolean retain) {
        Will {
            requireValidMessage("will", topic, payload);
        }

        Optional<MqttSessionOptions.Will> toMessage() {
            return topic.map(
                    it ->
                            new MqttSessionOptions.Will(
                                    it, payload.orElse(new byte[0]), qos, retain));
        }
    }

    /** The message that is published after connecting, which is unused without a topic. */
    record Birth(
            @Setting(key = "birth.topic")
                    @Description("Topic of the birth message, which is published after connecting.")
                    Optional<String> topic,
            @Setting(key = "birth.payload") @Description("Payload of the birth message.")
                    Optional<byte[]> payload,
            @Setting(key = "birth.qos", byDefault = "1", max = "2")
                    @Description("QoS level of the birth message.")
                    int qos,
            @Setting(key = "birth.retain", byDefault = "false")
                    @Description("Whether the birth message is retained.")
                    boolean retain) {
        Birth {
            requireValidMessage("birth", topic, payload);
        }

        Optional<OutboundMessage> toMessage() {
            byte[] bytes = payload.orElse(new byte[0]);
            return topic.map(
                    it -> new OutboundMessage(it, bytes, qos, retain, PublishProperties.NONE));
        }
    }

    MqttLinkSettings {
        boolean requiresTls = tls.orElse(connection.hasTlsFiles());
        List<MqttEndpoint> endpoints = identity.parseEndpoints(requiresTls);
        requireSecret(
                !requiresTls || endpoints.stream().allMatch(MqttEndpoint::isSecure),
                ENDPOINT,
                "mqtts:// or wss://, because TLS is configured");
        if (endpoints.stream().noneMatch(MqttEndpoint::isWebSocket)) {
            require(
                    connection.headers().isEmpty(),
                    ConnectionSettings.HEADERS,
                    "no headers without a ws:// or wss:// endpoint");
            require(
                    !connection.oauth().isEnabled() || (username.isPresent() && password.isEmpty()),
                    ConnectionSettings.OAUTH,
                    "a username and no password, or a ws:// or wss:// endpoint");
        }
        require(
                connection.headers().keySet().stream().noneMatch("host"::equalsIgnoreCase),
                ConnectionSettings.HEADERS,
                "no Host header, because the endpoint determines it");
        require(
                hasMonitor || will.topic().isEmpty(),
                "monitor",
                "true, because that connection registers the will");
        require(
                hasMonitor || birth.topic().isEmpty(),
                "monitor",
                "true, because that connection publishes the birth message");
        MqttStringValidator.requireValid(username, "username");
        MqttStringValidator.requireFits(
                password.map(it -> it.getBytes(StandardCharsets.UTF_8)), "password");
    }

    private static void requireValidMessage(
            String key, Optional<String> topic, Optional<byte[]> payload) {
        MqttStringValidator.requireValid(topic, key + ".topic");
        require(
                topic.map(TopicFilters::isValidName).orElse(payload.isEmpty()),
                key + ".topic",
                "a topic name without wildcards");
        MqttStringValidator.requireFits(payload, key + ".payload");
    }

    static MqttLinkSettings of(ConfigReader settings) {
        return SettingsBinder.bind(MqttLinkSettings.class, settings);
    }

    List<MqttEndpoint> endpoints() {
        return identity.parseEndpoints(tls.orElse(connection.hasTlsFiles()));
    }

    /** Omits the password. */
    @Override
    public String toString() {
        return "MQTT link to " + endpoints();
    }
}
