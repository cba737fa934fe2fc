package io.patchbay.tracing;

import static io.patchbay.api.config.SettingsBinder.require;

import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.api.config.SettingsFile;

import java.net.URI;
import java.util.Map;

/** The settings of the exporter. */
@SettingsFile(pid = TracingSettings.PID)
@Description(
        "OpenTelemetry tracing, if the feature `tracing` is installed. See"
                + " docs/guides/observability.md.")
record TracingSettings(
        @Setting(key = "endpoint", byDefault = "http://localhost:4318/v1/traces")
                @Description("URL of the collector, for OTLP over HTTP.")
                URI endpoint,
        @Setting(key = "sample.percent", byDefault = "100", max = "100")
                @Description(
                        "Percentage of new traces to record, such as 0.1. A request that"
                                + " has a trace context follows its sampling decision.")
                double samplePercent,
        @Setting(key = "service.name", byDefault = "patchbay")
                @Description("Value of the resource attribute `service.name`.")
                String serviceName,
        @Setting(key = "header.*")
                @Description(
                        "Headers of export requests, such as `header.authorization = Bearer"
                                + " $[env:OTLP_TOKEN]`.")
                Map<String, String> headers) {

    static final String PID = "io.patchbay.tracing";

    TracingSettings {
        require(
                endpoint.getHost() != null
                        && String.valueOf(endpoint.getScheme()).matches("https?")
                        && endpoint.getPath().length() > 1,
                "endpoint",
                "an http or https URL with a path, such as http://host:4318/v1/traces");
    }

    /** Returns the fraction of new traces to record, from 0 to 1. */
    double sampleRatio() {
        return samplePercent / 100;
    }

    /** Omits the headers, which may be secret. */
    @Override
    public String toString() {
        return "TracingSettings[" + endpoint.getHost() + "]";
    }
}
