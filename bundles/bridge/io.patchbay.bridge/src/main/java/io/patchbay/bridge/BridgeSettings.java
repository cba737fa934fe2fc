package io.patchbay.bridge;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.api.config.SettingsCheck;
import io.patchbay.api.config.SettingsFile;
import io.patchbay.bridge.spec.BridgeSpecFile;
import io.patchbay.support.reload.FileReloader;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The settings of the bridge. */
@SettingsFile(pid = BridgeSettings.PID)
@Description("Bridges to message brokers. See docs/guides/bridges.md.")
public record BridgeSettings(
        @Setting(key = "file", byDefault = BridgeSettings.DEFAULT_FILE)
                @Description(
                        "JSON file that defines links and mappings. It is reloaded when it"
                                + " changes.")
                Path file,
        @Setting(key = "data.dir", byDefault = "data/bridge", restart = true, writable = true)
                @Description(
                        "Directory for queues and dead letters. A new directory is"
                                + " accessible only to the router's account.")
                Path directory,
        @Setting(key = "failover.timeout", byDefault = "5s", restart = true)
                @Description(
                        "Time that a node must be unreachable before another node sends its"
                                + " queued events. 0 disables failover and queue replication.")
                Duration failoverTimeout,
        @Setting(key = "connector.timeout", byDefault = "3m", min = "100ms")
                @Description(
                        "Time after which a connector call, or a send without a result, is"
                                + " abandoned and retried. Applies when a link or its connector next"
                                + " changes.")
                Duration connectorTimeout)
        implements SettingsCheck {

    public static final String PID = "io.patchbay.bridge";
    static final String DEFAULT_FILE = "etc/bridges.json";

    /** Throws a {@link ConfigException} if {@link #file} is absent and is not the default file. */
    public void requireFile(Path base) {
        if (!file.normalize().equals(base.resolve(DEFAULT_FILE).normalize())) {
            FileReloader.requireExists(file, "file");
        }
    }

    @Override
    public List<String> check(Path base) {
        requireFile(base);
        var warnings = new ArrayList<String>();
        FileReloader.validate(
                file,
                path -> {
                    BridgeSpecFile specs = BridgeSpecFile.read(Files.readAllBytes(path));
                    warnings.addAll(OfflineValidation.validate(specs, base, connectorTimeout));
                });
        return warnings;
    }
}
