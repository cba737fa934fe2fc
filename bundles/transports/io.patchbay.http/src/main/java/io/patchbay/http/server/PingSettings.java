package io.patchbay.http.server;

import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.api.config.SettingsFile;

/** The settings of the liveness probe. */
@SettingsFile(pid = PingSettings.PID)
@Description("The liveness probe /ping.")
record PingSettings(
        @Setting(key = "listener", byDefault = "admin")
                @Description("HTTP listener that serves `/ping`.")
                String listener) {
    static final String PID = "io.patchbay.http.ping";
}
