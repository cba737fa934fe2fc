package io.patchbay.transport.http;

import static io.patchbay.api.config.SettingsBinder.require;

import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.api.http.AllowedOrigins;

/** The settings that have the same meaning and default in both HTTP transports. */
public record EndpointSettings(
        @Setting(key = "enabled", byDefault = "true")
                @Description("Whether the transport is served.")
                boolean enabled,
        @Setting(key = "listener", byDefault = "public")
                @Description("HTTP listener that serves the endpoint.")
                String listener,
        AllowedOrigins origins,
        @Setting(key = "connections.max", byDefault = "0")
                @Description(
                        "Maximum number of open connections; further clients get status 503. 0"
                                + " leaves the limit to the memory budgets.")
                int connectionsMax,
        @Setting(key = "message.limit", byDefault = "16MiB", min = "128B", max = "1GiB")
                @Description("Maximum body size of a send request.")
                int messageLimitBytes) {

    /** Validates the setting {@code path}. For the constructor of the enclosing record. */
    public static void requireValidPath(String path) {
        require(path.matches("(/[^/?#*]+)+"), "path", "a path like /wamp/longpoll");
    }

    boolean isFull(int connections) {
        return connectionsMax > 0 && connections >= connectionsMax;
    }
}
