package io.patchbay.metrics;

import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.api.config.SettingsFile;

/** The settings of the metrics endpoint. */
@SettingsFile(pid = MetricsSettings.PID)
@Description("Prometheus metrics. See docs/guides/observability.md.")
record MetricsSettings(
        @Setting(key = "listener", byDefault = "admin")
                @Description("HTTP listener that serves `/metrics`.")
                String listener) {
    static final String PID = "io.patchbay.metrics";
}
