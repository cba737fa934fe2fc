package io.patchbay.bridge.config;

import io.patchbay.api.config.ConfigException;
import io.patchbay.api.config.ConfigReader;
import io.patchbay.api.config.Description;
import io.patchbay.api.config.Setting;
import io.patchbay.api.config.SettingsCheck;
import io.patchbay.api.config.SettingsFile;
import io.patchbay.bridge.spec.BridgeSpecFile;
import io.patchbay.bridge.spec.LinkSpec;
import io.patchbay.support.reload.FileReloader;
import io.patchbay.support.spec.DottedKeys;
import io.patchbay.support.spec.SpecConfiguration;
import io.patchbay.support.spec.UnknownKeyPolicy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The settings of the bridge. */
@SettingsFile(pid = BridgeSettings.PID)
@Description("Bridges to message brokers. See docs/guides/bridges.md.")
public record BridgeSettings(
        @Setting(key = "file", byDefault = BridgeSettings.DEFAULT_FILE)
                @Description(
                        "JSON file that defines links and mappings. It is reloaded when it"
                                + " changes.")
                Path file,
        @Setting(key = "data.dir", byDefault = "data/bridge", restart = true)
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
                Duration connectorTimeout,
        @Setting(key = "link.*")
                @Description(
                        "Further links, each named after its connector, such as"
                                + " `link.kafka.topics.events = com.example.events`.")
                Map<String, String> linkKeys)
        implements SettingsCheck {

    public static final String PID = "io.patchbay.bridge";
    static final String DEFAULT_FILE = "etc/bridges.json";

    /** Throws a {@link ConfigException} if {@link #file} is absent and is not the default file. */
    public void requireFile(Path base) {
        if (!file.normalize().equals(base.resolve(DEFAULT_FILE).normalize())) {
            FileReloader.requireExists(file, "file");
        }
    }

    public BridgeSettings {
        parseLinks(linkKeys, linkKeys);
    }

    @Override
    public List<String> check(Path base) {
        requireFile(base);
        FileReloader.validate(file, path -> BridgeSpecFile.read(Files.readAllBytes(path)));
        return List.of();
    }

    /** Returns the links that the {@code link.*} keys define. */
    public List<LinkSpec> links() {
        return parseLinks(linkKeys, linkKeys);
    }

    /** Returns the same links as {@link #links}, with their variables as they were written. */
    public List<LinkSpec> linksAsWritten(Map<String, Object> properties) {
        return parseLinks(linkKeys, SpecConfiguration.asWritten(linkKeys, "link.", properties));
    }

    private static ConfigReader toTree(Map<String, String> keys) {
        // Topic names and Kafka property names may contain dots.
        return ConfigReader.of(PID + ".cfg", DottedKeys.toTree(keys, "", "topics", "properties"));
    }

    /** Returns the links that the keys enable, with their settings taken from the values. */
    private static List<LinkSpec> parseLinks(Map<String, String> keys, Map<String, String> values) {
        ConfigReader links = toTree(keys);
        var specs = new ArrayList<LinkSpec>();
        for (String name : links.asMap().keySet()) {
            if (links.getSection(name).getBoolean(DottedKeys.ENABLED, true)) {
                Map<String, Object> settings = toTree(values).getSection(name).asMap();
                settings.remove(DottedKeys.ENABLED);
                specs.add(new LinkSpec(name, name, settings, UnknownKeyPolicy.REJECT));
            }
        }
        return specs;
    }
}
