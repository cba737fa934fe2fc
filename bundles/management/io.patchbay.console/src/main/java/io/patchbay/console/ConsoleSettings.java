package io.patchbay.console;

import static io.patchbay.api.config.SettingsBinder.require;

import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.api.config.SettingsFile;

import java.net.URI;
import java.util.Optional;

/** The settings of the console. */
@SettingsFile(pid = ConsoleComponent.PID)
@Description("The web console at /console. See docs/guides/console.md.")
record ConsoleSettings(
        @Setting(key = "listener", byDefault = "admin")
                @Description(
                        "HTTP listener that serves the console. It must also serve the admin API.")
                String listener,
        @Setting(key = "websocket.url")
                @Description(
                        "URL to which the playground connects. If empty, it uses this"
                                + " router's WebSocket endpoint on the host in the browser's address"
                                + " bar.")
                Optional<URI> webSocketUrl) {

    ConsoleSettings {
        require(
                webSocketUrl.map(ConsoleComponent::isWebSocketUrl).orElse(true),
                "websocket.url",
                "a ws:// or wss:// URL with a host");
    }
}
