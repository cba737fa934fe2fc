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
 * @param listenerAlias the listener name of this endpoint's connections; empty for the real one
 * @param messageLimitBytes the maximum inbound message size after reassembly and decompression
 * @param frameTimeout the time allowed for receiving a complete message
 * @param pingInterval the idle time before a ping is sent; zero disables pings
 */
record WebSocketSettings(
        String listener,
        String listenerAlias,
        String path,
        AllowedOrigins origins,
        int messageLimitBytes,
        int frameLimitBytes,
        Duration frameTimeout,
        Duration pingInterval,
        Duration pingTimeout,
        CompressionSettings compression) {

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
        String listener = settings.getString("listener");
        if (listener.isEmpty()) {
            throw settings.invalid("listener", "the name of a listener");
        }
        String path = settings.getString("path");
        if (!path.startsWith("/") || path.contains("?") || path.contains("#")) {
            throw settings.invalid("path", "a path like /ws");
        }
        return new WebSocketSettings(
                listener,
                settings.getString("listener.alias", ""),
                path,
                AllowedOrigins.of(settings, "origins"),
                settings.getInt("message.limit.bytes", MIN_LIMIT_BYTES, MAX_LIMIT_BYTES),
                settings.getInt("frame.limit.bytes", MIN_LIMIT_BYTES, MAX_LIMIT_BYTES),
                settings.getMillis("frame.timeout.ms", 1),
                settings.getMillis("ping.interval.ms", 0),
                settings.getMillis("ping.timeout.ms", 1),
                CompressionSettings.of(settings));
    }

    boolean isSameMount(WebSocketSettings other) {
        return listener.equals(other.listener) && path.equals(other.path);
    }
}
