package io.patchbay.transport.websocket;

import static io.patchbay.api.config.SettingsBinder.require;

import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.api.config.SettingsFile;
import io.patchbay.api.http.AllowedOrigins;

import java.time.Duration;
import java.util.Optional;

/** The settings of one WebSocket endpoint. */
@SettingsFile(pid = WebSocketTransport.PID, instances = SettingsFile.Instances.ONE_OR_MORE)
@Description("WAMP over WebSocket. Port and TLS are configured on the HTTP listener.")
record WebSocketSettings(
        @Setting(key = "listener", byDefault = "public")
                @Description("HTTP listener that serves the endpoint.")
                String listener,
        @Setting(key = "listener.alias")
                @Description(
                        "Listener name that sources and session details use for this endpoint. If"
                                + " empty, it is `http-<listener>`.")
                Optional<String> listenerAlias,
        @Setting(key = "path", byDefault = "/ws")
                @Description("URL path of the endpoint. A final `/*` matches all paths below it.")
                String path,
        AllowedOrigins origins,
        @Setting(key = "message.limit", byDefault = "16MiB", min = "128B", max = "1GiB")
                @Description("Maximum size of an inbound message after decompression.")
                int messageLimitBytes,
        @Setting(key = "frame.timeout", byDefault = "1m", min = "1ms")
                @Description(
                        "Timeout for receiving a complete message. An authenticated client may"
                                + " continue while it sends 16 KiB per timeout.")
                Duration frameTimeout,
        @Setting(key = "ping.interval", byDefault = "30s")
                @Description("Idle time before a ping is sent. 0 disables pings.")
                Duration pingInterval,
        @Setting(key = "ping.timeout", byDefault = "10s", min = "1ms")
                @Description(
                        "Time to wait for the response to a ping before the connection is closed.")
                Duration pingTimeout,
        CompressionSettings compression) {

    WebSocketSettings {
        require(path.matches("/[^?#]*"), "path", "a path like /ws");
    }

    boolean isSameMount(WebSocketSettings other) {
        return listener.equals(other.listener) && path.equals(other.path);
    }
}
