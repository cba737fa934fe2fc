package io.patchbay.bridge.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.security.GeneralSecurityException;
import java.time.Duration;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;

/**
 * The address, TLS settings and credentials for an MQTT broker.
 *
 * @param clientIdPrefix the prefix of all client IDs
 * @param isMqtt5 whether to use MQTT 5 instead of 3.1.1
 */
record MqttBrokerSettings(
        String clientIdPrefix,
        boolean isMqtt5,
        String endpoint,
        @Nullable SSLSocketFactory tls,
        @Nullable String username,
        byte[] password,
        int keepAliveSeconds) {

    static MqttBrokerSettings of(String name, ConfigReader settings) {
        String endpoint = settings.getString("endpoint");
        if (!isHostAndPort(endpoint)) {
            throw settings.invalid("endpoint", "a broker address such as mqtt.example.com:1883");
        }
        return new MqttBrokerSettings(
                settings.getString("client_id", "patchbay-" + name),
                settings.getChoice("version", "5", "3.1.1").equals("5"),
                endpoint,
                createSocketFactory(settings),
                settings.findString("username").orElse(null),
                settings.getString("password", "").getBytes(UTF_8),
                (int) settings.getDuration("keep_alive", Duration.ofSeconds(30)).toSeconds());
    }

    private static boolean isHostAndPort(String endpoint) {
        try {
            var uri = new URI("tcp://" + endpoint);
            return uri.getHost() != null
                    && uri.getPort() > 0
                    && endpoint.equals(uri.getHost() + ":" + uri.getPort());
        } catch (URISyntaxException e) {
            return false;
        }
    }

    private static @Nullable SSLSocketFactory createSocketFactory(ConfigReader settings) {
        var files = MqttTlsFiles.of(settings);
        if (!settings.getBoolean("tls", files.isConfigured())) {
            return null;
        }
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(files.keyManagers(), files.trustManagers(), null);
            return context.getSocketFactory();
        } catch (GeneralSecurityException | IOException e) {
            throw new ConfigException("/tls has invalid PEM files: " + e.getMessage());
        }
    }

    /** Returns the server URI in the format that Paho expects. */
    String uri() {
        return (tls == null ? "tcp://" : "ssl://") + endpoint;
    }

    String clientId(String mapping) {
        return clientIdPrefix + "-" + mapping;
    }
}
