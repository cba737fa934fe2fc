package io.patchbay.management.rest;

import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.api.config.SettingsFile;

/** The settings of the admin API and the readiness probe. */
@SettingsFile(pid = AdminSettings.PID)
@Description("The admin API and the readiness probe /ready.")
record AdminSettings(
        @Setting(key = "listener", byDefault = "admin")
                @Description(
                        "HTTP listener that serves the admin API. Do not expose it to"
                                + " public networks.")
                String listener,
        @Setting(key = "ready.listener", byDefault = "admin")
                @Description("HTTP listener that serves `/ready`.")
                String readyListener) {
    static final String PID = "io.patchbay.management.rest";
}
