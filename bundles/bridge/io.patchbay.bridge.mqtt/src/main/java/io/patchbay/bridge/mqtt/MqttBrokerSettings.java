package io.patchbay.bridge.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.outbound.ConnectionSettings;
import io.patchbay.api.outbound.OutboundClient;

import org.jspecify.annotations.Nullable;

/**
 * What the connections of an open link share.
 *
 * @param clientIdPrefix the prefix of generated client IDs
 * @param isMqtt5 whether to use MQTT 5 instead of 3.1.1
 * @param client opens the sockets; the link owns it
 * @param maxPacketBytes the size of the largest packet that may be sent
 * @param hasMonitor whether the link has a connection of its own, which also registers the will
 * @param birth the message that this connection publishes whenever it has connected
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
        MqttSessionOptions.@Nullable Will will,
        @Nullable OutboundMessage birth) {
    /** The largest Remaining Length that MQTT can encode. */
    static final int MAX_PACKET_BYTES = 268_435_455;

    static MqttBrokerSettings of(String name, MqttLinkSettings link, OutboundClient client) {
        return new MqttBrokerSettings(
                link.identity().prefix(name),
                link.version().equals("5"),
                new FailoverEndpoints(link.endpoints()),
                link.connection(),
                client,
                link.username().orElse(null),
                link.password().orElse("").getBytes(UTF_8),
                (int) link.keepAlive().toSeconds(),
                link.maxPacketBytes(),
                link.hasMonitor(),
                link.will().toMessage().orElse(null),
                link.birth().toMessage().orElse(null));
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
                will,
                birth);
    }

    /** Returns the exact client ID if there is one, and otherwise generates one from the name. */
    String clientId(@Nullable String exact, String name) {
        return exact == null ? clientIdPrefix + "-" + name : exact;
    }
}
