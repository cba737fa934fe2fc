package io.patchbay.eventlog;

import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.api.config.SettingsFile;

import java.nio.file.Path;
import java.time.Duration;

/** The settings of the event logs. */
@SettingsFile(pid = EventLogSettings.PID)
@Description("Event history. See docs/reference/event-history.md.")
public record EventLogSettings(
        @Setting(key = "data.dir", byDefault = "data/eventlog", restart = true, writable = true)
                @Description(
                        "Directory for the logs. A new directory is accessible only to the router's account.")
                Path directory,
        @Setting(key = "replication.timeout", byDefault = "5s", min = "1s")
                @Description(
                        "Time after which publishers stop waiting for a node that has not confirmed"
                                + " their events, until it has caught up.")
                Duration replicationTimeout,
        @Setting(key = "subscription.expiry", byDefault = "7d", min = "1s")
                @Description("Time without a read after which a durable subscription is deleted.")
                Duration subscriptionExpiry) {
    static final String PID = "io.patchbay.eventlog";
}
