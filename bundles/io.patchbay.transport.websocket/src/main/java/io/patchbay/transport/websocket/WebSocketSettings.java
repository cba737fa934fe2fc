package io.patchbay.transport.websocket;

import io.patchbay.api.config.ComponentConfig;
import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.http.spi.AllowedOrigins;

import java.time.Duration;
import java.util.Map;

/**
 * The validated WebSocket configuration.
 *
 * @param listener the name of the HTTP listener
 * @param messageLimitBytes the maximum inbound message size after reassembly and decompression
 * @param frameTimeout the time allowed for receiving a complete message
 * @param pingInterval the idle time before a ping is sent; zero disables pings
 */
record WebSocketSettings(
        String listener,
        String path,
        AllowedOrigins origins,
        int messageLimitBytes,
        int frameLimitBytes,
        Duration frameTimeout,
        Duration pingInterval,
        Duration pingTimeout,
        CompressionSettings compression) {

    private static final int DAY_MS = 86_400_000;
    private static final int MIN_LIMIT_BYTES = 128;
    private static final int MAX_LIMIT_BYTES = 1 << 30;

    /**
     * Parses and validates the settings.
     *
     * @throws ConfigException if a value is invalid
     */
    static WebSocketSettings of(Map<String, Object> properties) {
        ConfigReader settings =
                ComponentConfig.read(
                        WebSocketTransport.PID, WebSocketTransport.Config.class, properties);
        return new WebSocketSettings(
                listenerName(settings, "listener"),
                path(settings),
                AllowedOrigins.of(settings, "origins"),
                bytes(settings, "message.limit.bytes"),
                bytes(settings, "frame.limit.bytes"),
                millis(settings, "frame.timeout.ms", 1),
                millis(settings, "ping.interval.ms", 0),
                millis(settings, "ping.timeout.ms", 1),
                CompressionSettings.of(settings));
    }

    private static String listenerName(ConfigReader settings, String key) {
        String value = settings.getString(key);
        if (value.isEmpty()) {
            throw settings.invalid(key, "the name of a listener");
        }
        return value;
    }

    private static String path(ConfigReader settings) {
        String path = settings.getString("path");
        if (!path.startsWith("/") || path.contains("?") || path.contains("#")) {
            throw settings.invalid("path", "a path like /ws");
        }
        return path;
    }

    private static int bytes(ConfigReader settings, String key) {
        return settings.getInt(key, MIN_LIMIT_BYTES, MAX_LIMIT_BYTES);
    }

    private static Duration millis(ConfigReader settings, String key, int min) {
        return Duration.ofMillis(settings.getInt(key, min, DAY_MS));
    }
}
