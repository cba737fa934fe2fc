package io.patchbay.transport.http;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.http.spi.AllowedOrigins;

import java.time.Duration;

/**
 * The validated settings common to the HTTP transports.
 *
 * @param listener the name of the HTTP listener
 * @param path the path prefix of all requests
 * @param connectionsMax the maximum number of concurrent connections; 0 for no limit
 * @param messageLimitBytes the maximum body size of a send request
 * @param reconnectTimeout how long a connection stays open without a receive request
 */
record EndpointSettings(
        boolean enabled,
        String listener,
        String path,
        AllowedOrigins origins,
        int connectionsMax,
        int messageLimitBytes,
        Duration reconnectTimeout) {

    private static final int MIN_LIMIT_BYTES = 128;
    private static final int MAX_LIMIT_BYTES = 1 << 30;

    /**
     * Parses and validates the settings.
     *
     * @throws ConfigException if a value is invalid
     */
    static EndpointSettings of(ConfigReader settings) {
        String listener = settings.getString("listener");
        if (listener.isEmpty()) {
            throw settings.invalid("listener", "the name of a listener");
        }
        String path = settings.getString("path");
        if (!path.matches("(/[^/?#*]+)+")) {
            throw settings.invalid("path", "a path like /wamp/longpoll");
        }
        return new EndpointSettings(
                settings.getBoolean("enabled"),
                listener,
                path,
                AllowedOrigins.of(settings, "origins"),
                settings.getInt("connections.max", 0, Integer.MAX_VALUE),
                settings.getInt("message.limit.bytes", MIN_LIMIT_BYTES, MAX_LIMIT_BYTES),
                settings.getMillis("reconnect.timeout.ms", 1));
    }

    boolean isFull(int connections) {
        return connectionsMax > 0 && connections >= connectionsMax;
    }

    boolean isSameMount(EndpointSettings other) {
        return listener.equals(other.listener) && path.equals(other.path);
    }
}
